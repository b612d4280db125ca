package io.floe.api.table;

/// An operation on a table was refused. The message holds no secret.
public final class TableException extends RuntimeException {
  private static final long serialVersionUID = 1;

  /// Why it was refused.
  public enum Reason {
    UNKNOWN_TABLE,
    UNKNOWN_VERIFICATION,
    /// The table's state does not allow it.
    CONFLICT,
    /// The store, the catalog or a node did not answer. Asking again may succeed.
    UNAVAILABLE
  }

  private final Reason reason;

  public TableException(Reason reason, String message) {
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
