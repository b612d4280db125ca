package io.floe.consensus.placement;

import io.floe.model.NodeId;
import io.floe.model.PartitionId;
import io.floe.model.SegmentId;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/// Planned rolls that move leaders, or open copies, from nodes that have too many or that drain.
///
/// Rarely: each move costs the clients of a partition a refresh. Nothing moves while the difference
/// between nodes is within the threshold; once it is beyond, it is brought well below, so that
/// small changes do not move anything again.
///
/// @param moves in the order in which they were decided; each assumes the ones before
/// @param leadersBefore of each registered node, as [LeaderCounts#ofUsers]
/// @param leadersAfter the same when all moves are done
public record BalancePlan(
    List<Move> moves,
    SortedMap<NodeId, Integer> leadersBefore,
    SortedMap<NodeId, Integer> leadersAfter) {
  public BalancePlan {
    moves = List.copyOf(moves);
    leadersBefore = Collections.unmodifiableSortedMap(new TreeMap<>(leadersBefore));
    leadersAfter = Collections.unmodifiableSortedMap(new TreeMap<>(leadersAfter));
  }

  /// One roll.
  ///
  /// @param writer node that writes the segment now, who is to roll it to `next`
  /// @param from node that gives something away: its leadership, or its copy
  /// @param to node that takes it
  public record Move(
      PartitionId partition,
      SegmentId segment,
      NodeId writer,
      NodeId from,
      NodeId to,
      NextSegment next,
      Reason reason) {}

  /// Why something moves.
  public enum Reason {
    /// The leader's node drains.
    DRAINING,
    /// A node has many more leaders than another, or is impaired and should have none.
    LEADERS,
    /// A node, most often a new one, has many fewer open copies than another.
    COPIES
  }

  /// When to move, and how much.
  ///
  /// @param differenceMin difference between two nodes that is always let be
  /// @param differencePercent the same as a share of the average; the larger of both counts
  /// @param movesMax in one plan
  public record Settings(int differenceMin, int differencePercent, int movesMax) {
    /// What nodes do by themselves.
    public static final Settings AUTOMATIC = new Settings(4, 30, 20);

    /// What an operator who asks for it gets: as even as can be.
    public static final Settings BY_HAND = new Settings(1, 0, 1_000);

    public Settings {
      if (differenceMin < 1 || differencePercent < 0 || movesMax < 0) {
        throw new IllegalArgumentException(
            "balance: difference "
                + differenceMin
                + " or "
                + differencePercent
                + " percent, at most "
                + movesMax
                + " moves");
      }
    }
  }

  /// Plans. O(partitions + moves × partitions of a node).
  public static BalancePlan plan(LivenessView livenessView, Settings settings) {
    return new BalancePlanner(livenessView, settings).plan();
  }

  /// The moves that one node is to make.
  public List<Move> of(NodeId writer) {
    return moves.stream().filter(move -> move.writer().equals(writer)).toList();
  }
}
