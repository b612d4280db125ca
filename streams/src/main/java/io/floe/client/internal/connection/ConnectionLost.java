package io.floe.client.internal.connection;

/// A request has no answer, since its connection ended or never came to be.
public final class ConnectionLost extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final boolean isSent;

  ConnectionLost(String message, boolean isSent) {
    super(message);
    this.isSent = isSent;
  }

  /// Whether the node may have had the request. False: it was certainly not sent.
  public boolean isSent() {
    return isSent;
  }
}
