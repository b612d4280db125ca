package io.floe.api.admin;

import io.floe.model.NodeId;
import java.util.List;

/// The nodes that a user chose for a partition, the preferred leader first.
///
/// @param isReassigning whether segments or the leader have yet to move there after a change
public record PreferredReplicas(List<NodeId> nodes, boolean isReassigning) {
  public PreferredReplicas {
    nodes = List.copyOf(nodes);
  }
}
