package io.floe.consensus.placement;

import io.floe.consensus.metadata.core.MetadataCommand.ReplaceReplica;
import io.floe.model.NodeId;
import io.floe.model.SegmentId;
import java.util.List;
import java.util.function.Predicate;

/// What restores the wished number of copies.
///
/// Every node computes the same plan from the same sight and takes its own part; where sights
/// differ, a copy may be made in vain, since the commands are conditional.
///
/// @param copies to be made, most urgent first, bounded per node
/// @param removals of copies that the segment does not need any more, most often of stores that are
///   lost or drain while enough others hold it
/// @param rolls open segments that should get a successor, most urgent first, bounded per writer
public record RepairPlan(List<RepairJob> copies, List<Removal> removals, List<RollWanted> rolls) {
  public RepairPlan {
    copies = List.copyOf(copies);
    removals = List.copyOf(removals);
    rolls = List.copyOf(rolls);
  }

  /// A copy that can go.
  ///
  /// @param proposer who is to propose the command: a live store that keeps the segment
  /// @param isSurplus whether the copy is as good as the others, of which there are more than the
  ///   topic wishes: the proposer reads its own from end to end first, or the only sound one might
  ///   go
  public record Removal(NodeId proposer, ReplaceReplica command, boolean isSurplus) {}

  /// Bounds, so that repair leaves room for work. Throttled jobs are counted separately.
  ///
  /// @param copiesPerTarget jobs that one node is given at a time
  /// @param copiesPerSource jobs that read first from one node
  /// @param removalsMax in one plan
  /// @param rollsPerWriter rolls that one node is given at a time
  public record Bounds(
      int copiesPerTarget, int copiesPerSource, int removalsMax, int rollsPerWriter) {
    public static final Bounds DEFAULT = new Bounds(400, 800, 500, 50);

    /// All that is to be done, to show it.
    public static final Bounds NONE =
        new Bounds(Integer.MAX_VALUE, Integer.MAX_VALUE, Integer.MAX_VALUE, Integer.MAX_VALUE);

    public Bounds {
      if (copiesPerTarget < 1 || copiesPerSource < 1 || removalsMax < 1 || rollsPerWriter < 1) {
        throw new IllegalArgumentException(
            "bounds of a repair must be positive: "
                + copiesPerTarget
                + " repairs per target, "
                + copiesPerSource
                + " per source, "
                + removalsMax
                + " removals, "
                + rollsPerWriter
                + " rolls per writer");
      }
    }
  }

  /// Plans as if every node took the copies that it is to take.
  public static RepairPlan plan(
      LivenessView livenessView, Bounds bounds, Predicate<SegmentId> isDeferred) {
    return plan(livenessView, bounds, isDeferred, node -> false);
  }

  /// Plans. O(segments).
  ///
  /// @param isDeferred segments that are not to be copied now, as after a copy that failed; else
  ///   one that cannot succeed would keep the others waiting
  /// @param isIdle nodes that take a copy only when no other one can, see [IdleTargets]
  public static RepairPlan plan(
      LivenessView livenessView,
      Bounds bounds,
      Predicate<SegmentId> isDeferred,
      Predicate<NodeId> isIdle) {
    return new RepairPlanner(livenessView, bounds, isDeferred, isIdle).plan();
  }

  /// The part of one node.
  public RepairPlan of(NodeId node) {
    return new RepairPlan(
        copies.stream().filter(job -> job.target().node().equals(node)).toList(),
        removals.stream().filter(removal -> removal.proposer().equals(node)).toList(),
        rolls.stream().filter(roll -> roll.writer().equals(node)).toList());
  }
}
