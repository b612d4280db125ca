package io.floe.api.admin;

import io.floe.model.SegmentId;

/// The result of verifying a node's replica of a sealed segment.
///
/// @param partition that the segment belongs to
/// @param baseOffset first offset of the segment
/// @param endOffset first offset after the segment
/// @param problem for people: damaged ranges, or both digests; empty for a healthy replica
public record ReplicaCheck(
    PartitionName partition,
    SegmentId segment,
    long baseOffset,
    long endOffset,
    Verdict verdict,
    String problem) {

  /// The condition of the replica.
  public enum Verdict {
    /// Every batch, the footer and the digest are what the metadata says.
    HEALTHY,
    /// Bytes cannot be read as they were written.
    DAMAGED,
    /// The file is intact, but its end or digest differs from the sealed one.
    DIFFERS,
    /// The metadata lists a replica here, but the store has none.
    MISSING,
    /// The replica is not sealed here yet: too short, or its footer is being written.
    UNFINISHED,
    /// The replica could not be read.
    UNKNOWN
  }

  public boolean isHealthy() {
    return verdict == Verdict.HEALTHY;
  }
}
