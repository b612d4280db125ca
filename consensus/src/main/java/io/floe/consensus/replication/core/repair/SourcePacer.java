package io.floe.consensus.replication.core.repair;

import static io.floe.model.metadata.ReplicationThrottle.LEADER;
import static io.floe.model.metadata.ReplicationThrottle.UNLIMITED;

import io.floe.model.NodeId;
import io.floe.model.PartitionId;
import io.floe.model.SegmentId;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.ReplicationThrottle;
import io.floe.model.metadata.SegmentRecord;
import io.floe.model.metadata.SegmentState;
import io.floe.model.metadata.TopicRecord;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Decides how much a node may send to other nodes' repairs under its leader throttle. Only the
/// source sees all its targets, so it refuses fetches while it is over the rate, and they ask
/// again. A segment that is not sealed is never throttled, because a seal may wait for its bytes.
///
/// Units: nanoseconds of a clock that does not go back. Thread-safety: none.
public final class SourcePacer {
  private static final int PLACES_MAX = 1_000;

  private final NodeId self;
  private final RateMeter meter;

  /// The partitions of recently fetched segments, since a fetch names only its segment.
  private final Map<SegmentId, PartitionId> places = new TreeMap<>();

  public SourcePacer(NodeId self, long nowNanos) {
    this.self = self;
    meter = new RateMeter(UNLIMITED, nowNanos);
  }

  /// The most bytes that a fetch of the segment may get now; 0 if it must be refused.
  public int allowedBytes(MetadataState state, SegmentId segment, long nowNanos) {
    if (!isThrottled(state, segment, nowNanos)) {
      return Integer.MAX_VALUE;
    }
    return meter.pauseNanos(meter.ticket(), nowNanos) > 0 ? 0 : meter.readBytes();
  }

  public void sent(MetadataState state, SegmentId segment, long sizeBytes, long nowNanos) {
    if (isThrottled(state, segment, nowNanos)) {
      meter.charge(sizeBytes, nowNanos);
    }
  }

  private boolean isThrottled(MetadataState state, SegmentId segment, long nowNanos) {
    long rate = LEADER.bytesPerSecond(state, self);
    meter.setRate(rate, nowNanos);
    PartitionId partition = rate == UNLIMITED ? null : place(state, segment);
    return partition != null && LEADER.bytesPerSecond(state, self, partition) != UNLIMITED;
  }

  private @Nullable PartitionId place(MetadataState state, SegmentId segment) {
    if (places.size() >= PLACES_MAX) {
      places.clear();
    }
    return places.computeIfAbsent(segment, _ -> findSealed(state, segment));
  }

  /// Looks only at topics that throttle replicas.
  private static @Nullable PartitionId findSealed(MetadataState state, SegmentId id) {
    for (TopicRecord topic : state.topics()) {
      if (ReplicationThrottle.isUsedBy(topic)) {
        for (PartitionRecord partition : topic.partitions()) {
          for (SegmentRecord segment : partition.chain()) {
            if (segment.id().equals(id) && segment.state() instanceof SegmentState.Sealed) {
              return new PartitionId(topic.id(), partition.index());
            }
          }
        }
      }
    }
    return null;
  }
}
