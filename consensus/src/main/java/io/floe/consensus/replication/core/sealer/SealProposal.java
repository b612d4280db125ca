package io.floe.consensus.replication.core.sealer;

import io.floe.consensus.replication.message.SegmentDescription;
import io.floe.model.metadata.ReplicaId;
import java.util.List;

/// A seal to be committed, with the segment that follows. Up to 1,000 of them go in one command.
///
/// @param attempt the precondition: SEALING with this attempt
/// @param endOffset L
/// @param digest D
/// @param finalReplicas those that hold [B, L), synced
/// @param nextBase L, except when forced: then past everything that a missing copy may hold
/// @param isForced an operator's act; records may be lost
public record SealProposal(
    SegmentDescription segment,
    long attempt,
    long endOffset,
    long digest,
    List<ReplicaId> finalReplicas,
    NextSegment next,
    long nextBase,
    boolean isForced) {
  public SealProposal {
    finalReplicas = List.copyOf(finalReplicas);
  }
}
