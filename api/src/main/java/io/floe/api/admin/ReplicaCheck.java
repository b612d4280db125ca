package io.floe.api.admin;

import io.floe.model.PartitionId;
import io.floe.model.SegmentId;

/// What was found in a node's copy of a sealed segment.
///
/// @param partition that the segment belongs to
/// @param baseOffset first offset of the segment
/// @param endOffset first one behind it
/// @param problem for people: damaged ranges, or both digests; empty for a healthy copy
public record ReplicaCheck(
    PartitionId partition,
    SegmentId segment,
    long baseOffset,
    long endOffset,
    Verdict verdict,
    String problem) {

  /// How the copy is.
  public enum Verdict {
    /// Every batch, the footer and the digest are what the metadata says.
    HEALTHY,
    /// Bytes cannot be read as they were written.
    DAMAGED,
    /// All is sound, and it is not what was sealed.
    DIFFERS,
    /// The metadata lists a copy here, and the store has none.
    MISSING,
    /// It is not immutable here yet: too short, or its footer is being written.
    UNFINISHED,
    /// It could not be looked at.
    UNKNOWN
  }

  public boolean isHealthy() {
    return verdict == Verdict.HEALTHY;
  }
}
