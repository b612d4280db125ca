package io.floe.simulation.cluster;

import io.floe.consensus.BrokenInvariant;
import io.floe.consensus.replication.core.WriterState;
import io.floe.model.PartitionId;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.ReplicaId;
import io.floe.model.metadata.SegmentRecord;
import io.floe.model.metadata.SegmentState;
import io.floe.simulation.cluster.client.ClusterConsumer;
import io.floe.simulation.cluster.client.ClusterProducer;
import io.floe.simulation.cluster.disk.ClusterStore;
import io.floe.simulation.cluster.disk.ReplicaFile;
import io.floe.simulation.cluster.host.SimulatedHost;
import io.floe.simulation.cluster.writer.WriterShell;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// What a [ClusterSimulation] must come to by itself once the faults have ended.
final class ClusterConvergence {
  private static final int CALM_STEPS_MAX = 120_000;

  private final ClusterSimulation cluster;
  private final List<SimulatedHost> nodes;

  ClusterConvergence(ClusterSimulation cluster) {
    this.cluster = cluster;
    nodes = cluster.nodes;
  }

  void settle() {
    for (int i = 0; true; i++) {
      String unsettled = unsettled();
      if (unsettled.isEmpty()) {
        return;
      }
      if (i > CALM_STEPS_MAX) {
        throw new BrokenInvariant(
            "liveness",
            "not settled after the faults ended: "
                + unsettled
                + String.join("", nodes.stream().map(node -> "\n" + node.state()).toList()));
      }
      for (int steps = 0; steps < 50; steps++, i++) {
        cluster.step();
      }
    }
  }

  /// What is not as it should be in the end; empty when all is well.
  private String unsettled() {
    String unfinished = cluster.transactions == null ? "" : cluster.transactions.unsettled();
    if (!unfinished.isEmpty()) {
      return unfinished;
    }
    for (ClusterProducer producer : cluster.producers) {
      if (!producer.isIdle()) {
        return producer.toString();
      }
    }
    for (SimulatedHost node : nodes) {
      if (!node.isQuiet()) {
        return node + " still seals, repairs or applies";
      }
    }
    for (Map.Entry<PartitionId, PartitionRecord> each : cluster.partitions().entrySet()) {
      String problem = unsettled(each.getKey(), each.getValue());
      if (!problem.isEmpty()) {
        return "partition " + each.getKey() + ": " + problem;
      }
    }
    return cluster.compaction == null ? "" : cluster.compaction.unsettled();
  }

  private String unsettled(PartitionId id, PartitionRecord partition) {
    SegmentRecord last = partition.last();
    SimulatedHost node = nodes.get(last.writer().node().value() - 1);
    WriterShell writer = node.writer(id);
    if (writer == null
        || !writer.record.id().equals(last.id())
        || writer.core.state() != WriterState.OPEN) {
      return "nobody writes " + last;
    }
    ClusterConsumer consumer = cluster.consumers.get(id);
    if (consumer != null && consumer.position() < writer.core.highWatermark()) {
      return "consumer at " + consumer.position() + " of " + writer.core.highWatermark();
    }
    long present =
        last.replicas().stream()
            .filter(replica -> nodes.get(replica.node().value() - 1).replica().equals(replica))
            .count();
    if (present < cluster.replicationFactor) {
      return "too few copies of " + last;
    }
    for (SegmentRecord segment : partition.chain()) {
      if (segment.state() instanceof SegmentState.Sealed sealed) {
        int whole = 0;
        List<String> files = new ArrayList<>();
        for (ReplicaId replica : sealed.replicas()) {
          ClusterStore store = nodes.get(replica.node().value() - 1).store();
          ReplicaFile file = store.file(segment.id());
          files.add(replica + ", store " + store.incarnation() + ": " + file);
          whole +=
              store.incarnation().equals(replica.incarnation())
                      && file != null
                      && file.isSealed()
                      && file.bad.isEmpty()
                  ? 1
                  : 0;
        }
        if (whole < cluster.replicationFactor || whole < sealed.replicas().size()) {
          return whole + " whole copies of " + segment + ": " + files;
        }
      }
    }
    return Reassigner.misplacement(partition);
  }
}
