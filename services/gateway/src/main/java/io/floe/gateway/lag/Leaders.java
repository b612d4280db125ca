package io.floe.gateway.lag;

import io.floe.actors.log.LogService;
import io.floe.api.log.MetadataView;
import io.floe.api.peer.LeaderCalls;
import io.floe.api.peer.Peers;
import io.floe.model.PartitionId;
import io.floe.model.metadata.OffsetGaps;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Asks the leaders of partitions for their [LogRange], with one request to each node.
///
/// Thread-safety: any thread that may block.
public final class Leaders {
  /// Keeps a response below the transport's limit of 17 MiB.
  private static final int KEYS_MAX = 500_000;

  private final MetadataView log;
  private final LeaderCalls leaders;
  private final Peers peers;

  public Leaders(LogService node) {
    log = node.log();
    leaders = LeaderCalls.toLeaders(log);
    peers = new Peers(node.peers(), node.jobs().run("lag-call"));
  }

  /// The answers that came in time. A partition without a leader that answers is missing.
  ///
  /// @param budget how long each leader may spend on lookups
  public Map<PartitionId, LogRange> ask(
      Lookup lookup, Map<PartitionId, Set<Long>> keys, Duration budget) {
    Map<PartitionId, LogRange> ranges =
        leaders
            .ask(
                keys.keySet(),
                peers,
                LogRangeCodec.CALL.withTimeout(budget.plus(LogRangeCodec.GRACE)),
                Integer.MAX_VALUE,
                led -> new LogRangeCodec.Request(lookup, budget, share(keys, led)))
            .join();
    ranges.replaceAll((id, range) -> range.with(OffsetGaps.of(log.metadata().partition(id))));
    return ranges;
  }

  /// The keys of one leader. The partitions beyond the limit still get their start and end.
  private static Map<PartitionId, Set<Long>> share(
      Map<PartitionId, Set<Long>> keys, List<PartitionId> led) {
    Map<PartitionId, Set<Long>> share = new HashMap<>();
    led.forEach(id -> share.put(id, keys.getOrDefault(id, Set.of())));
    long count = 0;
    for (Map.Entry<PartitionId, Set<Long>> entry : share.entrySet()) {
      count += entry.getValue().size();
      if (count > KEYS_MAX) {
        entry.setValue(Set.of());
      }
    }
    return share;
  }
}
