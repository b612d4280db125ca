package io.floe.consensus.raft.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.consensus.raft.core.TestGroup.TestMember;
import io.floe.model.NodeId;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Node 1 leads term 2. Time passes only where a test says so.
class RaftCrashSignalTest {
  private TestGroup group = led(3);

  private static TestGroup led(int voters) {
    TestGroup group = new TestGroup(voters);
    group.elect(1);
    group.ticks(2);
    return group;
  }

  private void signal(int at, int of) {
    group.get(at).step(new RaftEvent.CrashSignal(new NodeId(of)));
  }

  private void crashLeader(int... signalled) {
    group.get(1).isUp = false;
    for (int node : signalled) {
      signal(node, 1);
      group.settle();
    }
  }

  private void assertLeads(int node, long term) {
    assertThat(group.get(node).core.role()).isEqualTo(RaftRole.LEADER);
    assertThat(group.get(node).core.term()).isEqualTo(term);
  }

  @ParameterizedTest
  @CsvSource({"2, 3", "3, 2"})
  void theFirstVoterInTurnIsElectedAtOnceWhicheverHasTheSignalFirst(int first, int second) {
    crashLeader(first, second);
    assertLeads(2, 3);
  }

  @Test
  void theVoterWithTheLongerLogIsElectedAtOnce() {
    group.isLost = message -> message.header().to().equals(TestGroup.id(2));
    group.get(1).propose(1, "only on 1 and 3");
    group.settle();
    group.isLost = message -> false;
    crashLeader(2, 3);
    assertLeads(3, 3);
  }

  @Test
  void theSecondVoterInTurnIsElectedIfTheFirstIsDown() {
    group = led(5);
    group.get(2).isUp = false;
    crashLeader(3, 4, 5);
    group.ticks(2);
    assertLeads(3, 3);
  }

  @Test
  void aVoterThatGrantsAPreVoteLeavesItsTurnOut() {
    crashLeader(3);
    group.ticks(2);
    signal(2, 1);
    assertThat(group.get(2).core.role()).isEqualTo(RaftRole.FOLLOWER);
    group.settle();
    assertLeads(3, 3);
  }

  /// Both voters campaign before either's pre-vote arrives.
  @Test
  void preVotesThatCrossDoNotSplitTheVote() {
    group.get(1).isUp = false;
    signal(2, 1);
    signal(3, 1);
    group.get(3).tick();
    group.get(3).tick();
    assertThat(group.get(3).core.role()).isEqualTo(RaftRole.PRE_CANDIDATE);
    group.settle();
    assertLeads(2, 3);
  }

  @Test
  void aVoterThatHasYieldedIgnoresThePreVotesThatItGets() {
    group = led(5);
    group.get(1).isUp = false;
    signal(3, 1);
    group.get(3).tick();
    group.get(3).tick();
    signal(2, 1);
    group.take(RaftMessage.RequestVote.class, 3).forEach(group::deliver);
    group.deliver(new RaftMessage.Vote(group.header(4, 3, 3), true, true));
    group.deliver(new RaftMessage.Vote(group.header(5, 3, 3), true, true));
    assertThat(group.get(3).core.term()).isEqualTo(2);
  }

  /// Node 2 wins every tie, but reaches only node 3.
  @Test
  void aVoterThatCannotWinStopsRefusingTheOthers() {
    group = led(5);
    group.get(5).isUp = false;
    group.isLost =
        message ->
            message.header().from().node().value() * message.header().to().node().value() == 2 * 4;
    crashLeader(2, 3, 4);
    group.ticks(100);
    assertThat(group.get(3).core.role()).isEqualTo(RaftRole.LEADER);
  }

  @Test
  void aLastMessageOfTheCrashedLeaderDoesNotRenewItsLease() {
    crashLeader(3);
    group.deliver(new RaftMessage.Heartbeat(group.header(1, 3, 2), 0, 0));
    crashLeader(2);
    assertLeads(2, 3);
  }

  @ParameterizedTest
  @CsvSource({"2, 2", "3, 2", "3, 3", "5, 2", "5, 5"})
  void oneFalseSignalDeposesNoLeader(int voters, int signalled) {
    group = led(voters);
    signal(signalled, 1);
    group.settle();
    group.ticks(40);
    assertLeads(1, 2);
    assertThat(group.get(signalled).core.leader()).isEqualTo(TestGroup.id(1));
  }

  @Test
  void aLaterMessageOfTheLeaderEndsTheSuspicion() {
    group = led(5);
    signal(5, 1);
    group.ticks(5);
    signal(2, 1);
    signal(3, 1);
    group.ticks(40);
    assertLeads(1, 2);
  }

  @Test
  void anOldPreVoteIsNotAnsweredAfterASignal() {
    signal(2, 1);
    group.settle();
    group.ticks(5);
    signal(3, 1);
    assertThat(group.take(RaftMessage.Vote.class, 2)).isEmpty();
  }

  @Test
  void aSignalForAFollowerChangesNothing() {
    signal(1, 3);
    signal(2, 3);
    assertThat(group.network).isEmpty();
  }

  @Test
  void anObserverDoesNotCampaign() {
    TestMember observer = group.addEmpty(TestGroup.id(4));
    group.get(1).change(1, new MembershipChange.AddObserver(observer.id));
    group.ticks(4);
    assertThat(observer.core.leader()).isEqualTo(TestGroup.id(1));
    crashLeader(4);
    assertThat(observer.core.role()).isEqualTo(RaftRole.FOLLOWER);
  }

  @Test
  void aCandidateWithASlowDiskIsNotInterruptedByItsNextTurn() {
    group.get(2).isDiskSlow = true;
    crashLeader(2, 3);
    group.ticks(6);
    group.get(2).isDiskSlow = false;
    group.settle();
    assertLeads(2, 3);
  }
}
