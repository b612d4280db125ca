package io.floe.client;

/// A request got no response, because its connection closed or could not be opened.
final class ConnectionLostException extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final boolean isSent;

  ConnectionLostException(String message, boolean isSent) {
    super(message);
    this.isSent = isSent;
  }

  /// Whether the node may have received the request.
  boolean isSent() {
    return isSent;
  }
}
