package io.floe.model.metadata;

import io.floe.model.NodeId;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// The nodes that a user chose for a partition. They are a preference: a segment goes elsewhere
/// while they are down or draining, and no quorum depends on them.
///
/// Source: `docs/internals/placement.md`.
///
/// @param preferred distinct nodes, the preferred leader first; empty for automatic placement. The
///   cluster places any further replicas that the replication factor asks for
/// @param previous during a reassignment, the preferred nodes that cancelling it restores;
///   otherwise null
public record ReplicaAssignment(List<NodeId> preferred, @Nullable List<NodeId> previous) {
  public static final ReplicaAssignment AUTOMATIC = new ReplicaAssignment(List.of(), null);

  public ReplicaAssignment {
    preferred = List.copyOf(preferred);
    // With automatic placement there is no target to reach.
    previous = previous == null || preferred.isEmpty() ? null : List.copyOf(previous);
  }

  /// An assignment with no reassignment in progress.
  public static ReplicaAssignment of(List<NodeId> preferred) {
    return new ReplicaAssignment(preferred, null);
  }

  /// Returns why the nodes cannot be assigned to a partition, or null.
  public static @Nullable String problem(MetadataState state, List<NodeId> nodes) {
    if (nodes.isEmpty() || nodes.size() > MetadataLimits.REPLICATION_FACTOR_MAX) {
      return "the assignment names "
          + nodes.size()
          + " nodes, not 1 to "
          + MetadataLimits.REPLICATION_FACTOR_MAX;
    }
    Set<NodeId> seen = new HashSet<>();
    for (NodeId node : nodes) {
      if (!seen.add(node)) {
        return "the assignment " + nodes + " names node " + node + " twice";
      }
      if (state.node(node) == null) {
        return "the assignment " + nodes + " names node " + node + ", which is not registered";
      }
    }
    return null;
  }

  public boolean isAutomatic() {
    return preferred.isEmpty();
  }

  public boolean isReassigning() {
    return previous != null;
  }

  public boolean prefers(NodeId node) {
    return preferred.contains(node);
  }

  /// 0 for the preferred leader, 1 for the next node, and so on. All other nodes rank last.
  public int rank(NodeId node) {
    int index = preferred.indexOf(node);
    return index < 0 ? Integer.MAX_VALUE : index;
  }

  /// Applies one change to both lists of nodes.
  public ReplicaAssignment map(UnaryOperator<List<NodeId>> change) {
    return new ReplicaAssignment(
        change.apply(preferred), previous == null ? null : change.apply(previous));
  }
}
