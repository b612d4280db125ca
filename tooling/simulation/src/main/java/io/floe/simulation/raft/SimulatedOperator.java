package io.floe.simulation.raft;

import io.floe.consensus.metadata.quorum.MembershipChanges.Kind;
import io.floe.consensus.raft.core.MemberId;
import io.floe.consensus.raft.core.Membership;
import io.floe.consensus.raft.core.RaftCore;
import io.floe.simulation.World;
import java.util.List;
import java.util.function.Predicate;

/// Promotes and removes members, transfers leadership and replaces disks, at bad times. It never
/// does what would cost the cluster its quorum for good, and it leaves wiped members to the leader.
final class SimulatedOperator {
  private static final int VOTERS_MIN = 2;

  private final World<RaftFault> world;
  private final List<SimulatedMember> members;

  SimulatedOperator(World<RaftFault> world, List<SimulatedMember> members) {
    this.world = world;
    this.members = members;
  }

  void act() {
    List<SimulatedMember> leaders = members.stream().filter(SimulatedMember::isLeader).toList();
    if (leaders.isEmpty()) {
      return;
    }
    SimulatedMember leader = any(leaders);
    Membership membership = leader.membership();
    switch (world.below(8)) {
      case 0 -> leader.handOver(this::transferred);
      case 1 ->
          any(members)
              .change(Kind.TRANSFER_LEADERSHIP, any(membership.voters()).node(), this::transferred);
      case 2, 3, 4 -> {
        MemberId target = any(membership.members());
        // Only the leader is asked: a forwarded request could arrive when it is no longer harmless.
        if (isAlive(target) && keepsQuorumWithout(membership, target)) {
          leader.change(Kind.REMOVE_NODE, target.node(), this::tell);
        }
      }
      default -> {
        if (!membership.observers().isEmpty()) {
          SimulatedMember asked = world.below(2) == 0 ? leader : any(members);
          asked.change(Kind.ADD_VOTER, any(membership.observers()).node(), this::tell);
        }
      }
    }
  }

  private <T> T any(List<T> choices) {
    return choices.get(world.below(choices.size()));
  }

  private void transferred(boolean isDone, String message) {
    tell(isDone, message);
    if (!isDone) {
      world.count(RaftFault.TRANSFER_FAILED);
    } else if (message.endsWith("leads")) {
      world.count(RaftFault.TRANSFERRED);
    }
  }

  private void tell(boolean isDone, String message) {
    world.tell(() -> "operator: " + (isDone ? "done: " : "failed: ") + message);
  }

  private boolean isAlive(MemberId member) {
    return members.stream().anyMatch(site -> site.id().equals(member));
  }

  private boolean keepsQuorumWithout(Membership membership, MemberId member) {
    List<MemberId> rest = membership.voters().stream().filter(v -> !v.equals(member)).toList();
    return rest.size() >= VOTERS_MIN
        && hasQuorum(new Membership(rest, membership.observers()), this::isAlive);
  }

  /// Replaces the disk of a member, when no change is pending and the quorum survives.
  void wipeOne() {
    if (members.stream()
        .map(SimulatedMember::core)
        .noneMatch(core -> core != null && core.commitIndex() > 1)) {
      return; // The founder may have the only copy of the first membership.
    }
    SimulatedMember victim = any(members);
    for (SimulatedMember member : members) {
      RaftCore core = member.core();
      if (!member.isUp() || core == null) {
        return;
      }
      // A removed member may not know it yet, so its outdated membership must survive too.
      if (!core.membership().members().isEmpty()
          && !(core.isMembershipCommitted() && survivesLossOf(core.membership(), victim.id()))) {
        return;
      }
    }
    victim.wipe();
  }

  private boolean survivesLossOf(Membership membership, MemberId lost) {
    return hasQuorum(membership, id -> isAlive(id) && !id.equals(lost));
  }

  /// Dead observers count as voters, because the leader may promote one before it notices.
  private static boolean hasQuorum(Membership membership, Predicate<MemberId> isAlive) {
    return membership.voters().stream().filter(isAlive).count()
        > membership.members().stream().filter(isAlive.negate()).count();
  }
}
