package io.floe.consensus.metadata.core;

import static io.floe.consensus.metadata.core.Refusal.Reason.CONFLICT;
import static io.floe.consensus.metadata.core.Refusal.Reason.LIMIT_REACHED;
import static io.floe.consensus.metadata.core.Refusal.Reason.UNKNOWN_NODE;

import io.floe.consensus.metadata.core.MetadataCommand.RegisterNode;
import io.floe.consensus.metadata.core.MetadataCommand.SetDraining;
import io.floe.model.NodeId;
import io.floe.model.StoreIncarnation;
import io.floe.model.metadata.MetadataLimits;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.NodeLoad;
import io.floe.model.metadata.NodeRecord;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.SegmentRecord;
import io.floe.model.metadata.SegmentState;
import io.floe.model.metadata.TopicRecord;
import java.util.List;

/// Judges the commands that register, drain and remove nodes.
final class NodeDecision {
  private NodeDecision() {}

  static Decision register(MetadataState state, RegisterNode command) {
    NodeRecord asked = command.node();
    NodeRecord known = state.node(asked.id());
    // A node knows nothing of its draining, and a restart or a wiped disk does not end it.
    NodeRecord node = known == null ? asked : asked.withDraining(known.isDraining());
    if (node.equals(known)) {
      return new Decision.Accepted(List.of());
    }
    if (known != null && node.equals(known.withNamedListeners(node.namedListeners()))) {
      // A running process adds its listeners once the level allows them. A repetition of its first
      // registration must not take them away again.
      return node.namedListeners().isEmpty()
          ? new Decision.Accepted(List.of())
          : accepted(new MetadataEvent.NodeRegistered(node));
    }
    if (known == null && state.nodes().size() >= MetadataLimits.NODES_MAX) {
      return refused(LIMIT_REACHED, "the cluster has " + MetadataLimits.NODES_MAX + " nodes");
    }
    StoreIncarnation former = command.former();
    if (known != null
        && former != null
        && !known.store().equals(former)
        && !known.store().equals(node.store())) {
      return refused(
          CONFLICT,
          "node "
              + node.id()
              + " is registered with store "
              + known.store()
              + " by now, not with "
              + former);
    }
    if (known != null
        && known.store().equals(node.store())
        && known.process().value() >= node.process().value()) {
      return refused(
          CONFLICT,
          "node "
              + node.id()
              + " is registered with process incarnation "
              + known.process()
              + ", which is not older than "
              + node.process());
    }
    for (NodeRecord other : state.nodes()) {
      if (!other.id().equals(node.id()) && other.store().equals(node.store())) {
        // A copied data directory: its copies would count twice in a quorum.
        return refused(
            CONFLICT, "store " + node.store() + " is registered already, by node " + other.id());
      }
    }
    return accepted(new MetadataEvent.NodeRegistered(node));
  }

  static Decision unregister(MetadataState state, NodeId id) {
    NodeRecord node = state.node(id);
    if (node == null) {
      return refused(UNKNOWN_NODE, "node " + id + " is not registered");
    }
    if (isLastTaker(state, node) && state.nodes().size() > 1) {
      return refused(CONFLICT, "node " + id + " is the last that does not drain");
    }
    if (!holdsAnything(state, id)) {
      return accepted(new MetadataEvent.NodeUnregistered(id));
    }
    for (TopicRecord topic : state.topics()) {
      for (PartitionRecord partition : topic.partitions()) {
        for (SegmentRecord segment : partition.chain()) {
          if (holds(segment, id)) {
            return refused(
                CONFLICT,
                "node "
                    + id
                    + " holds segment "
                    + segment.id()
                    + " of topic "
                    + topic.name()
                    + ", partition "
                    + partition.index()
                    + ": drain the node first, or delete the topic; where this was the only copy,"
                    + " 'floe doctor' says what can be done");
          }
        }
      }
    }
    return accepted(new MetadataEvent.NodeUnregistered(id));
  }

  private static boolean isLastTaker(MetadataState state, NodeRecord node) {
    return !node.isDraining() && state.takerCount() == 1;
  }

  static Decision setDraining(MetadataState state, SetDraining command) {
    NodeRecord node = state.node(command.node());
    if (node == null) {
      return refused(UNKNOWN_NODE, "node " + command.node() + " is not registered");
    }
    if (node.isDraining() == command.isDraining()) {
      return new Decision.Accepted(List.of());
    }
    return isLastTaker(state, node)
        ? refused(
            CONFLICT,
            "node " + node.id() + " is the last that does not drain; its copies could go nowhere")
        : accepted(new MetadataEvent.NodeDrainingSet(node.id(), command.isDraining()));
  }

  /// Whether a segment is written or held by the node.
  static boolean holdsAnything(MetadataState state, NodeId node) {
    return !state.load(node).equals(NodeLoad.NONE);
  }

  private static boolean holds(SegmentRecord segment, NodeId node) {
    if (segment.state() instanceof SegmentState.Sealed sealed) {
      return sealed.replicas().stream().anyMatch(replica -> replica.node().equals(node));
    }
    return segment.writer().node().equals(node)
        || segment.replicas().stream().anyMatch(replica -> replica.node().equals(node));
  }

  private static Decision accepted(MetadataEvent event) {
    return new Decision.Accepted(List.of(event));
  }

  private static Decision refused(Refusal.Reason reason, String message) {
    return new Decision.Refused(new Refusal(reason, message));
  }
}
