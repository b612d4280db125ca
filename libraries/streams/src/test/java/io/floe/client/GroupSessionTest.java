package io.floe.client;

import static io.floe.testsupport.Waits.eventually;
import static io.floe.testsupport.Waits.get;
import static org.assertj.core.api.Assertions.assertThat;

import io.floe.api.Caller;
import io.floe.api.group.CommittedOffset;
import io.floe.api.group.GroupHeartbeat;
import io.floe.testsupport.log.CoordinatingLog;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ForkJoinPool;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// What a stage hears from its session when the group changes its mind while the session asks.
final class GroupSessionTest {
  private static final String TOPIC = "orders";

  /// A member that is first in the order by which [MemoryGroups] deals partitions out.
  private static final String OTHER = "!";

  private static final GroupOptions OPTIONS =
      new GroupOptions(
          "g", null, null, Duration.ofSeconds(60), Duration.ofSeconds(30), Duration.ofSeconds(60));

  private final CoordinatingLog log = new CoordinatingLog();
  private final List<GroupSession.Event> heard = new CopyOnWriteArrayList<>();
  private final GroupSession session =
      new GroupSession(new InNodeLog(log), OPTIONS, Subscriptions.topics(TOPIC), null);

  @BeforeEach
  void twoPartitions() {
    log.create(TOPIC, 2);
    log.groups.partitionsOf.put(TOPIC, 2);
  }

  @AfterEach
  void leave() {
    session.shutdown();
    get(session.ended());
    log.close();
  }

  private void otherJoins() {
    get(
        log.groups.heartbeat(
            Caller.ANONYMOUS, GroupHeartbeat.join("g", OTHER, List.of(TOPIC), 60_000)));
  }

  private static TopicPartition partition(int index) {
    return new TopicPartition(TOPIC, index);
  }

  /// The partitions that the stage was told to read, as often as it was told.
  private List<Integer> assigned() {
    return heard.stream()
        .filter(GroupSession.Assigned.class::isInstance)
        .map(event -> ((GroupSession.Assigned) event).partitions())
        .flatMap(Collection::stream)
        .map(each -> each.name().partition())
        .toList();
  }

  @Test
  void beatsWhileTheApplicationBlocksTheCommonPool() {
    session.start(heard::add);
    eventually(() -> assigned().size() == 2);
    CountDownLatch unblock = new CountDownLatch(1);
    ForkJoinPool common = ForkJoinPool.commonPool();
    for (int i = 0; i < common.getParallelism(); i++) {
      common.execute(
          () -> {
            try {
              unblock.await();
            } catch (InterruptedException e) {
              throw new AssertionError(e);
            }
          });
    }
    try {
      otherJoins();
      eventually(() -> heard.contains(new GroupSession.Revoked(Set.of(partition(0)), false)));
    } finally {
      unblock.countDown();
    }
  }

  @Test
  void doesNotBeginAPartitionThatWasRevokedWhileItsOffsetWasLookedUp() {
    log.groups.holdLookups();
    session.start(heard::add);
    eventually(() -> log.groups.lookupsHeld() == 1);
    otherJoins();
    eventually(() -> heard.contains(new GroupSession.Revoked(Set.of(partition(0)), false)));
    log.groups.releaseLookups();
    eventually(() -> !assigned().isEmpty());
    assertThat(assigned()).containsExactly(1);
  }

  @Test
  void beginsAPartitionOnceThatWasLostAndGivenAgainWhileItsOffsetWasLookedUp() {
    log.groups.holdLookups();
    session.start(heard::add);
    eventually(() -> log.groups.lookupsHeld() == 1);
    log.groups.forgetMembers();
    eventually(() -> log.groups.lookupsHeld() == 2);
    log.groups.releaseLookups();
    eventually(() -> !assigned().isEmpty());
    assertThat(assigned()).containsExactly(0, 1);
  }

  /// Else whoever commits takes for done what was left out.
  @Test
  void tellsOfALossBeforeACommitEndsThatItMadeVain() {
    CompletableFuture<OwnedPartition> read = new CompletableFuture<>();
    CompletableFuture<Boolean> hasEndedFirst = new CompletableFuture<>();
    session.start(
        event -> {
          if (event instanceof GroupSession.Revoked taken && taken.isLost()) {
            var offsets = Map.of(get(read), CommittedOffset.of(1));
            Thread committer = Thread.ofPlatform().start(() -> session.commit(offsets).join());
            eventually(() -> committer.getState() == Thread.State.BLOCKED || !committer.isAlive());
            hasEndedFirst.complete(!committer.isAlive());
          }
          heard.add(event);
        });
    eventually(() -> assigned().size() == 2);
    read.complete(session.partition(partition(0)));
    log.groups.forgetMembers();
    assertThat(get(hasEndedFirst)).isFalse();
  }

  @Test
  void keepsAPartitionThatIsGivenAgainWhileItsLastCommitsAreWaitedFor() {
    session.start(heard::add);
    eventually(() -> assigned().size() == 2);
    log.groups.holdCommits();
    var commit = session.commit(Map.of(session.partition(partition(0)), CommittedOffset.of(0)));
    otherJoins();
    eventually(() -> heard.contains(new GroupSession.Revoked(Set.of(partition(0)), false)));
    session.released(Set.of(partition(0)));
    log.groups.forgetMembers();
    eventually(() -> assigned().size() == 4);
    log.groups.releaseCommits();
    get(commit);
    assertThat(session.partition(partition(0)).isOwned()).isTrue();
  }
}
