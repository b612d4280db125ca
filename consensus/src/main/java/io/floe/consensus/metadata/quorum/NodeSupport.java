package io.floe.consensus.metadata.quorum;

import io.floe.consensus.metadata.core.MetadataCommand.RaiseFeatureLevel.Supporter;
import io.floe.consensus.raft.core.MemberId;
import io.floe.consensus.raft.core.Membership;
import io.floe.model.NodeId;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.NodeRecord;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// What a survey found out about one node.
///
/// @param levels null if the node did not answer
/// @param isRegistered whether the answer names the node's present registration. Any later process
///   of the node, such as one of an older release, registers anew
public record NodeSupport(NodeId node, @Nullable LevelRange levels, boolean isRegistered) {

  /// The nodes that read the metadata log or may return to it, in id order.
  static SortedSet<NodeId> readers(MetadataState metadata, Membership membership) {
    SortedSet<NodeId> nodes = new TreeSet<>();
    metadata.nodes().forEach(node -> nodes.add(node.id()));
    membership.members().forEach(member -> nodes.add(member.node()));
    return nodes;
  }

  /// Matches answers, which may be older, to the present nodes.
  static List<NodeSupport> of(
      Map<NodeId, QuorumMessage.SupportTold> answers,
      MetadataState metadata,
      Membership membership) {
    return readers(metadata, membership).stream()
        .map(node -> of(node, answers.get(node), metadata, membership))
        .toList();
  }

  private static NodeSupport of(
      NodeId node,
      QuorumMessage.@Nullable SupportTold answer,
      MetadataState metadata,
      Membership membership) {
    if (answer == null) {
      return new NodeSupport(node, null, false);
    }
    NodeRecord registered = metadata.node(node);
    return new NodeSupport(
        node,
        answer.levels(),
        registered != null
            && membership.isMember(new MemberId(node, registered.store()))
            && Supporter.of(registered).equals(answer.registration()));
  }

  /// Why this node keeps the cluster from a level, or empty.
  public String obstacle(int level) {
    if (levels == null) {
      return "node " + node + " does not answer: start it, or remove it from the cluster";
    }
    if (!levels.contains(level)) {
      return "node " + node + " supports only feature " + levels + ": upgrade it";
    }
    return isRegistered ? "" : "node " + node + " is still starting: try again when it serves";
  }
}
