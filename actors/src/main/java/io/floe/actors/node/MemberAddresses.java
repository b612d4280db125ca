package io.floe.actors.node;

import io.floe.consensus.metadata.quorum.KnownPeers;
import io.floe.model.NodeId;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.pekko.actor.Address;
import org.apache.pekko.cluster.Member;
import org.jspecify.annotations.Nullable;

/// The cluster addresses of the nodes, for the doctor's threads.
///
/// Thread-safety: one thread calls [#update]; any thread may read.
final class MemberAddresses {
  /// Outlives the membership, because the doctor probes the address of a node that has left.
  private final Map<NodeId, String> lastKnown = new ConcurrentHashMap<>();

  private volatile Map<NodeId, Address> callable = Map.of();

  /// @param stored where the previous start last found the other nodes
  MemberAddresses(KnownPeers stored) {
    stored.members().forEach(peer -> lastKnown.put(peer.node(), peer.address()));
  }

  void update(ClusterMembers members) {
    Map<NodeId, Address> next = new HashMap<>();
    Set<NodeId> seen = new HashSet<>();
    for (Member member : members.all()) {
      NodeId node = ClusterMembers.nodeOf(member);
      if (node == null) {
        continue;
      }
      lastKnown.put(node, ClusterWatcher.addressOf(member).toString());
      if (!seen.add(node)) {
        next.remove(node);
      } else if (members.isReachable(member) && member.hasRole(ClusterPortCalls.ROLE)) {
        next.put(node, member.address());
      }
    }
    callable = next;
  }

  @Nullable String lastKnown(NodeId node) {
    return lastKnown.get(node);
  }

  /// Null unless exactly one process has the node's id, is reachable and answers
  /// [ClusterPortCalls].
  @Nullable Address callable(NodeId node) {
    return callable.get(node);
  }
}
