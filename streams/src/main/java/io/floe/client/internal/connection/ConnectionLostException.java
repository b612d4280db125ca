package io.floe.client.internal.connection;

/// A request has no answer, since its connection ended or never came to be.
final class ConnectionLostException extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final boolean isSent;

  ConnectionLostException(String message, boolean isSent) {
    super(message);
    this.isSent = isSent;
  }

  /// Whether the node may have had the request. False: it was certainly not sent.
  boolean isSent() {
    return isSent;
  }
}
