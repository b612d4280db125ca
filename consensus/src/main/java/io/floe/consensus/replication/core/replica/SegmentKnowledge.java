package io.floe.consensus.replication.core.replica;

import io.floe.model.PartitionId;
import io.floe.model.SegmentId;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.SegmentRecord;
import io.floe.model.metadata.SegmentState;

/// What a node's applied metadata, which may be older than others', says of a segment: how a
/// message about a segment without a core is to be taken, and whether a copy may be deleted.
public sealed interface SegmentKnowledge {

  /// The metadata that is applied here has not come to it. A fence creates it; nothing deletes it.
  record Unheard() implements SegmentKnowledge {}

  /// OPEN or SEALING.
  record Unsealed(SegmentRecord segment) implements SegmentKnowledge {}

  record IsSealed(SegmentRecord segment, SegmentState.Sealed sealed) implements SegmentKnowledge {}

  /// Deleted, or sealed without a record: absent, and its id is below the next one.
  record Gone() implements SegmentKnowledge {}

  static SegmentKnowledge of(MetadataState metadata, PartitionId partitionId, SegmentId id) {
    PartitionRecord partition = metadata.partition(partitionId);
    int index = partition == null ? -1 : partition.indexOf(id);
    if (partition == null || index < 0) {
      return id.value() < metadata.nextSegmentId() ? new Gone() : new Unheard();
    }
    SegmentRecord segment = partition.chain().get(index);
    return segment.state() instanceof SegmentState.Sealed sealed
        ? new IsSealed(segment, sealed)
        : new Unsealed(segment);
  }
}
