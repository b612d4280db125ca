package io.floe.actors.node;

import io.floe.model.NodeId;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.apache.pekko.cluster.ClusterEvent;
import org.apache.pekko.cluster.Member;
import org.apache.pekko.cluster.UniqueAddress;
import org.jspecify.annotations.Nullable;
import scala.jdk.javaapi.CollectionConverters;

/// The members of the Pekko cluster, from its events alone. `Cluster.state()` will not do when an
/// event arrives: another subscriber fills it, which may hear of the event after this one, and if
/// nothing else happens, nobody looks again.
///
/// Thread-safety: none.
final class ClusterMembers {
  private final Map<UniqueAddress, Member> members = new HashMap<>();
  private final UniqueAddress self;

  /// By this node. Of whom two others say that they lost each other, both may be well.
  private Set<UniqueAddress> unreachable = Set.of();

  /// Pekko ends by reporting every member as removed, one at a time. If a stopping node believed
  /// that, it would seal the segments of writers that are well.
  private boolean isShutDown;

  ClusterMembers(UniqueAddress self) {
    this.self = self;
  }

  void on(ClusterEvent.ClusterDomainEvent event) {
    if (isShutDown) {
      return;
    }
    switch (event) {
      case ClusterEvent.ClusterShuttingDown$ _ -> isShutDown = true;
      case ClusterEvent.MemberRemoved removed -> members.remove(removed.member().uniqueAddress());
      case ClusterEvent.MemberEvent changed ->
          members.put(changed.member().uniqueAddress(), changed.member());
      case ClusterEvent.ReachabilityChanged changed ->
          unreachable =
              CollectionConverters.asJava(changed.reachability().allUnreachableFrom(self));
      default -> {}
    }
  }

  Collection<Member> all() {
    return members.values();
  }

  boolean isReachable(Member member) {
    return !unreachable.contains(member.uniqueAddress());
  }

  /// The nodes of the members that can be reached.
  Set<NodeId> reachableNodes() {
    Set<NodeId> nodes = new HashSet<>();
    for (Member member : members.values()) {
      NodeId id = nodeOf(member);
      if (id != null && isReachable(member)) {
        nodes.add(id);
      }
    }
    return nodes;
  }

  static @Nullable NodeId nodeOf(Member member) {
    for (String role : member.getRoles()) {
      if (role.startsWith(NodeGuardian.ROLE)) {
        return new NodeId(Integer.parseInt(role.substring(NodeGuardian.ROLE.length())));
      }
    }
    return null;
  }
}
