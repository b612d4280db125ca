package io.floe.api.peer;

import io.floe.model.NodeId;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/// Questions that an edge of this node asks the same edge of another node, over the data plane. For
/// edges whose clients cannot be sent to the right node themselves.
///
/// A call arrives at most once. Bounded: at most [#OPEN_MAX] calls of this node wait for an answer,
/// and a node works on at most as many of others; beyond that a call fails as undone.
///
/// Thread-safety: any thread; nothing blocks.
public interface PeerRpc {
  int OPEN_MAX = 4_096;

  /// Asks.
  ///
  /// @param node may be this one
  /// @param request belongs to the callee until the stage is complete
  /// @return the answer's bytes; fails with [PeerRpcException]
  CompletionStage<ByteBuffer> call(
      NodeId node, PeerService service, ByteBuffer request, Duration timeout);

  /// Takes calls from now on; what came before was refused.
  void serve(PeerService service, Handler handler);

  /// Whoever answers.
  @FunctionalInterface
  interface Handler {
    /// Takes a call, on a thread of the data plane: must not block.
    void onCall(NodeId from, ByteBuffer request, Reply reply);
  }

  /// The way back; to be used once.
  @FunctionalInterface
  interface Reply {
    void send(ByteBuffer answer);
  }

  /// There is no other node.
  PeerRpc NONE =
      new PeerRpc() {
        @Override
        public CompletionStage<ByteBuffer> call(
            NodeId node, PeerService service, ByteBuffer request, Duration timeout) {
          return CompletableFuture.failedStage(
              new PeerRpcException("no way to node " + node, true));
        }

        @Override
        public void serve(PeerService service, Handler handler) {}
      };
}
