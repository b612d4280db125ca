package io.floe.actors.compaction.message;

import static io.floe.model.bytes.MessageFormats.optional;

import io.floe.api.peer.PeerCall;
import io.floe.api.peer.PeerRpc;
import io.floe.api.peer.PeerService;
import io.floe.api.peer.Peers;
import io.floe.model.NodeId;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/// Sends [CompactionMessage]s to other nodes or to this one.
///
/// Thread-safety: any thread.
public record CompactionCalls(Peers peers) {
  /// Its response is empty if the message has none, or could not be read.
  public static final PeerCall<CompactionMessage, Optional<CompactionMessage>> CALL =
      PeerCall.of(
          PeerService.COMPACTION,
          CompactionCodec.MESSAGE,
          optional(CompactionCodec.MESSAGE),
          Duration.ofSeconds(10));

  /// The messages are small and go to actors, which get reports in the order of their arrival.
  public CompactionCalls(PeerRpc rpc) {
    this(Peers.inline(rpc));
  }

  /// Fails if the node does not answer, or answers with something else.
  public <T extends CompactionMessage> CompletableFuture<T> ask(
      NodeId node, CompactionMessage message, Class<T> answer) {
    return peers.call(node, CALL, message).thenApply(given -> answer.cast(given.orElseThrow()));
  }

  /// The message may get lost.
  public void tell(NodeId node, CompactionMessage message) {
    var _ = peers.call(node, CALL, message);
  }
}
