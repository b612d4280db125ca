package io.floe.consensus.placement;

import io.floe.consensus.metadata.core.MetadataCommand.BeginSealItem;
import io.floe.model.PartitionId;
import io.floe.model.SegmentId;

/// A seal on failure that this node is to begin, unless somebody does so first.
///
/// Whoever holds one arms a timer when the trigger first appears and begins the seal when it still
/// appears, equal in segment and attempt, after the delay. It never decides anything: the command
/// is conditional, and the fences are what stops the old writer.
///
/// @param expectedAttempt 0 when the segment is OPEN, n when it is SEALING with attempt n
/// @param delayNanos how long the trigger must have stood; 0 for the first in turn
public record SealTrigger(
    PartitionId partition,
    SegmentId segment,
    long expectedAttempt,
    Reason reason,
    long delayNanos) {

  /// Why.
  public enum Reason {
    /// The writer's node is not reachable.
    WRITER_UNREACHABLE,
    /// The writer's node runs another process, or has another store: the writer will never go on.
    WRITER_RESTARTED,
    /// The writer lives, but too few of its replicas do; enough others are there for a successor.
    QUORUM_UNREACHABLE,
    /// The writer lives, but this node's replica is damaged and accepts no appends.
    REPLICA_DAMAGED,
    /// This node began the seal and does not work on it, as after a restart.
    SEAL_FORGOTTEN,
    /// The sealer is not reachable.
    SEALER_UNREACHABLE,
    /// The sealer seems to be up; the delay is how long it may take without a new attempt.
    SEALER_SLOW
  }

  public BeginSealItem item() {
    return new BeginSealItem(partition, segment, expectedAttempt);
  }
}
