package io.floe.simulation.cluster;

import io.floe.consensus.metadata.core.MetadataCommand;
import io.floe.model.NodeId;
import io.floe.model.TopicId;
import io.floe.model.metadata.NodeRecord;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.ReplicaAssignment;
import io.floe.model.metadata.ReplicaId;
import io.floe.model.metadata.ReplicationThrottle;
import io.floe.model.metadata.SegmentRecord;
import io.floe.model.metadata.TopicRecord;
import io.floe.simulation.World;
import io.floe.simulation.cluster.host.MetadataLog;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;

/// An operator who assigns the replicas of a topic by hand, and the check that they arrive.
final class Reassigner {
  /// A segment takes about 75 ms.
  private static final long THROTTLE_BYTES_PER_SECOND = 40_000;

  private final World<ClusterFault> world;
  private final MetadataLog log;
  private final TopicId topicId;

  Reassigner(World<ClusterFault> world, MetadataLog log, TopicId topicId) {
    this.world = world;
    this.log = log;
    this.topicId = topicId;
  }

  /// Reassigns a partition, cancels its reassignment, elects its leader or makes it automatic; or
  /// changes a replication throttle.
  void act() {
    TopicRecord topic = Objects.requireNonNull(log.newest().topic(topicId));
    int index = world.below(topic.partitions().size());
    switch (world.below(10)) {
      case 0 -> assign(index, List.of());
      case 1 -> log.run(new MetadataCommand.CancelReassignments(topicId, List.of(index)));
      case 2 -> log.run(new MetadataCommand.ElectPreferredLeaders(topicId, List.of(index)));
      case 3 -> throttle(ReplicationThrottle.LEADER);
      case 4 -> throttle(ReplicationThrottle.FOLLOWER);
      default -> {
        world.count(ClusterFault.PARTITION_REASSIGNED);
        assign(index, draw(topic.replicationFactor()));
      }
    }
  }

  /// Throttles all replicas of the topic, or one time in four lifts the throttle.
  private void throttle(ReplicationThrottle side) {
    long rate = world.below(4) == 0 ? ReplicationThrottle.UNLIMITED : THROTTLE_BYTES_PER_SECOND;
    log.run(
        new MetadataCommand.AlterBrokerSettings(
            null,
            List.of(new MetadataCommand.ConfigChange(side.rate().name(), Long.toString(rate)))));
    log.run(
        new MetadataCommand.AlterTopicConfigs(
            topicId,
            -1,
            List.of(new MetadataCommand.ConfigChange(side.replicas().name(), "*")),
            null));
  }

  /// Distinct nodes in a random order, whether they are up or not.
  List<NodeId> draw(int count) {
    List<NodeId> left = new ArrayList<>(log.newest().nodes().stream().map(NodeRecord::id).toList());
    List<NodeId> drawn = new ArrayList<>();
    while (drawn.size() < count) {
      drawn.add(left.remove(world.below(left.size())));
    }
    return drawn;
  }

  private void assign(int index, List<NodeId> nodes) {
    log.run(new MetadataCommand.AssignReplicas(topicId, new TreeMap<>(Map.of(index, nodes)), null));
  }

  /// How a partition differs from its assignment; empty when it does not.
  static String misplacement(PartitionRecord partition) {
    ReplicaAssignment assignment = partition.assignment();
    if (assignment.isAutomatic()) {
      return "";
    }
    if (!partition.last().writer().node().equals(assignment.preferred().getFirst())) {
      return "the first of " + assignment + " does not write " + partition.last();
    }
    for (SegmentRecord segment : partition.chain()) {
      List<NodeId> holders = segment.holders().stream().map(ReplicaId::node).toList();
      if (!new TreeSet<>(holders).equals(new TreeSet<>(assignment.preferred()))) {
        return assignment + " does not match " + segment;
      }
    }
    return assignment.isReassigning() ? "the reassignment is complete but has not ended" : "";
  }
}
