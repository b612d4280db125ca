package io.floe.consensus.metadata.quorum;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.consensus.metadata.quorum.PekkoJoin.Step;
import io.floe.consensus.raft.core.MemberId;
import io.floe.consensus.raft.core.Membership;
import io.floe.model.NodeId;
import io.floe.model.StoreIncarnation;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Nodes 1 to 3 vote, and node 4 observes.
class PekkoJoinTest {
  private static final long SECOND = 1_000_000_000L;
  private static final Membership MEMBERS =
      new Membership(List.of(member(1), member(2), member(3)), List.of(member(4)));

  @ParameterizedTest
  @CsvSource({
    "1, 1, 234, true, 0",
    "1, 1, 234, false, 0",
    "1, 1, 23, true, 6",
    "1, 1, 24, true, 12",
    "2, 1, 134, true, 22",
    "2, 1, 3, true, 22",
    "3, 1, 2, true, 32",
    "4, 1, 23, true, 42",
    // The first seed goes first whatever its id, and is not needed if it is no member.
    "3, 3, 124, true, 0",
    "1, 3, 234, true, 22",
    "1, 9, 234, true, 0",
    // A node that is cut off, or is not a member, never founds.
    "1, 1, 23, false, -1",
    "2, 1, 3, false, -1",
    "5, 5, 1234, true, -1",
  })
  void mayFoundAfterSoManySeconds(
      int self, int firstSeed, String answering, boolean hasLeader, int expected) {
    PekkoJoin join = join(self, firstSeed);
    int second = 0;
    for (; second < 100; second++) {
      for (int node : answering.chars().map(digit -> digit - '0').toArray()) {
        join.answered(answer(node, node == firstSeed), true, second * SECOND);
      }
      if (join.next(MEMBERS, hasLeader, second * SECOND) instanceof Step.Ask ask
          && ask.mayFound()) {
        break;
      }
    }
    assertThat(second == 100 ? -1 : second).isEqualTo(expected);
  }

  @Test
  void givesASlowAttemptMoreTimeBeforeItRepeatsTheRequest() {
    PekkoJoin join = join(2, 1);
    List<Integer> asked = new ArrayList<>();
    for (int second = 0; second < 32; second++) {
      join.answered(answer(1, true), true, second * SECOND);
      if (join.next(MEMBERS, false, second * SECOND) instanceof Step.Ask) {
        asked.add(second);
      }
    }
    assertThat(asked).containsExactly(0, 1, 2, 3, 4, 6, 8, 11, 15, 20, 25, 30);
  }

  @ParameterizedTest
  @CsvSource({"2, 2, true", "2, 3, false", "4, 4, false"})
  void theFirstSeedMayFoundAtOnceIfTheOtherSeedsAndAQuorumHaveAnswered(
      int otherSeed, int answering, boolean mayFound) {
    List<String> seeds = List.of("node:1", "node:" + otherSeed);
    var join = new PekkoJoin(new Bootstrap.Setup(member(1), "node:1", seeds, false, 3), 0);
    join.answered(answer(answering, false), true, 0);
    assertThat(join.next(MEMBERS, false, 0))
        .isEqualTo(new Step.Ask(List.of("node:" + answering), mayFound));
  }

  @Test
  void asksOnlyNodesThatHaveJustAnsweredForItsOwnCluster() {
    PekkoJoin join = join(2, 1);
    join.answered(answer(1, true), true, 0);
    join.answered(answer(3, false), true, 0);
    join.answered(answer(1, true), false, 0);
    assertThat(join.next(MEMBERS, true, 0)).isEqualTo(new Step.Ask(List.of("node:3"), false));
    assertThat(join.next(MEMBERS, true, SECOND - 1)).isEqualTo(new Step.Wait());
    assertThat(join.next(MEMBERS, true, SECOND)).isInstanceOf(Step.Ask.class);
    assertThat(join.next(MEMBERS, true, 100 * SECOND)).isEqualTo(new Step.Wait());
  }

  @Test
  void withdrawsThePermissionToFoundWhenNobodyAnswersAnyMore() {
    PekkoJoin join = join(1, 1);
    Membership two = Membership.ofVoters(List.of(member(1), member(2)));
    join.answered(answer(2, false), true, 0);
    assertThat(join.next(two, false, 0)).isEqualTo(new Step.Ask(List.of("node:2"), true));
    assertThat(join.next(two, false, 3 * SECOND)).isEqualTo(new Step.Ask(List.of("node:2"), false));
    assertThat(join.next(two, false, 9 * SECOND)).isEqualTo(new Step.Wait());
  }

  @Test
  void theOnlyMemberFoundsAtOnceAndTheOnlyVoterListensForItsObserversFirst() {
    assertThat(join(1, 1).next(Membership.ofVoters(List.of(member(1))), false, 0))
        .isEqualTo(new Step.Found());
    PekkoJoin join = join(1, 1);
    Membership observed = new Membership(List.of(member(1)), List.of(member(2)));
    assertThat(join.next(observed, true, 0)).isEqualTo(new Step.Wait());
    assertThat(join.next(observed, true, PekkoJoin.OBSERVERS_NANOS)).isEqualTo(new Step.Found());
  }

  private static PekkoJoin join(int self, int firstSeed) {
    return new PekkoJoin(
        new Bootstrap.Setup(member(self), "node:" + self, List.of("node:" + firstSeed), false, 3),
        0);
  }

  private static Bootstrap.Answer answer(int node, boolean wouldFound) {
    return new Bootstrap.Answer(
        "node:" + node, member(node), "any", wouldFound, "", false, LevelRange.THIS_RELEASE, 0);
  }

  private static MemberId member(int node) {
    return new MemberId(new NodeId(node), new StoreIncarnation(node));
  }
}
