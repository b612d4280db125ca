package io.floe.api.peer;

import io.floe.model.NodeId;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.CompletionStage;

/// Calls from a listener on this node to the same listener on another node, over the data plane.
/// For protocols whose clients cannot be redirected.
///
/// A call arrives at most once. Bounded: at most [#OPEN_MAX] calls of this node wait for an answer,
/// and a node works on at most as many of others; beyond that a call fails as undone.
///
/// Thread-safety: any thread; nothing blocks.
public interface PeerRpc {
  int OPEN_MAX = 4_096;

  /// Sends a request.
  ///
  /// @param node may be this one
  /// @param request belongs to the callee until the stage is complete
  /// @return the answer's bytes; fails with [PeerRpcException]
  CompletionStage<ByteBuffer> call(
      NodeId node, PeerService service, ByteBuffer request, Duration timeout);

  /// Takes calls from now on; what came before was refused.
  void serve(PeerService service, Handler handler);

  /// Serves the calls of one service.
  @FunctionalInterface
  interface Handler {
    /// Takes a call, on a thread of the data plane: must not block.
    void onCall(NodeId from, ByteBuffer request, Reply reply);
  }

  /// Sends the response; call it once.
  @FunctionalInterface
  interface Reply {
    void send(ByteBuffer answer);
  }
}
