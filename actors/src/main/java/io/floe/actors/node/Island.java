package io.floe.actors.node;

import io.floe.model.NodeId;
import java.util.Set;
import java.util.TreeSet;

/// Whether this node should leave its Pekko cluster, since that is the smaller of two.
///
/// Links that are cut one way can make two sides remove each other, each sure of its majority, and
/// Pekko never makes one cluster of two. Who is there all the same is seen on the data plane, which
/// does not ask Pekko. The smaller side leaves; of two equal ones that without the lowest id. Its
/// nodes take turns, the highest id first: those outside may be several islands themselves.
///
/// Thread-safety: none.
final class Island {
  /// Longer than the split-brain resolver thinks, and than a node takes to be let in again.
  private static final long TIMEOUT_NANOS = 20_000_000_000L;

  /// A node that left has joined another side by then.
  private static final long TURN_NANOS = 5_000_000_000L;

  private final NodeId self;
  private long wholeNanos;

  Island(NodeId self, long nowNanos) {
    this.self = self;
    this.wholeNanos = nowNanos;
  }

  /// One look; every few seconds, or more often.
  ///
  /// @param inside nodes of this Pekko cluster that it can reach, this one among them
  /// @param heard nodes with which there is a session of the data plane
  boolean mustBeLeft(Set<NodeId> inside, Set<NodeId> heard, long nowNanos) {
    TreeSet<NodeId> outside = new TreeSet<>(heard);
    outside.removeAll(inside);
    if (outside.isEmpty() || inside.isEmpty()) {
      wholeNanos = nowNanos;
      return false;
    }
    TreeSet<NodeId> all = new TreeSet<>(inside);
    boolean isSmaller =
        outside.size() > all.size()
            || (outside.size() == all.size() && outside.first().compareTo(all.first()) < 0);
    all.addAll(outside);
    int turn = all.tailSet(self, false).size();
    return isSmaller && nowNanos - wholeNanos >= TIMEOUT_NANOS + turn * TURN_NANOS;
  }
}
