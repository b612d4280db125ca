package io.floe.simulation.raft;

import io.floe.consensus.raft.core.RaftCore;
import io.floe.simulation.World;
import java.util.List;
import java.util.Objects;

/// The crash signals of a [RaftSimulation]: true ones after a kill, false ones at any time, and the
/// checks of what they may cause in a quorum without other faults.
final class SimulatedSignals {
  private static final long SIGNAL_NANOS_MAX = 5 * World.MILLISECOND;

  /// Longer than two election timeouts.
  private static final long QUIET_NANOS = 650 * World.MILLISECOND;

  /// Without signals the voters hold their leases for 8 ticks or more after the leader's end.
  private static final long ELECTION_NANOS_MAX = 8 * SimulatedMember.TICK_NANOS;

  private final World<RaftFault> world;
  private final List<SimulatedMember> members;
  private final Runnable step;

  SimulatedSignals(World<RaftFault> world, List<SimulatedMember> members, Runnable step) {
    this.world = world;
    this.members = members;
    this.step = step;
  }

  /// Gives the other members a signal for this one. While there are faults, some miss it.
  void signalAll(SimulatedMember suspect) {
    for (SimulatedMember member : members) {
      if (member != suspect && !world.strikes(4)) {
        world.soon(SIGNAL_NANOS_MAX, () -> member.crashSignal(suspect.id().node()));
      }
    }
  }

  /// Gives one member, or nearly all, a signal for a member that may be alive.
  void signalFalsely(SimulatedMember suspect) {
    if (world.below(3) == 0) {
      signalAll(suspect);
    } else {
      members.get(world.below(members.size())).crashSignal(suspect.id().node());
    }
  }

  /// Lets delayed messages and requests run out.
  void awaitQuiet() {
    long endNanos = world.nowNanos() + QUIET_NANOS;
    while (world.nowNanos() < endNanos) {
      step.run();
    }
  }

  /// Requires a settled quorum.
  void checkOneFalseSignal() {
    SimulatedMember leader = leader();
    long term = core(leader).term();
    List<SimulatedMember> voters =
        members.stream()
            .filter(member -> member != leader && leader.membership().isVoter(member.id()))
            .toList();
    voters.get(world.below(voters.size())).crashSignal(leader.id().node());
    awaitQuiet();
    for (SimulatedMember member : members) {
      RaftInvariants.check(
          core(member).term() == term && leader.id().equals(core(member).leader()),
          "R19 one false signal deposes no leader",
          () -> leader + " led term " + term + ", now " + core(member));
    }
  }

  /// Kills and restarts the leader of a settled quorum. Counts whether it was replaced before a
  /// timeout could have done that; a split vote can prevent it.
  void crashLeader() {
    SimulatedMember leader = leader();
    leader.kill();
    signalAll(leader);
    long endNanos = world.nowNanos() + ELECTION_NANOS_MAX;
    while (world.nowNanos() < endNanos) {
      step.run();
    }
    if (members.stream().anyMatch(SimulatedMember::isLeader)) {
      world.count(RaftFault.ELECTED_BEFORE_THE_TIMEOUT);
    }
    leader.start();
  }

  private SimulatedMember leader() {
    return members.stream().filter(SimulatedMember::isLeader).findFirst().orElseThrow();
  }

  private static RaftCore core(SimulatedMember member) {
    return Objects.requireNonNull(member.core());
  }
}
