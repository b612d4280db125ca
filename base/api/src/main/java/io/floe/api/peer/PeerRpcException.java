package io.floe.api.peer;

import java.io.Serial;

/// A call to another node had no answer.
public final class PeerRpcException extends RuntimeException {
  @Serial private static final long serialVersionUID = 1;

  private final boolean isUndone;

  /// @param isUndone whether the other node has certainly not acted on the call
  public PeerRpcException(String message, boolean isUndone) {
    super(message);
    this.isUndone = isUndone;
  }

  /// Whether the other node has certainly not acted on the call; false: nobody knows.
  public boolean isUndone() {
    return isUndone;
  }
}
