package io.floe.actors.transaction;

import io.floe.api.Caller;
import io.floe.api.log.AppendResult;
import io.floe.api.log.Log;
import io.floe.api.log.PartitionLog;
import io.floe.api.peer.LeaderCalls;
import io.floe.api.peer.LeaderOutcome;
import io.floe.api.peer.LeaderRequest;
import io.floe.api.peer.PeerRpc;
import io.floe.api.peer.Peers;
import io.floe.api.transaction.OffsetsParticipant;
import io.floe.model.NodeId;
import io.floe.model.PartitionId;
import io.floe.model.metadata.TopicNames;
import io.floe.model.metadata.TopicRecord;
import io.floe.model.transaction.Marker;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Takes a transaction's markers to the leaders of its partitions, in one message for each node,
/// and writes those that are for this node. The core repeats what fails.
///
/// Transactions share no message, so a partition that cannot commit delays only its own.
///
/// Thread-safety: any thread.
final class MarkerSender {
  /// A partition that takes longer is reported as failed, so that the others' results get through.
  private static final long WRITE_TIMEOUT_MILLIS = 3_000;

  private final Log log;
  private final Peers peers;
  private final LeaderCalls leaders;
  private volatile @Nullable OffsetsParticipant offsets;

  MarkerSender(Log log, PeerRpc peers) {
    this.log = log;
    this.peers = Peers.inline(peers);
    this.leaders = LeaderCalls.toLeaders(log);
  }

  void provide(OffsetsParticipant participant) {
    offsets = participant;
  }

  @Nullable OffsetsParticipant offsets() {
    return offsets;
  }

  /// Sends once, and tells for each partition whether its marker is committed.
  void send(
      Marker marker, List<PartitionId> partitions, BiConsumer<PartitionId, Boolean> onResult) {
    var _ =
        leaders.send(
            partitions,
            new Request(marker),
            (id, outcome) ->
                onResult.accept(
                    id,
                    outcome instanceof LeaderOutcome.Answered<Boolean> answer && answer.value()));
  }

  /// Its response says for each partition whether the marker is committed.
  private final class Request implements LeaderRequest<Boolean> {
    private final Marker marker;

    Request(Marker marker) {
      this.marker = marker;
    }

    /// A local write needs no message, so its result does not wait for the other partitions.
    @Override
    public int partitionsMax(NodeId leader) {
      return leader.equals(log.nodeId()) ? 1 : Integer.MAX_VALUE;
    }

    @Override
    public CompletionStage<Map<PartitionId, LeaderOutcome<Boolean>>> send(
        NodeId leader, List<PartitionId> ids) {
      if (leader.equals(log.nodeId())) {
        PartitionId id = ids.getFirst();
        return write(marker, id)
            .thenApply(isCommitted -> Map.of(id, new LeaderOutcome.Answered<>(isCommitted)));
      }
      return peers
          .call(leader, PeerMessages.MARKERS, new PeerMessages.Markers(marker, ids))
          .thenApply(
              response -> {
                Set<PartitionId> committed = new HashSet<>(response);
                Map<PartitionId, LeaderOutcome<Boolean>> outcomes = new HashMap<>();
                ids.forEach(
                    id -> outcomes.put(id, new LeaderOutcome.Answered<>(committed.contains(id))));
                return outcomes;
              });
    }
  }

  /// Writes markers to partitions of this node, and completes with those that committed theirs.
  CompletionStage<List<PartitionId>> writeHere(Marker marker, List<PartitionId> partitions) {
    List<CompletableFuture<Boolean>> writes =
        partitions.stream().map(id -> write(marker, id)).toList();
    return CompletableFuture.allOf(writes.toArray(CompletableFuture<?>[]::new))
        .thenApply(
            _ ->
                IntStream.range(0, writes.size())
                    .filter(i -> writes.get(i).join())
                    .mapToObj(partitions::get)
                    .toList());
  }

  private CompletableFuture<Boolean> write(Marker marker, PartitionId id) {
    CompletableFuture<Boolean> isCommitted = new CompletableFuture<>();
    TopicRecord topic = log.metadata().topic(id.topic());
    PartitionLog partition = log.partition(Caller.NODE, id);
    OffsetsParticipant groups = offsets;
    if (topic == null || partition == null) {
      isCommitted.complete(false);
    } else if (!topic.name().equals(TopicNames.GROUP_OFFSETS)) {
      partition.appendMarker(
          marker, result -> isCommitted.complete(result instanceof AppendResult.Acked));
    } else if (groups == null) {
      isCommitted.complete(false);
    } else {
      groups
          .writeMarker(id, marker)
          .whenComplete((_, failure) -> isCommitted.complete(failure == null));
    }
    return isCommitted.completeOnTimeout(false, WRITE_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
  }
}
