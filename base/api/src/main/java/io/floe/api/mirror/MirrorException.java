package io.floe.api.mirror;

/// An operation on a mirror was refused. The message holds no secret.
public final class MirrorException extends RuntimeException {
  private static final long serialVersionUID = 1;

  /// Why it was refused.
  public enum Reason {
    INVALID_MIRROR,
    UNKNOWN_MIRROR,
    UNKNOWN_TOPIC,
    UNKNOWN_VERIFICATION,
    /// The source cannot be reached, refuses the login, or denies a right.
    SOURCE_UNUSABLE,
    CONFLICT,
    /// A part of this cluster did not answer. Asking again may succeed.
    UNAVAILABLE
  }

  private final Reason reason;

  public MirrorException(Reason reason, String message) {
    super(message, null, false, false);
    this.reason = reason;
  }

  public Reason reason() {
    return reason;
  }

  @Override
  public String getMessage() {
    return String.valueOf(super.getMessage());
  }
}
