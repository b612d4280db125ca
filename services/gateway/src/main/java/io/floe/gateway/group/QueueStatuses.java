package io.floe.gateway.group;

import io.floe.api.log.MetadataView;
import io.floe.api.peer.LeaderCalls;
import io.floe.api.peer.PeerCall;
import io.floe.api.peer.PeerService;
import io.floe.api.peer.Peers;
import io.floe.api.share.QueueStatus;
import io.floe.gateway.share.SharePartitions;
import io.floe.model.PartitionId;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/// Asks the leaders of partitions about the records that they track for a share group, and responds
/// for this node.
///
/// Thread-safety: any thread.
final class QueueStatuses {
  /// How long a leader may read the keys of blockers.
  private static final Duration BUDGET = Duration.ofSeconds(3);

  static final PeerCall<QueueStatusCodec.Request, Map<PartitionId, Optional<QueueStatus>>> STATUS =
      PeerCall.of(
          PeerService.SHARE_STATUS,
          1,
          QueueStatusCodec.REQUEST,
          QueueStatusCodec.RESPONSE,
          BUDGET.plusMillis(1_500));

  /// A partition's status takes at most 11 KB, so a response stays below 3 MB.
  private static final int PARTITIONS_MAX = 256;

  private final LeaderCalls leaders;
  private final Peers peers;

  QueueStatuses(MetadataView log, Peers peers) {
    leaders = LeaderCalls.toLeaders(log);
    this.peers = peers;
  }

  /// Blocks. A partition whose leader did not respond in time is missing.
  Map<PartitionId, Optional<QueueStatus>> ask(String groupId, Collection<PartitionId> partitions) {
    return leaders
        .ask(
            partitions,
            peers,
            STATUS,
            PARTITIONS_MAX,
            led -> new QueueStatusCodec.Request(groupId, led))
        .join();
  }

  /// Responds for this node. Blocks.
  static Map<PartitionId, Optional<QueueStatus>> respond(
      QueueStatusCodec.Request request, SharePartitions local) {
    Map<PartitionId, CompletableFuture<Optional<QueueStatus>>> pending = new HashMap<>();
    for (PartitionId id : request.partitions()) {
      pending.put(id, local.status(request.groupId(), id).toCompletableFuture());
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
    return statuses;
  }
}
