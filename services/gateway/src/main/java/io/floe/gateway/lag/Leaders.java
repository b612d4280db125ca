package io.floe.gateway.lag;

import io.floe.api.log.MetadataView;
import io.floe.api.peer.LeaderCalls;
import io.floe.api.peer.LeaderOutcome;
import io.floe.api.peer.LeaderRequest;
import io.floe.api.peer.PeerRpc;
import io.floe.api.peer.PeerService;
import io.floe.model.PartitionId;
import io.floe.model.metadata.OffsetGaps;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/// Asks the leaders of partitions for their [LogRange], with one request to each node.
///
/// Thread-safety: any thread that may block.
public final class Leaders {
  /// Keeps a response below the transport's limit of 17 MiB.
  private static final int KEYS_MAX = 500_000;

  /// For the way there and back.
  private static final Duration GRACE = Duration.ofMillis(1_500);

  private final MetadataView log;
  private final LeaderCalls leaders;
  private final PeerRpc peers;

  public Leaders(MetadataView log, PeerRpc peers) {
    this.log = log;
    this.leaders = LeaderCalls.toLeaders(log);
    this.peers = peers;
  }

  /// The answers that came in time. A partition without a leader that answers is missing.
  ///
  /// @param budget how long each leader may spend on lookups
  public Map<PartitionId, LogRange> ask(
      Lookup lookup, Map<PartitionId, Set<Long>> keys, Duration budget) {
    LeaderRequest<LogRange> request =
        (leader, led) -> {
          Map<PartitionId, Set<Long>> share = new HashMap<>();
          led.forEach(id -> share.put(id, keys.getOrDefault(id, Set.of())));
          limit(share);
          ByteBuffer bytes = LogRangeCodec.encode(new LogRangeCodec.Request(lookup, budget, share));
          return peers
              .call(leader, PeerService.LOG_RANGES, bytes, budget.plus(GRACE))
              // A response can have megabytes, and arrives on a thread of the data plane.
              .thenApplyAsync(Leaders::decode, Thread::startVirtualThread);
        };
    Map<PartitionId, LogRange> ranges = new HashMap<>();
    leaders
        .ask(keys.keySet(), request)
        .toCompletableFuture()
        .join()
        .forEach(
            (id, outcome) -> {
              if (outcome instanceof LeaderOutcome.Answered<LogRange> answered) {
                ranges.put(id, answered.value().with(OffsetGaps.of(log.metadata().partition(id))));
              }
            });
    return ranges;
  }

  private static Map<PartitionId, LeaderOutcome<LogRange>> decode(ByteBuffer response) {
    Map<PartitionId, LeaderOutcome<LogRange>> outcomes = new HashMap<>();
    LogRangeCodec.decodeResponse(response)
        .forEach((id, range) -> outcomes.put(id, new LeaderOutcome.Answered<>(range)));
    return outcomes;
  }

  /// The partitions beyond the limit still get their start and end.
  private static void limit(Map<PartitionId, Set<Long>> share) {
    long count = 0;
    for (Map.Entry<PartitionId, Set<Long>> entry : share.entrySet()) {
      count += entry.getValue().size();
      if (count > KEYS_MAX) {
        entry.setValue(Set.of());
      }
    }
  }
}
