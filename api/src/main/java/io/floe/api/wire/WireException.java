package io.floe.api.wire;

/// Bytes that are not what the protocol allows. The connection cannot go on.
public final class WireException extends RuntimeException {
  private static final long serialVersionUID = 1;

  public WireException(String message) {
    super(message);
  }
}
