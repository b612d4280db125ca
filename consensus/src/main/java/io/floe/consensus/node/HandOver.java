package io.floe.consensus.node;

import io.floe.consensus.placement.LivenessView;
import io.floe.consensus.placement.StopPlan;
import io.floe.model.NodeId;
import io.floe.model.PartitionId;
import io.floe.model.SegmentId;
import io.floe.model.metadata.WriterId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Moves the partitions of a stopping node to other nodes, and decides when it may stop. The shell
/// calls [#check] periodically until it returns true.
///
/// Units: nanoseconds of a monotonic clock. Thread-safety: none. Source: ADR 54.
public final class HandOver {
  public interface Effects {
    /// Asks the partition's writer for a move, and repeats that while the segment is open.
    void roll(StopPlan.Move move);

    /// Ends the handover.
    ///
    /// @param requested the partitions for which a move was requested
    /// @param left those that another node could still take
    void ended(int requested, int left);
  }

  /// What the node knows at a check.
  ///
  /// @param view with the latest applied metadata
  /// @param reachable the nodes that Pekko Cluster reaches
  /// @param stopping the other nodes that have said that they are stopping
  /// @param refused the appends that the node has refused so far because it was not the writer
  public record Check(
      LivenessView view,
      Set<NodeId> reachable,
      Set<NodeId> stopping,
      boolean isMetadataAnswering,
      long refused,
      long nowNanos) {}

  private final WriterId self;
  private final HandOverProgress progress;
  private final NodeRules rules;
  private final Effects effects;
  private final Map<PartitionId, SegmentId> requested = new HashMap<>();

  /// @param refused as in [Check], when the handover begins
  public HandOver(
      WriterId self, long deadlineNanos, long refused, NodeRules rules, Effects effects) {
    this.self = self;
    this.progress = new HandOverProgress(deadlineNanos, refused);
    this.rules = rules;
    this.effects = effects;
  }

  /// Returns whether the handover has ended.
  public boolean check(Check now) {
    // No partition can move without the metadata quorum, so no other node counts then. A process
    // that Pekko reaches may not be the registered one, such as a wiped node that waits.
    LivenessView targets = now.view().among(now.isMetadataAnswering() ? now.reachable() : Set.of());
    List<StopPlan.Move> left = StopPlan.of(targets, self, now.stopping());
    for (StopPlan.Move move : left) {
      SegmentId before = requested.put(move.partition(), move.segment());
      if (before == null || rules.requestsMoveAgain(before, move.segment())) {
        effects.roll(move);
      }
    }
    boolean isOver = progress.isOver(!left.isEmpty(), now.refused(), now.nowNanos());
    if (isOver) {
      effects.ended(requested.size(), left.size());
    }
    return isOver;
  }
}
