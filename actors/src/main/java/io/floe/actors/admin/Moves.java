package io.floe.actors.admin;

import io.floe.api.admin.AdminResult;
import io.floe.api.admin.PartitionName;
import io.floe.consensus.placement.NextPlacement;
import io.floe.consensus.placement.SuccessorPlanner;
import io.floe.model.NodeId;
import io.floe.model.PartitionId;
import io.floe.model.SegmentId;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.ReplicaId;
import io.floe.model.metadata.SegmentRecord;
import io.floe.model.metadata.TopicRecord;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Checks and starts the moves of leaders and replicas that an operator asks of their writer.
record Moves(NodeView node, ReplicationOperations replication) {

  /// @param from null to move the leader
  AdminResult move(
      PartitionId id, SegmentId open, @Nullable NodeId from, NodeId to, boolean validateOnly) {
    String problem = problem(id, open, from, to);
    if (problem != null) {
      return new AdminResult.Refused(AdminResult.Reason.INVALID_REQUEST, problem);
    }
    if (validateOnly) {
      return AdminResult.DONE;
    }
    if (from == null) {
      replication.moveLeader(id, open, to);
    } else {
      replication.moveReplica(id, open, from, to);
    }
    return AdminResult.DONE;
  }

  private @Nullable String problem(
      PartitionId id, SegmentId open, @Nullable NodeId from, NodeId to) {
    var view = node.liveness();
    TopicRecord topic = view.metadata().topic(id.topic());
    Object name = topic == null ? id : new PartitionName(topic.name(), id.index());
    PartitionRecord partition = view.metadata().partition(id);
    if (partition == null || node.partitions().apply(id) == null) {
      return "this node does not write " + name + " any more";
    }
    SegmentRecord last = partition.last();
    if (open.compareTo(last.id()) > 0) {
      // The caller's metadata is newer than this node's. The writer checks the move by itself.
      return null;
    }
    if (!open.equals(last.id())) {
      return name + " has rolled from segment " + open + " to segment " + last.id();
    }
    List<NodeId> holders = last.replicas().stream().map(ReplicaId::node).toList();
    if (from != null && !holders.contains(from)) {
      return "node " + from + " has no replica of segment " + open;
    }
    if (from != null && holders.contains(to)) {
      return "node " + to + " already has a replica of segment " + open;
    }
    SuccessorPlanner planner = new SuccessorPlanner(view);
    NextPlacement next =
        from == null ? planner.onHandOver(id, to) : planner.onExchange(id, from, to);
    return next instanceof NextPlacement.None(var _, String why) ? why : null;
  }
}
