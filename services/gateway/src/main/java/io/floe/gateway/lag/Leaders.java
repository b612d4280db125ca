package io.floe.gateway.lag;

import io.floe.api.log.MetadataView;
import io.floe.api.peer.PeerRpc;
import io.floe.api.peer.PeerService;
import io.floe.model.NodeId;
import io.floe.model.PartitionId;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.NodeRecord;
import io.floe.model.metadata.PartitionRecord;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/// Asks the leaders of partitions for their [LogRange], with one request to each node.
///
/// Thread-safety: any thread that may block.
public final class Leaders {
  /// Keeps a response below the transport's limit of 17 MiB.
  private static final int KEYS_MAX = 500_000;

  /// For the way there and back.
  private static final Duration GRACE = Duration.ofMillis(1_500);

  private final MetadataView log;
  private final PeerRpc peers;

  public Leaders(MetadataView log, PeerRpc peers) {
    this.log = log;
    this.peers = peers;
  }

  /// The answers that came in time. A partition without a leader that answers is missing.
  ///
  /// @param budget how long each leader may spend on lookups
  public Map<PartitionId, LogRange> ask(
      Lookup lookup, Map<PartitionId, Set<Long>> keys, Duration budget) {
    List<CompletableFuture<ByteBuffer>> responses = new ArrayList<>();
    byLeader(keys)
        .forEach(
            (leader, share) -> {
              limit(share);
              ByteBuffer request =
                  LogRangeCodec.encode(new LogRangeCodec.Request(lookup, budget, share));
              responses.add(
                  peers
                      .call(leader, PeerService.LOG_RANGES, request, budget.plus(GRACE))
                      .exceptionally(_ -> ByteBuffer.allocate(0))
                      .toCompletableFuture());
            });
    Map<PartitionId, LogRange> ranges = new HashMap<>();
    responses.forEach(response -> ranges.putAll(LogRangeCodec.decodeResponse(response.join())));
    return ranges;
  }

  private Map<NodeId, Map<PartitionId, Set<Long>>> byLeader(Map<PartitionId, Set<Long>> keys) {
    MetadataState state = log.metadata();
    Map<NodeId, Map<PartitionId, Set<Long>>> shares = new HashMap<>();
    keys.forEach(
        (id, ofPartition) -> {
          PartitionRecord partition = state.partition(id);
          NodeRecord leader = partition == null ? null : log.leader(state, partition);
          if (leader != null) {
            shares.computeIfAbsent(leader.id(), _ -> new HashMap<>()).put(id, ofPartition);
          }
        });
    return shares;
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
