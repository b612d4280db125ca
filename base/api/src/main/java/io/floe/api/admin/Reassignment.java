package io.floe.api.admin;

import io.floe.model.NodeId;
import io.floe.model.PartitionId;
import java.util.List;

/// The nodes that are gaining and losing replicas of a partition, each in id order.
public record Reassignment(PartitionId partition, List<NodeId> adding, List<NodeId> removing) {
  public Reassignment {
    adding = List.copyOf(adding);
    removing = List.copyOf(removing);
  }
}
