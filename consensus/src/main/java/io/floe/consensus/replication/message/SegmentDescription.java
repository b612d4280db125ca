package io.floe.consensus.replication.message;

import io.floe.model.PartitionId;
import io.floe.model.SegmentId;
import io.floe.model.metadata.ReplicaId;
import io.floe.model.metadata.SegmentRecord;
import io.floe.model.metadata.WriterId;
import java.util.List;

/// What a node must know of a segment whose OPEN it has not applied yet: everything of its record
/// that never changes.
///
/// @param replicas R, 1 to 64
/// @param ackQuorum Qa
public record SegmentDescription(
    PartitionId partition,
    SegmentId id,
    int epoch,
    long baseOffset,
    WriterId writer,
    List<ReplicaId> replicas,
    int ackQuorum) {
  static final int REPLICAS_MAX = 64;

  public SegmentDescription {
    replicas = List.copyOf(replicas);
    if (replicas.isEmpty()
        || replicas.size() > REPLICAS_MAX
        || ackQuorum < 1
        || ackQuorum > replicas.size()
        || baseOffset < 0
        || epoch < 0) {
      throw new IllegalArgumentException(
          "segment "
              + id
              + ": base "
              + baseOffset
              + ", epoch "
              + epoch
              + ", ack quorum "
              + ackQuorum
              + " of "
              + replicas.size());
    }
  }

  public static SegmentDescription of(PartitionId partition, SegmentRecord segment) {
    return new SegmentDescription(
        partition,
        segment.id(),
        segment.epoch(),
        segment.baseOffset(),
        segment.writer(),
        segment.replicas(),
        segment.ackQuorum());
  }
}
