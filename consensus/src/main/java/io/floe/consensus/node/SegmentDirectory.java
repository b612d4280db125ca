package io.floe.consensus.node;

import io.floe.consensus.metadata.core.MetadataEvent;
import io.floe.model.PartitionId;
import io.floe.model.SegmentId;
import io.floe.model.TopicId;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.SegmentRecord;
import io.floe.model.metadata.TopicRecord;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Which partition an unsealed segment belongs to: messages name the segment alone.
///
/// Thread-safety: none.
final class SegmentDirectory {
  private final Map<SegmentId, PartitionId> partitions = new HashMap<>();
  private MetadataState state;

  SegmentDirectory(MetadataState state) {
    this.state = state;
    for (TopicRecord topic : state.topics()) {
      for (PartitionRecord partition : topic.partitions()) {
        partitions.put(partition.last().id(), new PartitionId(topic.id(), partition.index()));
      }
    }
  }

  MetadataState state() {
    return state;
  }

  /// Follows entries that were just applied.
  void applied(MetadataState applied, List<MetadataEvent> events) {
    MetadataState before = state;
    state = applied;
    for (MetadataEvent event : events) {
      switch (event) {
        case MetadataEvent.TopicCreated created -> add(created.id(), 0, created.segments());
        case MetadataEvent.PartitionsCreated created ->
            add(created.id(), created.firstPartition(), created.segments());
        case MetadataEvent.SegmentsSealedAndOpened sealed -> sealed.applied().forEach(this::moved);
        case MetadataEvent.SegmentForceSealed forced -> moved(forced.change());
        case MetadataEvent.TopicDeleted deleted -> {
          TopicRecord topic = before.topic(deleted.id());
          if (topic != null) {
            topic.partitions().forEach(partition -> partitions.remove(partition.last().id()));
          }
        }
        default -> {}
      }
    }
  }

  private void add(TopicId topic, int firstPartition, List<SegmentRecord> segments) {
    for (int i = 0; i < segments.size(); i++) {
      partitions.put(segments.get(i).id(), new PartitionId(topic, firstPartition + i));
    }
  }

  private void moved(MetadataEvent.SealedAndOpened item) {
    partitions.remove(item.segment());
    partitions.put(item.next().id(), item.partition());
  }

  @Nullable PartitionId partitionOf(SegmentId segment) {
    return partitions.get(segment);
  }

  /// The record of an unsealed segment, or null.
  @Nullable SegmentRecord unsealed(SegmentId segment) {
    PartitionId id = partitions.get(segment);
    PartitionRecord partition = id == null ? null : state.partition(id);
    return partition != null && partition.last().id().equals(segment) ? partition.last() : null;
  }

  /// Whether a segment that no chain has as its last one is known as sealed or deleted; otherwise
  /// its OPEN was not applied yet.
  boolean isPast(SegmentId segment) {
    return segment.value() < state.nextSegmentId() && unsealed(segment) == null;
  }
}
