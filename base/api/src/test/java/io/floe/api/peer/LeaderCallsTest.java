package io.floe.api.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.entry;

import com.sun.management.ThreadMXBean;
import io.floe.api.jobs.Jobs;
import io.floe.api.peer.LeaderOutcome.Answered;
import io.floe.api.peer.LeaderOutcome.NotDone;
import io.floe.api.peer.LeaderOutcome.Unknown;
import io.floe.model.Backoff;
import io.floe.model.NodeId;
import io.floe.model.PartitionId;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Node 1 is this node. Partitions 0 and 2 begin on it, and 1 and 3 on node 2.
class LeaderCallsTest {
  private static final Duration PAUSE = Duration.ofNanos(1_000);
  private static final LeaderRetry IDEMPOTENT = LeaderRetry.idempotent(PAUSE);
  private static final LeaderRetry AT_MOST_ONCE = new LeaderRetry(Backoff.constant(PAUSE), false);
  private final RuntimeException undone = new PeerRpcException("not connected", true);
  private final RuntimeException lost = new PeerRpcException("session lost", false);

  private final OneTopic view = new OneTopic(1, 2, 1, 2);
  private final LeaderCalls calls = LeaderCalls.toLeaders(view);
  private final long deadlineNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(20);
  private final List<String> sent = new CopyOnWriteArrayList<>();

  /// The three methods that repeat a request.
  enum Way {
    ASK,
    AWAIT,
    AWAIT_ONE
  }

  private LeaderOutcome<String> repeat(
      Way way, LeaderRequest<String> request, LeaderRetry retry, long deadline) {
    PartitionId id = id(1);
    return Objects.requireNonNull(
        switch (way) {
          case ASK ->
              join(calls.ask(List.of(id), request, retry, deadline, new Jobs(Thread::new))).get(id);
          case AWAIT -> calls.await(List.of(id), request, retry, deadline).get(id);
          case AWAIT_ONE ->
              calls.awaitOne(id.topic(), id.index(), new Blocking(request), id, retry, deadline);
        });
  }

  private record Blocking(LeaderRequest<String> request)
      implements LeaderRequest.Blocking<PartitionId, String> {
    @Override
    public LeaderOutcome<String> send(NodeId leader, PartitionId id, long deadlineNanos) {
      return join(
          request
              .send(leader, List.of(id))
              .handle(
                  (response, failure) ->
                      failure == null
                          ? Objects.requireNonNull(response.get(id))
                          : request.failed(failure)));
    }

    @Override
    public void pause(long nanos) throws InterruptedException {
      TimeUnit.NANOSECONDS.sleep(nanos);
    }
  }

  private static PartitionId id(int index) {
    return new PartitionId(OneTopic.ID, index);
  }

  private static List<PartitionId> ids(int... indexes) {
    return IntStream.of(indexes).mapToObj(LeaderCallsTest::id).toList();
  }

  private static <T> T join(CompletionStage<T> stage) {
    return stage.toCompletableFuture().join();
  }

  private static CompletionStage<Map<PartitionId, LeaderOutcome<String>>> answer(
      NodeId leader, List<PartitionId> partitions) {
    Map<PartitionId, LeaderOutcome<String>> response = new HashMap<>();
    partitions.forEach(id -> response.put(id, from(leader.value())));
    return CompletableFuture.completedStage(response);
  }

  private static LeaderOutcome<String> from(int node) {
    return new Answered<>("from " + node);
  }

  private static LeaderRequest<String> failing(Throwable failure) {
    return (_, _) -> CompletableFuture.failedStage(failure);
  }

  /// Each request takes the next step, and the last step repeats.
  @SafeVarargs
  private LeaderRequest<String> script(LeaderRequest<String>... steps) {
    List<LeaderRequest<String>> all = new ArrayList<>();
    for (LeaderRequest<String> step : steps) {
      all.add(step);
    }
    return (leader, partitions) -> {
      LeaderRequest<String> step = all.get(Math.min(sent.size(), all.size() - 1));
      sent.add(leader.value() + ":" + partitions.stream().map(PartitionId::index).toList());
      return step.send(leader, partitions);
    };
  }

  @Test
  void sendsOneRequestToEachLeaderAndKeepsTheOrderOfThePartitions() {
    assertThat(join(calls.ask(ids(3, 2, 1, 0), script(LeaderCallsTest::answer))))
        .containsExactly(
            entry(id(3), from(2)),
            entry(id(2), from(1)),
            entry(id(1), from(2)),
            entry(id(0), from(1)));
    assertThat(sent).containsExactly("1:[2, 0]", "2:[3, 1]");
  }

  @Test
  void splitsARequestAtItsLimit() {
    view.lead(1, 1, 1, 2);

    assertThat(join(calls.ask(ids(0, 1, 2, 3), limitedTo(2))).values())
        .containsExactly(from(1), from(1), from(1), from(2));
    assertThat(sent).containsExactly("1:[0, 1]", "1:[2]", "2:[3]");
    assertThatIllegalArgumentException().isThrownBy(() -> calls.ask(ids(0), limitedTo(0)));
  }

  private LeaderRequest<String> limitedTo(int max) {
    return new LeaderRequest<>() {
      @Override
      public CompletionStage<Map<PartitionId, LeaderOutcome<String>>> send(
          NodeId leader, List<PartitionId> partitions) {
        return script(LeaderCallsTest::answer).send(leader, partitions);
      }

      @Override
      public int partitionsMax(NodeId leader) {
        return max;
      }
    };
  }

  @Test
  void aPartitionWithoutALiveLeaderIsNotDone() {
    view.down(2);

    assertThat(join(calls.ask(ids(0, 1, 9), script(LeaderCallsTest::answer))).values())
        .containsExactly(
            from(1), new NotDone<>("it has no leader"), new NotDone<>("it has no leader"));
    assertThat(sent).containsExactly("1:[0]");
  }

  @Test
  void aCallToWritersReachesANodeThatAppearsToBeDown() {
    view.down(2);

    assertThat(join(LeaderCalls.toWriters(view::metadata).ask(ids(1), LeaderCallsTest::answer)))
        .containsExactly(entry(id(1), from(2)));
  }

  @Test
  void aFailureOfThisNodeOrOfAnotherAffectsOnlyItsPartitions() {
    LeaderRequest<String> local = failing(new IllegalStateException("disk"));
    assertThat(join(calls.ask(ids(0, 1), script(local, LeaderCallsTest::answer))).values())
        .containsExactly(new Unknown<>("disk"), from(2));

    sent.clear();
    // A codec's stage wraps the failure of the call.
    LeaderRequest<String> remote =
        (leader, partitions) -> failing(undone).send(leader, partitions).thenApply(same -> same);
    assertThat(join(calls.ask(ids(0, 1), script(LeaderCallsTest::answer, remote))).values())
        .containsExactly(from(1), new NotDone<>("not connected"));
  }

  @Test
  void aTimeoutLeavesTheOutcomeUnknown() {
    LeaderRequest<String> silent =
        (_, _) ->
            new CompletableFuture<Map<PartitionId, LeaderOutcome<String>>>()
                .orTimeout(1, TimeUnit.MILLISECONDS);

    assertThat(join(calls.ask(ids(1), silent)).values())
        .containsExactly(new Unknown<>("java.util.concurrent.TimeoutException"));
  }

  @Test
  void anOmittedPartitionIsNotDoneAndAnExtraOneIsIgnored() {
    assertThat(join(calls.ask(ids(1, 3), (leader, _) -> answer(leader, ids(0, 3)))))
        .containsExactly(
            entry(id(1), new NotDone<>("node 2 is not its leader now")), entry(id(3), from(2)));
  }

  @Test
  void sendReportsEachPartitionWithoutWaitingForTheOthers() {
    CompletableFuture<Map<PartitionId, LeaderOutcome<String>>> slow = new CompletableFuture<>();
    Map<PartitionId, LeaderOutcome<String>> reported = new HashMap<>();

    CompletableFuture<Void> done =
        calls
            .send(ids(0, 1, 9), script((_, _) -> slow, LeaderCallsTest::answer), reported::put)
            .toCompletableFuture();

    assertThat(reported)
        .containsOnly(entry(id(1), from(2)), entry(id(9), new NotDone<>("it has no leader")));
    assertThat(done).isNotDone();
    slow.completeExceptionally(lost);
    assertThat(reported).containsEntry(id(0), new Unknown<>("session lost"));
    assertThat(done).isCompleted();
  }

  @ParameterizedTest
  @EnumSource
  void followsALeaderThatMoves(Way way) {
    LeaderRequest<String> moving =
        (leader, partitions) -> {
          view.lead(1, 1, 1, 2);
          return failing(undone).send(leader, partitions);
        };

    assertThat(repeat(way, script(moving, LeaderCallsTest::answer), AT_MOST_ONCE, deadlineNanos))
        .isEqualTo(from(1));
    assertThat(sent).containsExactly("2:[1]", "1:[1]");
  }

  @ParameterizedTest
  @EnumSource
  void waitsForALeader(Way way) {
    view.downForChecks(2, 3);

    assertThat(repeat(way, script(LeaderCallsTest::answer), AT_MOST_ONCE, deadlineNanos))
        .isEqualTo(from(2));
    assertThat(sent).hasSize(1);
  }

  @ParameterizedTest
  @EnumSource
  void doesNotRepeatAnUnknownOutcomeUnlessTheRuleAllowsIt(Way way) {
    LeaderRequest<String> request = script(failing(lost), LeaderCallsTest::answer);

    assertThat(repeat(way, request, AT_MOST_ONCE, deadlineNanos))
        .isEqualTo(new Unknown<>("session lost"));
    assertThat(sent).hasSize(1);
  }

  @ParameterizedTest
  @EnumSource
  void anAnswerTellsOfAnEarlierUnknownOutcome(Way way) {
    LeaderRequest<String> request = script(failing(lost), failing(undone), LeaderCallsTest::answer);

    assertThat(repeat(way, request, IDEMPOTENT, deadlineNanos))
        .isEqualTo(new Answered<>("from 2", true));
  }

  @ParameterizedTest
  @EnumSource
  void endsWhenTheTopicIsDeletedAndAnUnknownOutcomeStaysUnknown(Way way) {
    LeaderRequest<String> deleting =
        (leader, partitions) -> {
          view.delete();
          return failing(undone).send(leader, partitions);
        };

    assertThat(repeat(way, script(failing(lost), deleting), IDEMPOTENT, deadlineNanos))
        .isEqualTo(new Unknown<>("not connected"));
    assertThat(deadlineNanos - System.nanoTime()).isGreaterThan(TimeUnit.SECONDS.toNanos(1));
  }

  @ParameterizedTest
  @EnumSource
  void makesOneAttemptIfThePauseWouldReachTheDeadline(Way way) {
    LeaderRequest<String> request = script(failing(undone), LeaderCallsTest::answer);

    assertThat(repeat(way, request, LeaderRetry.idempotent(Duration.ofSeconds(21)), deadlineNanos))
        .isEqualTo(new NotDone<>("not connected"));
    assertThat(sent).hasSize(1);
  }

  @ParameterizedTest
  @EnumSource(names = {"AWAIT", "AWAIT_ONE"})
  void anInterruptEndsTheCallAndStaysSet(Way way) {
    LeaderRequest<String> request = script(failing(undone), LeaderCallsTest::answer);
    Thread.currentThread().interrupt();

    LeaderOutcome<String> outcome = repeat(way, request, IDEMPOTENT, deadlineNanos);

    assertThat(Thread.interrupted()).isTrue();
    assertThat(outcome).isEqualTo(new NotDone<>("not connected"));
  }

  @Test
  void repeatsOnlyThePartitionsThatWereNotDone() {
    LeaderRequest<String> request =
        script(failing(lost), (leader, _) -> answer(leader, ids(3)), LeaderCallsTest::answer);

    assertThat(calls.await(ids(0, 1, 3), request, AT_MOST_ONCE, deadlineNanos).values())
        .containsExactly(new Unknown<>("session lost"), from(2), from(2));
    assertThat(sent).containsExactly("1:[0]", "2:[1, 3]", "2:[1]");
  }

  @Test
  void aRequestCanEndTheWholeCall() {
    LeaderRequest<String> strict =
        new LeaderRequest<>() {
          @Override
          public CompletionStage<Map<PartitionId, LeaderOutcome<String>>> send(
              NodeId leader, List<PartitionId> partitions) {
            return CompletableFuture.failedStage(lost);
          }

          @Override
          public LeaderOutcome<String> failed(Throwable cause) {
            throw new IllegalStateException(cause);
          }
        };

    assertThatThrownBy(() -> repeat(Way.ASK, strict, IDEMPOTENT, deadlineNanos)).hasRootCause(lost);
    assertThatThrownBy(() -> repeat(Way.AWAIT, strict, IDEMPOTENT, deadlineNanos))
        .hasRootCause(lost);
  }

  @Test
  void pausesDoubleUpToTheirLimit() {
    Backoff backoff = new Backoff(Duration.ofNanos(5), Duration.ofNanos(30));

    assertThat(IntStream.of(1, 2, 3, 4, 100).mapToObj(backoff::pauseNanos))
        .containsExactly(5L, 10L, 20L, 30L, 30L);
    assertThatIllegalArgumentException().isThrownBy(() -> LeaderRetry.idempotent(Duration.ZERO));
    assertThatIllegalArgumentException()
        .isThrownBy(() -> new Backoff(PAUSE.multipliedBy(2), PAUSE));
  }

  @Test
  void awaitOneAllocatesNothingForAnAnsweredRequest() {
    LeaderRequest.Blocking<LeaderOutcome<String>, String> echo =
        new LeaderRequest.Blocking<>() {
          @Override
          public LeaderOutcome<String> send(
              NodeId leader, LeaderOutcome<String> request, long deadline) {
            return request;
          }

          @Override
          public void pause(long nanos) {
            throw new AssertionError("paused");
          }
        };
    LeaderCalls writers = LeaderCalls.toWriters(view::metadata);
    LeaderOutcome<String> answer = from(1);
    ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    int count = 5_000;
    long bytes = 0;
    // The first round loads classes.
    for (int round = 0; round < 2; round++) {
      long before = threads.getCurrentThreadAllocatedBytes();
      for (int i = 0; i < count; i++) {
        var _ = writers.awaitOne(OneTopic.ID, 0, echo, answer, IDEMPOTENT, deadlineNanos);
      }
      bytes = threads.getCurrentThreadAllocatedBytes() - before;
    }

    assertThat(bytes).isLessThan(count);
  }

  @Test
  void forwardRunsHereOrOnTheLeaderAndPassesItsFailureOn() {
    assertThat(join(forward(0))).isEqualTo("here");
    assertThatThrownBy(() -> join(forward(1))).hasCause(lost);
    assertThat(sent).containsExactly("2");

    view.down(2);
    assertThatThrownBy(() -> forward(1))
        .isInstanceOf(IllegalStateException.class)
        .hasMessage("no leader");
  }

  private CompletionStage<String> forward(int index) {
    return LeaderCalls.forward(
        view,
        id(index),
        () -> new IllegalStateException("no leader"),
        () -> CompletableFuture.completedStage("here"),
        leader -> {
          sent.add(String.valueOf(leader.value()));
          return CompletableFuture.failedStage(lost);
        });
  }
}
