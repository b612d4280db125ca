package io.floe.consensus.placement;

import io.floe.model.PartitionId;
import io.floe.model.SegmentId;
import io.floe.model.metadata.ReplicaId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A copy of a sealed segment that is to be made: the target pulls [base, end) from a source,
/// compares the digest, proposes `ReplaceReplica` itself, and keeps what it copied until it has
/// read the outcome.
///
/// @param baseOffset B
/// @param endOffset L
/// @param digest D
/// @param expected final replicas as they are now
/// @param remove one of them that the target takes the place of, or null when a copy is missing
/// @param target who pulls
/// @param sources copies that can be read, the best first; never empty
/// @param goodCopies how many there are; the fewer the more urgent
public record RepairJob(
    PartitionId partition,
    SegmentId segment,
    long baseOffset,
    long endOffset,
    long digest,
    List<ReplicaId> expected,
    @Nullable ReplicaId remove,
    ReplicaId target,
    List<ReplicaId> sources,
    int goodCopies,
    Reason reason) {

  /// Why.
  public enum Reason {
    /// A store that held it was wiped, is unregistered, or away for very long.
    REPLICA_LOST,
    /// It was sealed with fewer copies than the topic wishes, as when a follower lagged.
    TOO_FEW_COPIES,
    /// A node that holds it drains.
    DRAINING,
    /// All its copies are in one rack, and there are others.
    ONE_RACK,
    /// A preferred node takes the place of one that is not.
    ASSIGNMENT
  }

  public RepairJob {
    expected = List.copyOf(expected);
    sources = List.copyOf(sources);
  }
}
