package io.floe.actors.compaction.message;

import io.floe.api.peer.PeerRpc;
import io.floe.api.peer.PeerService;
import io.floe.model.NodeId;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/// Sends [CompactionMessage]s to other nodes or to this one.
///
/// Thread-safety: any thread.
public record CompactionCalls(PeerRpc peers) {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  /// Fails if the node does not answer, or answers with something else.
  public <T extends CompactionMessage> CompletableFuture<T> ask(
      NodeId node, CompactionMessage message, Class<T> answer) {
    return call(node, message)
        .thenApply(bytes -> answer.cast(CompactionCodec.decode(bytes)))
        .toCompletableFuture();
  }

  /// The message may get lost.
  public void tell(NodeId node, CompactionMessage message) {
    var _ = call(node, message);
  }

  private CompletionStage<ByteBuffer> call(NodeId node, CompactionMessage message) {
    return peers.call(node, PeerService.COMPACTION, CompactionCodec.encode(message), TIMEOUT);
  }
}
