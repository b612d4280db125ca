package io.floe.consensus.metadata.core;

import io.floe.model.NodeId;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.ReplicaAssignment;
import io.floe.model.metadata.ReplicaId;
import io.floe.model.metadata.SegmentRecord;
import io.floe.model.metadata.TopicRecord;
import java.util.List;
import java.util.function.UnaryOperator;
import org.pcollections.PVector;

/// Keeps replica assignments consistent with the events that move replicas, remove nodes or change
/// a replication factor.
final class Assignments {
  private Assignments() {}

  /// Ends the partition's reassignment if it is complete: the preferred leader writes, and every
  /// segment is on the preferred nodes and has no surplus replica.
  static PartitionRecord settled(TopicRecord topic, PartitionRecord partition) {
    ReplicaAssignment assignment = partition.assignment();
    if (!assignment.isReassigning() || assignment.rank(partition.last().writer().node()) != 0) {
      return partition;
    }
    // Repair moves the oldest segments first, so this finds an unmoved one early.
    for (int i = partition.chain().size() - 1; i >= 0; i--) {
      SegmentRecord segment = partition.chain().get(i);
      List<NodeId> nodes = segment.holders().stream().map(ReplicaId::node).toList();
      if (!segment.isEvicted()
          && (nodes.size() > topic.replicationFactor()
              || !nodes.containsAll(assignment.preferred()))) {
        return partition;
      }
    }
    return partition.withAssignment(ReplicaAssignment.of(assignment.preferred()));
  }

  /// Cuts the assignments to the topic's replication factor.
  static TopicRecord truncated(TopicRecord topic) {
    return changed(topic, nodes -> nodes.stream().limit(topic.replicationFactor()).toList());
  }

  /// Takes a node that left the cluster out of the assignments.
  static TopicRecord without(TopicRecord topic, NodeId removed) {
    return changed(topic, nodes -> nodes.stream().filter(node -> !node.equals(removed)).toList());
  }

  private static TopicRecord changed(TopicRecord topic, UnaryOperator<List<NodeId>> change) {
    PVector<PartitionRecord> partitions = topic.partitions();
    for (PartitionRecord partition : topic.partitions()) {
      if (!partition.assignment().isAutomatic()) {
        PartitionRecord after = partition.withAssignment(partition.assignment().map(change));
        partitions = partitions.with(partition.index(), settled(topic, after));
      }
    }
    return topic.withPartitions(partitions);
  }
}
