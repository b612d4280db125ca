package io.floe.client;

import static io.floe.testsupport.Waits.eventually;
import static io.floe.testsupport.Waits.failureOf;
import static io.floe.testsupport.Waits.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.floe.api.Caller;
import io.floe.api.group.CommittedOffset;
import io.floe.api.group.GroupError;
import io.floe.api.group.GroupPartition;
import io.floe.api.group.OffsetCommit;
import io.floe.client.Consumer.DrainingControl;
import io.floe.client.ConsumerMessage.TransactionalMessage;
import io.floe.client.ConsumerMessage.TransactionalOffset;
import io.floe.client.ProducerMessage.Envelope;
import io.floe.client.TransactionalException.Reason;
import io.floe.model.transaction.ProducerIdentity;
import io.floe.testsupport.log.Fate;
import io.floe.testsupport.log.MemoryPartition;
import io.floe.testsupport.log.MemoryTransactions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.pekko.Done;
import org.apache.pekko.stream.Attributes;
import org.apache.pekko.stream.KillSwitches;
import org.apache.pekko.stream.RestartSettings;
import org.apache.pekko.stream.UniqueKillSwitch;
import org.apache.pekko.stream.javadsl.Keep;
import org.apache.pekko.stream.javadsl.RestartSource;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Transactional sources, flows and sinks on a log in memory.
class TransactionalTest extends StreamFixture {
  private static final String OUT = "out";
  private static final TransactionSettings OFTEN =
      new TransactionSettings(Duration.ofMillis(1), Duration.ofMinutes(1));

  /// Only a revocation or the end of the stream commits.
  private static final TransactionSettings NEVER =
      new TransactionSettings(Duration.ofMinutes(10), Duration.ofMinutes(15));

  private MemoryPartition in;
  private MemoryPartition out;

  @BeforeEach
  void createTopics() {
    log.create(TOPIC, 2);
    log.create(OUT, 1);
    log.groups.partitionsOf.put(TOPIC, 2);
    in = log.memory(TOPIC, 0);
    out = log.memory(OUT, 0);
  }

  private Source<TransactionalMessage<String, String>, Consumer.Control> source() {
    return Transactional.source(patient(), Subscriptions.topics(TOPIC));
  }

  /// No timeout may stand in for a prompt release or leave.
  private ConsumerSettings<String, String> patient() {
    ConsumerSettings<String, String> settings = consumer().withGroupId("g");
    Duration hour = Duration.ofHours(1);
    return settings.withGroup(settings.group().withStopTimeout(hour).withRebalanceTimeout(hour));
  }

  private static Envelope<String, String, TransactionalOffset> copy(
      TransactionalMessage<String, String> message) {
    return ProducerMessage.single(
        ProducerRecord.of(OUT, message.record().value()), message.partitionOffset());
  }

  private DrainingControl<Done> run(
      Source<Envelope<String, String, TransactionalOffset>, Consumer.Control> envelopes,
      String id,
      TransactionSettings settings) {
    return envelopes
        .toMat(Transactional.sink(producer(), id, settings), Consumer::createDrainingControl)
        .run(system);
  }

  private DrainingControl<Done> copier(String id, TransactionSettings settings) {
    return run(source().map(TransactionalTest::copy), id, settings);
  }

  private static void drain(DrainingControl<?> control) {
    get(control.drainAndShutdown(Runnable::run));
  }

  private long committed() {
    return log.groups.committed(TOPIC, 0);
  }

  private void assertAborted() {
    assertThat(out.lastStableOffset()).isEqualTo(out.highWatermark());
    assertThat(out.committedValues()).isEmpty();
    assertThat(committed()).isEqualTo(-1);
  }

  private static Reason reasonOf(DrainingControl<?> control) {
    return failureOf(control.streamCompletion(), TransactionalException.class).reason();
  }

  @Test
  void commitsFilteredAndMultiRecordMessagesWithTheirOffsets() {
    in.fill(4, 2);
    get(
        source()
            .take(4)
            .<Envelope<String, String, TransactionalOffset>>map(
                message -> {
                  ProducerRecord<String, String> record =
                      ProducerRecord.of(OUT, message.record().value());
                  return message.record().offset() % 2 == 0
                      ? ProducerMessage.multi(List.of(record, record), message.partitionOffset())
                      : ProducerMessage.passThrough(message.partitionOffset());
                })
            .runWith(Transactional.sink(producer(), "a"), system));
    assertThat(out.committedValues()).containsExactly("0", "0", "2", "2");
    assertThat(committed()).isEqualTo(4);
    assertThat(log.transactions.timeoutMillis).isEqualTo(60_000);
    eventually(() -> log.groups.memberCount() == 0);
  }

  @Test
  void copiesACompactedPartitionAndCommitsPastItsEmptiedTail() {
    in.fillCompacted(10, 2, 4);
    var control = copier("a", OFTEN);
    eventually(() -> committed() == 10);
    assertThat(out.committedValues()).containsExactly("2", "4");
    drain(control);
  }

  @Test
  void carriesTheOffsetAsContext() {
    in.fill(3, 1);
    var control =
        Transactional.sourceWithOffsetContext(patient(), Subscriptions.topics(TOPIC))
            .map(
                record ->
                    ProducerMessage.single(ProducerRecord.<String, String>of(OUT, record.value())))
            .asSource()
            .toMat(
                Transactional.sinkWithOffsetContext(producer(), "a", OFTEN),
                Consumer::createDrainingControl)
            .run(system);
    eventually(() -> committed() == 3);
    assertThat(out.committedValues()).isEqualTo(numbers(0, 3));
    drain(control);
  }

  @Test
  void emitsResultsBeforeTheCommitAndCompletesAfterIt() {
    in.fill(3, 1);
    List<Long> results = new CopyOnWriteArrayList<>();
    var control =
        source()
            .map(TransactionalTest::copy)
            .via(Transactional.flow(producer(), "a", NEVER))
            .toMat(
                Sink.foreach(result -> results.add(result.passThrough().offset())),
                Consumer::createDrainingControl)
            .run(system);
    eventually(() -> results.size() == 3);
    assertThat(results).containsExactly(0L, 1L, 2L);
    assertThat(out.committedValues()).isEmpty();
    drain(control);
    assertThat(out.committedValues()).isEqualTo(numbers(0, 3));
    assertThat(log.groups.memberCount()).isZero();
  }

  @Test
  void readsCommittedWhateverTheSettingsAndCommitsPastTheMarker() {
    in.fillTransactional(1, 2);
    in.endTransaction(1, false);
    in.fillTransactional(1, 1);
    in.endTransaction(1, true);
    get(
        Transactional.source(
                patient().withIsolationLevel(IsolationLevel.READ_UNCOMMITTED),
                Subscriptions.topics(TOPIC))
            .take(1)
            .map(TransactionalTest::copy)
            .runWith(Transactional.sink(producer(), "a", NEVER), system));
    assertThat(out.committedValues()).containsExactly("3");
    assertThat(committed()).isEqualTo(5);
  }

  @Test
  void commitsNothingBeforeEveryRecordIsAcknowledged() {
    in.fill(1, 1);
    AtomicInteger attempts = new AtomicInteger();
    out.fates = _ -> attempts.incrementAndGet() < 5 ? Fate.NOT_WRITER : Fate.WRITTEN;
    get(
        source()
            .take(1)
            .map(TransactionalTest::copy)
            .runWith(
                Transactional.sink(producer().withLinger(Duration.ofSeconds(100)), "a", OFTEN),
                system));
    assertThat(out.committedValues()).containsExactly("0");
  }

  @Test
  void abortsBeforeItReportsAFailureAndLeavesTheGroup() {
    in.fill(3, 1);
    var stream =
        source()
            .map(TransactionalTest::copy)
            .viaMat(KillSwitches.single(), Keep.right())
            .toMat(Transactional.sink(producer(), "a", NEVER), Keep.both())
            .run(system);
    eventually(() -> out.highWatermark() == 3);
    AtomicInteger attempts = new AtomicInteger();
    log.transactions.fates =
        () ->
            attempts.incrementAndGet() < 5
                ? MemoryTransactions.Fate.UNAVAILABLE
                : MemoryTransactions.Fate.DONE;
    stream.first().abort(new ArithmeticException());
    failureOf(stream.second(), ArithmeticException.class);
    assertAborted();
    eventually(() -> log.groups.memberCount() == 0);
  }

  @Test
  void leavesTheGroupWhenTheFirstMessageFails() {
    in.fill(1, 1);
    failureOf(
        source()
            .<Envelope<String, String, TransactionalOffset>>map(
                _ -> {
                  throw new ArithmeticException();
                })
            .runWith(Transactional.sink(producer(), "a"), system),
        ArithmeticException.class);
    eventually(() -> log.groups.memberCount() == 0);
  }

  @Test
  void abortsAndLeavesWhenTheDownstreamCancels() {
    in.fill(3, 1);
    get(
        source()
            .map(TransactionalTest::copy)
            .via(Transactional.flow(producer(), "a", NEVER))
            .runWith(Sink.head(), system));
    eventually(() -> log.groups.memberCount() == 0);
    assertAborted();
  }

  @Test
  void aRestartContinuesAtTheLastCommit() {
    in.fill(20, 1);
    Set<Long> failures = ConcurrentHashMap.newKeySet();
    Duration backoff = Duration.ofMillis(1);
    UniqueKillSwitch end =
        RestartSource.onFailuresWithBackoff(
                RestartSettings.create(backoff, backoff, 0)
                    .withLogSettings(RestartSettings.createLogSettings(Attributes.logLevelDebug())),
                () ->
                    source()
                        .map(TransactionalTest::copy)
                        .via(Transactional.flow(producer().withParallelism(2), "a", OFTEN))
                        .map(
                            result -> {
                              long offset = result.passThrough().offset();
                              if (offset % 7 == 3 && failures.add(offset)) {
                                throw new ArithmeticException();
                              }
                              return result;
                            }))
            .viaMat(KillSwitches.single(), Keep.right())
            .to(Sink.ignore())
            .run(system);
    eventually(() -> committed() == 20);
    assertThat(failures).contains(3L);
    assertThat(out.committedValues()).isEqualTo(numbers(0, 20));
    end.shutdown();
  }

  @Test
  void retriesThroughFailoversWithoutDuplicates() {
    in.fill(60, 5);
    Random random = new Random(27);
    List<Fate> fates =
        List.of(
            Fate.WRITTEN,
            Fate.WRITTEN,
            Fate.WRITTEN,
            Fate.CONCURRENT_TRANSACTIONS,
            Fate.UNKNOWN_AND_WRITTEN,
            Fate.UNKNOWN_AND_LOST);
    out.fates = _ -> fates.get(random.nextInt(fates.size()));
    AtomicInteger calls = new AtomicInteger();
    // Every init and end is refused, then done without an answer, and then repeated.
    log.transactions.fates =
        () ->
            List.of(
                    MemoryTransactions.Fate.UNAVAILABLE,
                    MemoryTransactions.Fate.DONE_BUT_UNANSWERED,
                    MemoryTransactions.Fate.DONE)
                .get(calls.getAndIncrement() % 3);
    log.groups.refuseCommits(GroupError.COORDINATOR_UNAVAILABLE, GroupError.STALE_EPOCH);
    get(
        source()
            .take(60)
            .map(TransactionalTest::copy)
            .runWith(Transactional.sink(producer().withParallelism(6), "a", OFTEN), system));
    assertThat(out.committedValues()).isEqualTo(numbers(0, 60));
    assertThat(log.transactions.commits).hasValueGreaterThan(1);
  }

  @Test
  void givesUpOnACoordinatorAfterTheDeliveryTimeout() {
    log.transactions.fates = () -> MemoryTransactions.Fate.UNAVAILABLE;
    CompletionStage<Done> end =
        source()
            .map(TransactionalTest::copy)
            .runWith(
                Transactional.sink(producer().withDeliveryTimeout(Duration.ofMillis(10)), "a"),
                system);
    assertThat(failureOf(end, TransactionalException.class).reason()).isEqualTo(Reason.UNAVAILABLE);
  }

  @Test
  void commitsWhatItEmittedBeforeItGivesUpAPartition() {
    in.fill(3, 1);
    log.memory(TOPIC, 1).fill(3, 1);
    CompletableFuture<Boolean> slow = new CompletableFuture<>();
    AtomicInteger emitted = new AtomicInteger();
    CompletableFuture<Set<TopicPartition>> revoked = new CompletableFuture<>();
    RebalanceHandler handler =
        new RebalanceHandler() {
          @Override
          public void onRevoke(Set<TopicPartition> partitions) {
            revoked.complete(partitions);
          }
        };
    var first =
        run(
            Transactional.source(
                    patient(), Subscriptions.topics(TOPIC).withRebalanceHandler(handler))
                .mapAsync(
                    10,
                    message -> {
                      emitted.incrementAndGet();
                      return slow.thenApply(_ -> copy(message));
                    }),
            "a",
            NEVER);
    eventually(() -> emitted.get() == 6);
    var second = copier("b", NEVER);
    int moved = get(revoked).iterator().next().partition();
    slow.complete(true);
    eventually(() -> log.groups.shares().equals(List.of(1, 1)));
    assertThat(log.groups.committed(TOPIC, moved)).isEqualTo(3);
    drain(second);
    drain(first);
    assertThat(out.committedValues()).containsExactlyInAnyOrder("0", "1", "2", "0", "1", "2");
  }

  @Test
  void aRevocationCommitsTheOpenTransaction() {
    in.fill(1, 1);
    log.memory(TOPIC, 1).fill(1, 1);
    var first = copier("a", NEVER);
    eventually(() -> out.highWatermark() == 2);
    var second = copier("b", NEVER);
    eventually(() -> log.groups.shares().equals(List.of(1, 1)));
    assertThat(out.committedValues()).containsExactly("0", "0");
    drain(second);
    drain(first);
  }

  @Test
  void recordsThatArriveAfterTheirPartitionWasReleasedAreAborted() {
    in.fill(1, 1);
    log.memory(TOPIC, 1).fill(1, 1);
    CompletableFuture<Boolean> slow = new CompletableFuture<>();
    AtomicInteger emitted = new AtomicInteger();
    ConsumerSettings<String, String> hasty =
        patient().withGroup(patient().group().withRebalanceTimeout(Duration.ofMillis(2)));
    var first =
        run(
            Transactional.source(hasty, Subscriptions.topics(TOPIC))
                .mapAsync(
                    10,
                    message -> {
                      emitted.incrementAndGet();
                      return slow.thenApply(_ -> copy(message));
                    }),
            "a",
            OFTEN);
    eventually(() -> emitted.get() == 2);
    var second = copier("b", OFTEN);
    eventually(() -> out.committedValues().size() == 1);
    slow.complete(true);
    assertThat(reasonOf(first)).isEqualTo(Reason.PARTITIONS_LOST);
    eventually(() -> committed() == 1 && log.groups.committed(TOPIC, 1) == 1);
    drain(second);
    assertThat(out.committedValues()).containsExactly("0", "0");
  }

  @Test
  void theGroupFencesAMemberThatHasNotNoticedItsRemoval() {
    in.fill(3, 1);
    log.groups.refuseCommits(GroupError.UNKNOWN_MEMBER);
    assertThat(reasonOf(copier("a", OFTEN))).isEqualTo(Reason.PARTITIONS_LOST);
    assertAborted();
  }

  @Test
  void recordsFromBeforeALossAreNotCommittedUnderTheNextAssignment() {
    in.fill(2, 2);
    GroupSession session =
        new GroupSession(client.client(), patient().group(), Subscriptions.topics(TOPIC), null);
    var decoder = new TransactionalDecoder<>(consumer(), session);
    List<GroupSession.Assigned> assignments = new CopyOnWriteArrayList<>();
    session.start(
        event -> {
          if (event instanceof GroupSession.Assigned assigned) {
            assignments.add(assigned);
          }
        });
    eventually(() -> assignments.size() == 1);
    decoder.assigned(assignments.getFirst().owned());
    log.groups.forgetMembers();
    eventually(() -> assignments.size() == 2);

    // The stage has not processed the loss yet.
    var message = decoder.open(new TopicPartition(TOPIC, 0), in.stored().getFirst(), 0).next();
    assertThat(Objects.requireNonNull(message).partitionOffset().emitted().partition().isOwned())
        .isFalse();
    session.shutdown();
  }

  @Test
  void aNewInstanceFencesTheOldOneWithItsId() {
    in.fill(3, 1);
    var old = copier("a", NEVER);
    eventually(() -> out.highWatermark() == 3);
    get(client.client().initTransactions("a", 60_000));
    in.fill(1, 1);
    assertThat(failureOf(old.streamCompletion(), TransactionalException.class))
        .hasMessageStartingWith("transactional id a: fenced")
        .returns(Reason.FENCED, TransactionalException::reason);
    assertAborted();
  }

  @Test
  void aFencedInstanceCannotCommit() {
    in.fill(3, 1);
    var old = copier("a", NEVER);
    eventually(() -> out.highWatermark() == 3);
    get(client.client().initTransactions("a", 60_000));
    get(old.stop());
    assertThat(reasonOf(old)).isEqualTo(Reason.FENCED);
    assertAborted();
  }

  @Test
  void aRestartAbortsThePendingOffsetsThatWouldHoldItBack() {
    in.fill(3, 1);
    get(client.client().refreshed());
    ProducerIdentity crashed = get(client.client().initTransactions("a", 60_000));
    get(
        log.groups.commitInTransaction(
            Caller.MEMBER,
            "a",
            crashed,
            OffsetCommit.plain("g", Map.of(new GroupPartition(TOPIC, 0), CommittedOffset.of(2)))));
    get(
        source()
            .take(3)
            .map(TransactionalTest::copy)
            .runWith(Transactional.sink(producer(), "a"), system));
    assertThat(out.committedValues()).isEqualTo(numbers(0, 3));
  }

  @Test
  void refusesTwoEnvelopesForOneMessage() {
    in.fill(1, 1);
    var stream =
        run(source().mapConcat(message -> List.of(copy(message), copy(message))), "a", NEVER);
    assertThat(failureOf(stream.streamCompletion(), IllegalStateException.class))
        .hasMessageContainingAll("orders-0 at offset 0", "ProducerMessage.multi");
    assertAborted();
  }

  @Test
  void refusesMessagesOfTwoSources() {
    log.create("other", 1);
    log.groups.partitionsOf.put("other", 1);
    log.memory("other", 0).fill(1, 1);
    in.fill(1, 1);
    var other = Transactional.source(patient(), Subscriptions.topics("other"));
    var stream = run(source().merge(other).map(TransactionalTest::copy), "a", NEVER);
    assertThat(failureOf(stream.streamCompletion(), IllegalStateException.class))
        .hasMessageContaining("one source");
    assertAborted();
  }

  @Test
  void refusesBadSettings() {
    assertThatThrownBy(() -> Transactional.flow(producer(), "x".repeat(70_000)))
        .hasMessage("the transactional id has 70000 bytes, the limit is 32767");
    assertThatThrownBy(() -> Transactional.flow(producer(), ""))
        .hasMessage("the transactional id is empty");
    assertThatThrownBy(() -> OFTEN.withCommitInterval(Duration.ofMinutes(1)))
        .hasMessageContaining("timeout is PT1M, must be longer than commit-interval");
    assertThatThrownBy(() -> OFTEN.withCommitInterval(Duration.ZERO))
        .hasMessageContaining("must be positive");
  }
}
