package io.floe.actors.metrics;

import io.floe.api.metrics.Metric;
import io.floe.api.metrics.MetricSink;
import io.floe.api.metrics.MetricSource;
import io.floe.model.NodeId;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.NodeRecord;
import io.floe.transport.TransportStatistics;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;

/// Reports what the replication transport has sent to nodes in other racks. It adds up the growth
/// of each peer's counters, so that the total does not fall when a peer is removed.
///
/// Thread-safety: any thread.
public final class CrossRackMetrics implements MetricSource {
  private final NodeId self;
  private final Supplier<TransportStatistics> transport;
  private final Supplier<MetadataState> metadata;
  private Map<NodeId, Long> counted = Map.of();
  private long totalBytes;

  public CrossRackMetrics(
      NodeId self, Supplier<TransportStatistics> transport, Supplier<MetadataState> metadata) {
    this.self = self;
    this.transport = transport;
    this.metadata = metadata;
  }

  @Override
  public synchronized void collect(MetricSink sink) {
    MetadataState state = metadata.get();
    NodeRecord own = state.node(self);
    Map<NodeId, Long> sent = new HashMap<>();
    for (var peer : transport.get().peers().entrySet()) {
      long bytes = peer.getValue().streams().values().stream().mapToLong(s -> s.bytesSent()).sum();
      sent.put(peer.getKey(), bytes);
      NodeRecord other = state.node(peer.getKey());
      if (own != null && other != null && own.isOutsideRack(other.rack())) {
        long before = counted.getOrDefault(peer.getKey(), 0L);
        // The counters of a peer that was removed and added again begin at zero.
        totalBytes += bytes < before ? bytes : bytes - before;
      }
    }
    counted = sent;
    sink.value(Metric.CROSS_RACK_SENT_BYTES_TOTAL, (double) totalBytes, "replication");
  }
}
