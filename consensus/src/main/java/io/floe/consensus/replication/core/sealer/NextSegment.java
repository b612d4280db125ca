package io.floe.consensus.replication.core.sealer;

import io.floe.model.metadata.ReplicaId;
import io.floe.model.metadata.WriterId;
import java.util.List;

/// Where the segment after a sealed one goes.
public record NextSegment(WriterId writer, List<ReplicaId> replicas, int ackQuorum) {
  public NextSegment {
    replicas = List.copyOf(replicas);
  }
}
