package io.floe.actors.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.model.NodeId;
import org.apache.pekko.actor.Address;
import org.apache.pekko.cluster.ClusterEvent;
import org.apache.pekko.cluster.Member;
import org.apache.pekko.cluster.MemberStatus;
import org.apache.pekko.cluster.Reachability;
import org.apache.pekko.cluster.UniqueAddress;
import org.apache.pekko.util.Version;
import org.junit.jupiter.api.Test;
import scala.collection.immutable.Set;
import scala.collection.immutable.Set$;

class ClusterMembersTest {
  private final UniqueAddress self = address(1, 11);
  private final ClusterMembers members = new ClusterMembers(self);

  @Test
  void countsWhoeverCameAndCanBeReached() {
    members.on(new ClusterEvent.MemberUp(member(1, 11, MemberStatus.up())));
    members.on(new ClusterEvent.MemberJoined(member(2, 22, MemberStatus.joining())));
    assertThat(members.reachableNodes()).containsExactlyInAnyOrder(new NodeId(1), new NodeId(2));
    assertThat(members.all()).hasSize(2);
  }

  @Test
  void theStateOfAMemberReplacesTheOneBefore() {
    members.on(new ClusterEvent.MemberJoined(member(1, 11, MemberStatus.joining())));
    members.on(new ClusterEvent.MemberUp(member(1, 11, MemberStatus.up())));
    assertThat(members.all()).extracting(Member::status).containsExactly(MemberStatus.up());
  }

  @Test
  void thoseThatThisNodeDoesNotReachAreMembersAllTheSame() {
    Member second = member(2, 22, MemberStatus.up());
    Member third = member(3, 33, MemberStatus.up());
    members.on(new ClusterEvent.MemberUp(member(1, 11, MemberStatus.up())));
    members.on(new ClusterEvent.MemberUp(second));
    members.on(new ClusterEvent.MemberUp(third));
    Reachability lost = Reachability.empty().unreachable(self, second.uniqueAddress());
    members.on(new ClusterEvent.ReachabilityChanged(lost));
    assertThat(members.reachableNodes()).containsExactlyInAnyOrder(new NodeId(1), new NodeId(3));
    assertThat(members.isReachable(second)).isFalse();
    assertThat(members.all()).hasSize(3);
    members.on(new ClusterEvent.ReachabilityChanged(lost.reachable(self, second.uniqueAddress())));
    assertThat(members.reachableNodes()).hasSize(3);
  }

  /// One of their links is broken; this node has whole ones to both.
  @Test
  void thoseThatLostEachOtherAreReached() {
    Member second = member(2, 22, MemberStatus.up());
    Member third = member(3, 33, MemberStatus.up());
    members.on(new ClusterEvent.MemberUp(second));
    members.on(new ClusterEvent.MemberUp(third));
    members.on(
        new ClusterEvent.ReachabilityChanged(
            Reachability.empty()
                .unreachable(second.uniqueAddress(), third.uniqueAddress())
                .unreachable(third.uniqueAddress(), second.uniqueAddress())));
    assertThat(members.reachableNodes()).containsExactlyInAnyOrder(new NodeId(2), new NodeId(3));
  }

  @Test
  void anotherLifeAtTheSameAddressIsAnotherMember() {
    Member before = member(2, 22, MemberStatus.up());
    Member after = member(2, 23, MemberStatus.up());
    members.on(new ClusterEvent.MemberUp(before));
    members.on(
        new ClusterEvent.ReachabilityChanged(
            Reachability.empty().unreachable(self, before.uniqueAddress())));
    members.on(new ClusterEvent.MemberUp(after));
    assertThat(members.reachableNodes()).containsExactly(new NodeId(2));
    members.on(
        new ClusterEvent.MemberRemoved(member(2, 22, MemberStatus.removed()), MemberStatus.down()));
    assertThat(members.all()).containsExactly(after);
    assertThat(members.reachableNodes()).containsExactly(new NodeId(2));
  }

  @Test
  void aStoppingNodeDoesNotTakeTheOthersForDown() {
    members.on(new ClusterEvent.MemberUp(member(2, 22, MemberStatus.up())));
    members.on(ClusterEvent.ClusterShuttingDown$.MODULE$);
    members.on(
        new ClusterEvent.MemberRemoved(member(2, 22, MemberStatus.removed()), MemberStatus.up()));
    assertThat(members.reachableNodes()).containsExactly(new NodeId(2));
  }

  @Test
  void whoIsNoNodeDoesNotCount() {
    Set<String> none = Set$.MODULE$.<String>empty();
    members.on(
        new ClusterEvent.MemberUp(
            new Member(address(1, 1), 1, MemberStatus.up(), none, Version.Zero())));
    assertThat(members.all()).hasSize(1);
    assertThat(members.reachableNodes()).isEmpty();
  }

  private static Member member(int node, long uid, MemberStatus status) {
    Set<String> roles = Set$.MODULE$.<String>empty().$plus(NodeGuardian.ROLE + node);
    return new Member(address(node, uid), 1, status, roles, Version.Zero());
  }

  private static UniqueAddress address(int node, long uid) {
    return new UniqueAddress(new Address("pekko", "floe", "127.0.0.1", 1_000 + node), uid);
  }
}
