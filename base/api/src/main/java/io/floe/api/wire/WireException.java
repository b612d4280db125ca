package io.floe.api.wire;

/// Bytes that are not what the protocol allows. The connection cannot go on.
public final class WireException extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final boolean isTooLarge;

  public WireException(String message) {
    this(message, false);
  }

  WireException(String message, boolean isTooLarge) {
    super(message);
    this.isTooLarge = isTooLarge;
  }

  /// Whether a frame exceeds the receiver's size limit.
  public boolean isTooLarge() {
    return isTooLarge;
  }
}
