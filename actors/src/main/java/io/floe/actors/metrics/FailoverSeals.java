package io.floe.actors.metrics;

import io.floe.actors.metrics.ReplicationMetrics.SealCause;
import io.floe.consensus.metadata.core.MetadataEvent;
import io.floe.model.NodeId;
import io.floe.model.PartitionId;
import java.util.HashMap;
import java.util.Map;

/// Counts and times the seals that this node runs after a failure, from the metadata's events. Only
/// the sealer of the latest attempt can complete a seal, so exactly one node counts it.
///
/// Thread-safety: none.
public final class FailoverSeals {
  private final NodeId self;
  private final ReplicationMetrics metrics;

  /// When this node began to seal the last segment of each partition.
  private final Map<PartitionId, Long> begunNanos = new HashMap<>();

  public FailoverSeals(NodeId self, ReplicationMetrics metrics) {
    this.self = self;
    this.metrics = metrics;
  }

  public void applied(MetadataEvent event, long nowNanos) {
    switch (event) {
      case MetadataEvent.SegmentSealingBegun begun ->
          begun(begun.partition(), begun.sealer(), nowNanos);
      case MetadataEvent.SegmentSealsBegun seals ->
          seals.begun().forEach(each -> begun(each.partition(), seals.sealer(), nowNanos));
      case MetadataEvent.SegmentsSealedAndOpened seals ->
          seals.applied().forEach(each -> ended(each.partition(), SealCause.FAILURE, nowNanos));
      case MetadataEvent.SegmentForceSealed forced ->
          ended(forced.change().partition(), SealCause.FORCED, nowNanos);
      case MetadataEvent.TopicDeleted deleted ->
          begunNanos.keySet().removeIf(partition -> partition.topic().equals(deleted.id()));
      default -> {}
    }
  }

  private void begun(PartitionId partition, NodeId sealer, long nowNanos) {
    if (sealer.equals(self)) {
      begunNanos.putIfAbsent(partition, nowNanos);
    } else {
      begunNanos.remove(partition);
    }
  }

  private void ended(PartitionId partition, SealCause cause, long nowNanos) {
    Long sinceNanos = begunNanos.remove(partition);
    if (sinceNanos != null) {
      metrics.sealed(cause, nowNanos - sinceNanos);
    }
  }
}
