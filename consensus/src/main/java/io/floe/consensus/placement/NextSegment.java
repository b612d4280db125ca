package io.floe.consensus.placement;

import io.floe.consensus.metadata.core.MetadataCommand.SealAndOpenItem;
import io.floe.model.PartitionId;
import io.floe.model.SegmentId;
import io.floe.model.metadata.ReplicaId;
import io.floe.model.metadata.WriterId;
import java.util.List;

/// The successor of a segment: who writes it, where it is, and how many must ack.
///
/// @param keepsEpoch true only for a roll by the process that writes the segment now
/// @param replicas the writer's store first
/// @param ackQuorum Qa
public record NextSegment(
    WriterId writer, boolean keepsEpoch, List<ReplicaId> replicas, int ackQuorum)
    implements NextPlacement {
  public NextSegment {
    replicas = List.copyOf(replicas);
    if (ackQuorum < 1 || ackQuorum > replicas.size()) {
      throw new IllegalArgumentException(
          "ack quorum " + ackQuorum + " of " + replicas.size() + " replicas");
    }
  }

  /// The command's item that seals a segment and opens this one.
  ///
  /// @param attempt 0 for a planned roll
  /// @param endOffset L
  /// @param digest D
  /// @param finalReplicas stores that hold all of the sealed segment, synced
  public SealAndOpenItem item(
      PartitionId partition,
      SegmentId segment,
      long attempt,
      long endOffset,
      long digest,
      boolean damaged,
      List<ReplicaId> finalReplicas) {
    return new SealAndOpenItem(
        partition,
        segment,
        attempt,
        endOffset,
        digest,
        damaged,
        finalReplicas,
        keepsEpoch && attempt == 0,
        writer,
        replicas,
        ackQuorum);
  }
}
