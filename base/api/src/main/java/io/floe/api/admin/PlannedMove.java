package io.floe.api.admin;

import io.floe.model.NodeId;
import io.floe.model.SegmentId;

/// One step of a rebalance: a roll of an open segment that moves its leader or one of its replicas.
public record PlannedMove(
    PartitionName partition, SegmentId segment, NodeId from, NodeId to, Reason reason) {
  /// Why something moves. The names are part of the CLI's JSON output.
  public enum Reason {
    /// The leader moves, because its node is draining.
    DRAINING,
    /// The leader moves, because its node has too many.
    LEADERS,
    /// A replica moves, because the target node has too few.
    COPIES
  }

  /// Whether a replica moves rather than the leader.
  public boolean movesReplica() {
    return reason == Reason.COPIES;
  }
}
