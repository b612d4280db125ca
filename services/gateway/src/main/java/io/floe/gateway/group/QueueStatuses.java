package io.floe.gateway.group;

import io.floe.api.log.MetadataView;
import io.floe.api.peer.LeaderCalls;
import io.floe.api.peer.LeaderOutcome;
import io.floe.api.peer.LeaderRequest;
import io.floe.api.peer.PeerRpc;
import io.floe.api.peer.PeerService;
import io.floe.api.share.QueueStatus;
import io.floe.model.NodeId;
import io.floe.model.PartitionId;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Asks the leaders of partitions about the records that they track for a share group, and responds
/// for this node.
///
/// Thread-safety: any thread.
final class QueueStatuses {
  private static final Logger LOG = LoggerFactory.getLogger(QueueStatuses.class);

  /// How long a leader may read the keys of blockers.
  private static final Duration BUDGET = Duration.ofSeconds(3);

  private static final Duration TIMEOUT = BUDGET.plusMillis(1_500);

  /// A partition's status takes at most 11 KB, so a response stays below 3 MB.
  private static final int PARTITIONS_MAX = 256;

  private final LeaderCalls leaders;
  private final PeerRpc peers;

  QueueStatuses(MetadataView log, PeerRpc peers) {
    leaders = LeaderCalls.toLeaders(log);
    this.peers = peers;
  }

  /// Blocks. A partition whose leader did not respond in time is missing.
  Map<PartitionId, Optional<QueueStatus>> ask(String groupId, Collection<PartitionId> partitions) {
    LeaderRequest<Optional<QueueStatus>> request =
        new LeaderRequest<>() {
          @Override
          public CompletionStage<Map<PartitionId, LeaderOutcome<Optional<QueueStatus>>>> send(
              NodeId leader, List<PartitionId> led) {
            byte[] bytes = QueueStatusCodec.encode(new QueueStatusCodec.Request(groupId, led));
            return peers
                .call(leader, PeerService.SHARE_STATUS, ByteBuffer.wrap(bytes), TIMEOUT)
                // The response arrives on a thread of the data plane.
                .thenApplyAsync(QueueStatuses::outcomes, Thread::startVirtualThread);
          }

          @Override
          public int partitionsMax(NodeId leader) {
            return PARTITIONS_MAX;
          }
        };
    Map<PartitionId, Optional<QueueStatus>> statuses = new HashMap<>();
    leaders
        .ask(partitions, request)
        .toCompletableFuture()
        .join()
        .forEach(
            (id, outcome) -> {
              if (outcome instanceof LeaderOutcome.Answered<Optional<QueueStatus>> answered) {
                statuses.put(id, answered.value());
              }
            });
    return statuses;
  }

  private static Map<PartitionId, LeaderOutcome<Optional<QueueStatus>>> outcomes(
      ByteBuffer response) {
    Map<PartitionId, LeaderOutcome<Optional<QueueStatus>>> outcomes = new HashMap<>();
    QueueStatusCodec.decodeResponse(bytes(response))
        .forEach((id, status) -> outcomes.put(id, new LeaderOutcome.Answered<>(status)));
    return outcomes;
  }

  /// Responds to other nodes from now on.
  ///
  /// @param local the status of a group's partition on this node
  static void serve(
      PeerRpc peers,
      GroupListings listings,
      BiFunction<String, PartitionId, CompletionStage<Optional<QueueStatus>>> local) {
    peers.serve(
        PeerService.SHARE_STATUS,
        (_, request, reply) ->
            Thread.startVirtualThread(
                () -> reply.send(ByteBuffer.wrap(respond(request, listings, local)))));
  }

  private static byte[] respond(
      ByteBuffer bytes,
      GroupListings listings,
      BiFunction<String, PartitionId, CompletionStage<Optional<QueueStatus>>> local) {
    try {
      if (bytes.get(bytes.position()) == QueueTopicSurvey.FORMAT) {
        return QueueTopicSurvey.encode(listings.queueTopics(QueueTopicSurvey.BUDGET));
      }
      QueueStatusCodec.Request request = QueueStatusCodec.decodeRequest(bytes(bytes));
      Map<PartitionId, CompletableFuture<Optional<QueueStatus>>> pending = new HashMap<>();
      for (PartitionId id : request.partitions()) {
        pending.put(id, local.apply(request.groupId(), id).toCompletableFuture());
      }
      CompletableFuture.allOf(pending.values().toArray(CompletableFuture<?>[]::new))
          .exceptionally(_ -> null)
          .completeOnTimeout(null, BUDGET.toNanos(), TimeUnit.NANOSECONDS)
          .join();
      Map<PartitionId, Optional<QueueStatus>> statuses = new HashMap<>();
      pending.forEach(
          (id, status) -> {
            if (status.state() == Future.State.SUCCESS) {
              statuses.put(id, status.resultNow());
            }
          });
      return QueueStatusCodec.encode(statuses);
    } catch (RuntimeException e) {
      LOG.atWarn().setCause(e).log("a request for the status of share partitions failed");
      return new byte[0];
    }
  }

  static byte[] bytes(ByteBuffer buffer) {
    byte[] bytes = new byte[buffer.remaining()];
    buffer.get(bytes);
    return bytes;
  }
}
