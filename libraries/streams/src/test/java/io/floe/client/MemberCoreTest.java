package io.floe.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.api.group.GroupError;
import io.floe.api.group.GroupHeartbeat;
import io.floe.api.group.GroupPartition;
import io.floe.api.group.Membership;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// The member's side of KIP-848, step by step.
final class MemberCoreTest {
  private static final GroupOptions OPTIONS =
      new GroupOptions(
          "g", null, null, Duration.ofSeconds(60), Duration.ofSeconds(30), Duration.ofSeconds(60));

  private final MemberCore core = new MemberCore(OPTIONS, "m", new TreeSet<>(Set.of("t")));

  private static SortedSet<GroupPartition> partitions(Integer... indexes) {
    return Arrays.stream(indexes)
        .map(index -> new GroupPartition("t", index))
        .collect(Collectors.toCollection(TreeSet::new));
  }

  private static Membership answer(int epoch, Integer @Nullable ... assignment) {
    return new Membership("m", epoch, 1_000, assignment == null ? null : partitions(assignment));
  }

  private static Membership asBefore(int epoch) {
    return new Membership("m", epoch, 1_000, null);
  }

  private static MemberCore.Send beat(int epoch, @Nullable SortedSet<GroupPartition> owned) {
    return new MemberCore.Send(GroupHeartbeat.beat("g", "m", epoch, owned));
  }

  private static MemberCore.Send join() {
    return new MemberCore.Send(GroupHeartbeat.join("g", "m", Set.of("t"), 60_000));
  }

  /// As a member that reads the partitions and has told the group so.
  private void joined(Integer... assignment) {
    assertThat(core.heartbeat()).containsExactly(join());
    assertThat(core.answered(answer(1, assignment)))
        .containsExactly(
            new MemberCore.Assign(partitions(assignment)), beat(1, partitions(assignment)));
    assertThat(core.answered(asBefore(1))).containsExactly(new MemberCore.HeartbeatAfter(1_000));
  }

  @Test
  void joinsBeginsWhatItIsGivenAndSaysSo() {
    joined(0, 1);
    assertThat(core.heartbeat()).containsExactly(beat(1, null));
    assertThat(core.heartbeat()).as("one beat at a time").isEmpty();
  }

  @Test
  void keepsAPartitionInItsBeatsUntilTheReaderHasLetGo() {
    joined(0, 1);
    var _ = core.heartbeat();
    assertThat(core.answered(answer(2, 1)))
        .containsExactly(
            new MemberCore.Revoke(partitions(0)), new MemberCore.HeartbeatAfter(1_000));
    assertThat(core.heartbeat()).containsExactly(beat(2, null));
    assertThat(core.answered(asBefore(2))).containsExactly(new MemberCore.HeartbeatAfter(1_000));
    assertThat(core.released(partitions(0))).containsExactly(beat(2, partitions(1)));
  }

  @Test
  void countsWhatIsBeingGivenUpAmongWhatItOwns() {
    joined(0, 1);
    var _ = core.heartbeat();
    assertThat(core.answered(answer(2, 1, 2)))
        .containsExactly(
            new MemberCore.Revoke(partitions(0)),
            new MemberCore.Assign(partitions(2)),
            beat(2, partitions(0, 1, 2)));
  }

  @Test
  void beginsAPartitionAnewThatComesBackWhileItIsGivenUp() {
    joined(0, 1);
    var _ = core.heartbeat();
    var _ = core.answered(answer(2, 1));
    var _ = core.heartbeat();
    assertThat(core.answered(answer(3, 0, 1)))
        .as("not while the reader still has it")
        .containsExactly(new MemberCore.HeartbeatAfter(1_000));
    assertThat(core.released(partitions(0)))
        .containsExactly(new MemberCore.Assign(partitions(0)), beat(3, partitions(0, 1)));
  }

  @Test
  void losesEverythingAndJoinsAnewWhenItIsFenced() {
    for (GroupError error :
        List.of(GroupError.FENCED_EPOCH, GroupError.UNKNOWN_MEMBER, GroupError.GROUP_NOT_FOUND)) {
      MemberCoreTest fresh = new MemberCoreTest();
      fresh.joined(0, 1);
      var _ = fresh.core.heartbeat();
      assertThat(fresh.core.refused(error, "out"))
          .containsExactly(new MemberCore.Lost(partitions(0, 1)), join());
      assertThat(fresh.core.epoch()).isZero();
      assertThat(fresh.core.answered(answer(7, 1)))
          .containsExactly(new MemberCore.Assign(partitions(1)), beat(7, partitions(1)));
    }
  }

  @Test
  void aCommitThatIsFencedDoesTheSame() {
    joined(0);
    assertThat(core.fenced()).containsExactly(new MemberCore.Lost(partitions(0)), join());
    assertThat(core.fenced()).as("it is outside already").isEmpty();
  }

  @Test
  void saysEverythingAgainAfterAnAnswerThatMayHaveHeldAnAssignment() {
    joined(0);
    var _ = core.heartbeat();
    assertThat(core.refused(GroupError.COORDINATOR_UNAVAILABLE, "away"))
        .containsExactly(new MemberCore.HeartbeatAfter(MemberCore.RETRY_MILLIS));
    assertThat(core.heartbeat())
        .containsExactly(
            new MemberCore.Send(
                new GroupHeartbeat(
                    "g",
                    "m",
                    1,
                    null,
                    null,
                    60_000,
                    new TreeSet<>(Set.of("t")),
                    null,
                    partitions(0))));
    assertThat(core.answered(answer(2, 0, 1)))
        .containsExactly(new MemberCore.Assign(partitions(1)), beat(2, partitions(0, 1)));
  }

  @Test
  void endsWhenTheGroupRefusesForGood() {
    for (GroupError error : List.of(GroupError.UNSUPPORTED_ASSIGNOR, GroupError.GROUP_NOT_FOUND)) {
      MemberCore joining = new MemberCoreTest().core;
      var _ = joining.heartbeat();
      assertThat(joining.refused(error, "no"))
          .containsExactly(new MemberCore.Fail(error, "no"), new MemberCore.Left());
      assertThat(joining.heartbeat()).isEmpty();
    }
  }

  @Test
  void leavesBehindTheBeatThatIsUnderWay() {
    joined(0);
    var _ = core.heartbeat();
    assertThat(core.leave()).isEmpty();
    assertThat(core.answered(asBefore(1)))
        .containsExactly(new MemberCore.Send(GroupHeartbeat.leave("g", "m")));
    assertThat(core.answered(asBefore(GroupHeartbeat.LEAVE)))
        .containsExactly(new MemberCore.Left());
    assertThat(core.hasLeft()).isTrue();
  }

  @Test
  void takesNothingNewWhileItLeaves() {
    var _ = core.heartbeat();
    var _ = core.leave();
    assertThat(core.answered(answer(1, 0)))
        .containsExactly(new MemberCore.Send(GroupHeartbeat.leave("g", "m")));
  }

  @Test
  void saysEverythingWhenItsTopicsChangeAndNothingWhenTheyDoNot() {
    joined(0);
    core.subscribe(new TreeSet<>(Set.of("t")));
    assertThat(core.heartbeat()).containsExactly(beat(1, null));
    assertThat(core.answered(asBefore(1))).containsExactly(new MemberCore.HeartbeatAfter(1_000));
    core.subscribe(new TreeSet<>(Set.of("t", "u")));
    assertThat(core.heartbeat())
        .containsExactly(
            new MemberCore.Send(
                new GroupHeartbeat(
                    "g",
                    "m",
                    1,
                    null,
                    null,
                    60_000,
                    new TreeSet<>(Set.of("t", "u")),
                    null,
                    partitions(0))));
  }

  @Test
  void aStaticMemberNamesItselfAndLeavesForAWhile() {
    MemberCore named = new MemberCore(OPTIONS.withInstanceId("i"), "m", new TreeSet<>(Set.of("t")));
    assertThat(named.heartbeat())
        .containsExactly(
            new MemberCore.Send(GroupHeartbeat.join("g", "m", Set.of("t"), 60_000).as("i")));
    var _ = named.answered(asBefore(1));
    assertThat(named.leave())
        .containsExactly(new MemberCore.Send(GroupHeartbeat.leaveForAWhile("g", "m", "i")));
  }

  @Test
  void aStaticMemberWaitsForItsSessionBeforeTheRestartButNotForEver() {
    MemberCore named = new MemberCore(OPTIONS.withInstanceId("i"), "m", new TreeSet<>(Set.of("t")));
    int waitedMillis = 0;
    List<MemberCore.Effect> effects;
    do {
      assertThat(named.heartbeat()).hasSize(1);
      effects = named.refused(GroupError.INSTANCE_ID_IN_USE, "in use");
      waitedMillis += MemberCore.RETRY_MILLIS;
    } while (effects.equals(List.of(new MemberCore.HeartbeatAfter(MemberCore.RETRY_MILLIS))));
    assertThat(waitedMillis).isBetween(45_000, 60_000);
    assertThat(effects)
        .containsExactly(
            new MemberCore.Fail(GroupError.INSTANCE_ID_IN_USE, "in use"), new MemberCore.Left());
  }
}
