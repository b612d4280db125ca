package io.floe.consensus.metadata.core;

import io.floe.model.metadata.ReplicaId;
import io.floe.model.metadata.SegmentRecord;
import io.floe.model.metadata.SegmentState;
import java.util.List;

/// Returns records that equal those of a seal, but use the ids that the sealed segment already
/// holds. A decoded command has its own copy of every id, and those copies would be most of the
/// metadata's heap.
final class SharedIds {
  private SharedIds() {}

  static SegmentRecord successor(SegmentRecord previous, SegmentRecord next) {
    return new SegmentRecord(
        next.id(),
        next.epoch(),
        next.baseOffset(),
        next.writer().equals(previous.writer()) ? previous.writer() : next.writer(),
        shared(previous.replicas(), next.replicas()),
        next.ackQuorum(),
        next.state(),
        next.rewritten());
  }

  static SegmentState.Sealed sealed(SegmentRecord segment, SegmentState.Sealed sealed) {
    return new SegmentState.Sealed(
        sealed.endOffset(),
        sealed.digest(),
        shared(segment.replicas(), sealed.replicas()),
        sealed.damaged(),
        sealed.revision());
  }

  private static List<ReplicaId> shared(List<ReplicaId> held, List<ReplicaId> decoded) {
    return decoded.equals(held)
        ? held
        : decoded.stream()
            .map(replica -> held.contains(replica) ? held.get(held.indexOf(replica)) : replica)
            .toList();
  }
}
