package io.floe.client;

import static io.floe.testsupport.Waits.eventually;
import static io.floe.testsupport.Waits.failureOf;
import static io.floe.testsupport.Waits.get;
import static io.floe.testsupport.Waits.pause;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.floe.api.Caller;
import io.floe.api.group.CommittedOffset;
import io.floe.api.group.GroupError;
import io.floe.api.group.GroupException;
import io.floe.api.group.GroupHeartbeat;
import io.floe.api.group.GroupPartition;
import io.floe.api.group.OffsetCommit;
import io.floe.api.group.OffsetQuery;
import io.floe.client.ConsumerMessage.CommittableMessage;
import io.floe.client.ConsumerMessage.CommittableOffsetBatch;
import io.floe.testsupport.log.MemoryPartition;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.apache.pekko.Done;
import org.apache.pekko.japi.Pair;
import org.apache.pekko.stream.OverflowStrategy;
import org.apache.pekko.stream.javadsl.Keep;
import org.apache.pekko.stream.javadsl.Sink;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Sources that belong to a group: what they read, what they commit, what a rebalance does.
class GroupSourceTest extends StreamFixture {
  private static final CommitterSettings COMMITTER =
      new CommitterSettings(7, Duration.ofMillis(10), 4);
  private static final Subscription.Topics ALL = Subscriptions.topics(TOPIC);

  private ConsumerSettings<String, String> grouped() {
    return consumer().withGroupId("g");
  }

  /// Does not wait for commits that never come.
  private ConsumerSettings<String, String> impatient() {
    return grouped().withGroup(grouped().group().withStopTimeout(Duration.ofMillis(20)));
  }

  private void topic(int partitions, int records) {
    log.create(TOPIC, partitions);
    log.groups.partitionsOf.put(TOPIC, partitions);
    for (int i = 0; i < partitions; i++) {
      log.memory(TOPIC, i).fill(records, 5);
    }
  }

  /// Reads and commits until the control is shut down; remembers what it saw.
  private Consumer.DrainingControl<Done> commitAll(
      ConsumerSettings<String, String> settings,
      Subscription subscription,
      ConcurrentLinkedQueue<ConsumerRecord<String, String>> seen) {
    return Consumer.committableSource(settings, subscription)
        .map(
            message -> {
              seen.add(message.record());
              return message.committableOffset();
            })
        .toMat(Committer.sink(COMMITTER), Consumer::<Done>createDrainingControl)
        .run(system);
  }

  @BeforeEach
  void noSlowRetries() {
    assertThat(log.groups.memberCount()).isZero();
  }

  @Test
  void readsFromTheBeginningCommitsAndGoesOnFromThere() {
    topic(1, 20);
    ConcurrentLinkedQueue<ConsumerRecord<String, String>> seen = new ConcurrentLinkedQueue<>();
    Consumer.DrainingControl<Done> first = commitAll(grouped(), ALL, seen);
    eventually(() -> log.groups.committed(TOPIC, 0) == 20);
    get(first.drainAndShutdown(Runnable::run));
    assertThat(log.groups.memberCount()).isZero();
    log.memory(TOPIC, 0).fill(10, 5);
    Consumer.DrainingControl<Done> second = commitAll(grouped(), ALL, seen);
    eventually(() -> log.groups.committed(TOPIC, 0) == 30);
    get(second.drainAndShutdown(Runnable::run));
    assertThat(values(List.copyOf(seen))).isEqualTo(numbers(0, 30));
  }

  @Test
  void beginsWhereTheLogWasCutWhenWhatWasCommittedIsLost() {
    topic(1, 20);
    ConcurrentLinkedQueue<ConsumerRecord<String, String>> seen = new ConcurrentLinkedQueue<>();
    Consumer.DrainingControl<Done> first = commitAll(grouped(), ALL, seen);
    eventually(() -> log.groups.committed(TOPIC, 0) == 20);
    get(first.drainAndShutdown(Runnable::run));
    seen.clear();
    log.memory(TOPIC, 0).replaceFrom(10, 30);
    Consumer.DrainingControl<Done> second = commitAll(grouped(), ALL, seen);
    eventually(() -> log.groups.committed(TOPIC, 0) == 40);
    get(second.drainAndShutdown(Runnable::run));
    assertThat(values(List.copyOf(seen))).isEqualTo(numbers(10, 40));
  }

  @Test
  void commitsGoOneAtATimeAndNeverBack() {
    topic(1, 100);
    log.groups.holdCommits();
    ConcurrentLinkedQueue<ConsumerRecord<String, String>> seen = new ConcurrentLinkedQueue<>();
    Consumer.DrainingControl<Done> run = commitAll(grouped(), ALL, seen);
    eventually(() -> log.groups.committing == 1 && seen.size() > 20);
    pause(50);
    assertThat(log.groups.committingMax).isEqualTo(1);
    log.groups.releaseCommits();
    eventually(() -> log.groups.committed(TOPIC, 0) == 100);
    get(run.drainAndShutdown(Runnable::run));
    assertThat(log.groups.committingMax).isEqualTo(1);
    long last = -1;
    for (var commit : log.groups.commits) {
      long offset = commit.values().iterator().next().offset();
      assertThat(offset).isGreaterThanOrEqualTo(last);
      last = offset;
    }
  }

  @Test
  void ridesOutACoordinatorThatIsAway() {
    topic(1, 20);
    log.groups.refuseBeats(GroupError.COORDINATOR_UNAVAILABLE, GroupError.COORDINATOR_UNAVAILABLE);
    log.groups.refuseLookups(GroupError.COORDINATOR_UNAVAILABLE, GroupError.UNKNOWN_PARTITION);
    log.groups.refuseCommits(
        GroupError.COORDINATOR_UNAVAILABLE,
        GroupError.STALE_EPOCH,
        GroupError.REBALANCE_IN_PROGRESS);
    ConcurrentLinkedQueue<ConsumerRecord<String, String>> seen = new ConcurrentLinkedQueue<>();
    Consumer.DrainingControl<Done> run = commitAll(grouped(), ALL, seen);
    eventually(() -> log.groups.committed(TOPIC, 0) == 20);
    get(run.drainAndShutdown(Runnable::run));
    assertThat(values(List.copyOf(seen))).isEqualTo(numbers(0, 20));
  }

  @Test
  void failsWhenTheGroupRefusesForGood() {
    topic(1, 1);
    log.groups.refuseBeats(GroupError.UNSUPPORTED_ASSIGNOR);
    GroupException failure =
        failureOf(
            Consumer.committableSource(grouped(), ALL).runWith(Sink.seq(), system),
            GroupException.class);
    assertThat(failure.error()).isEqualTo(GroupError.UNSUPPORTED_ASSIGNOR);
  }

  @Test
  void aCommitThatIsRefusedForGoodFailsTheStream() {
    topic(1, 10);
    log.groups.refuseCommits(GroupError.METADATA_TOO_LARGE);
    ConcurrentLinkedQueue<ConsumerRecord<String, String>> seen = new ConcurrentLinkedQueue<>();
    Consumer.DrainingControl<Done> run = commitAll(impatient(), ALL, seen);
    assertThat(failureOf(run.streamCompletion(), GroupException.class).error())
        .isEqualTo(GroupError.METADATA_TOO_LARGE);
    get(run.shutdown());
  }

  @Test
  void failsAndLeavesWhenTheCommittedOffsetsAreRefusedForGood() {
    topic(1, 20);
    log.groups.refuseLookups(GroupError.INVALID_REQUEST);
    ConcurrentLinkedQueue<ConsumerRecord<String, String>> seen = new ConcurrentLinkedQueue<>();
    Consumer.DrainingControl<Done> run = commitAll(grouped(), ALL, seen);
    assertThat(failureOf(run.streamCompletion(), GroupException.class).error())
        .isEqualTo(GroupError.INVALID_REQUEST);
    assertThat(seen).isEmpty();
    eventually(() -> log.groups.memberCount() == 0);
  }

  @Test
  void twoMembersShareThePartitionsAndTheHandlerHearsIt() {
    topic(4, 10);
    ConcurrentLinkedQueue<String> heard = new ConcurrentLinkedQueue<>();
    RebalanceHandler handler =
        new RebalanceHandler() {
          @Override
          public void onAssign(Set<TopicPartition> partitions) {
            heard.add("+" + partitions.size());
          }

          @Override
          public void onRevoke(Set<TopicPartition> partitions) {
            heard.add("-" + partitions.size());
          }

          @Override
          public void onStop(Set<TopicPartition> partitions) {
            heard.add("." + partitions.size());
          }
        };
    ConcurrentLinkedQueue<ConsumerRecord<String, String>> seen = new ConcurrentLinkedQueue<>();
    ConcurrentLinkedQueue<ConsumerRecord<String, String>> other = new ConcurrentLinkedQueue<>();
    Consumer.DrainingControl<Done> first =
        commitAll(grouped(), ALL.withRebalanceHandler(handler), seen);
    eventually(() -> seen.size() == 40);
    // Else the second member would read some of it again.
    eventually(() -> IntStream.range(0, 4).allMatch(i -> log.groups.committed(TOPIC, i) == 10));
    Consumer.DrainingControl<Done> second = commitAll(grouped(), ALL, other);
    eventually(() -> heard.contains("-2"));
    pause(100);
    for (int i = 0; i < 4; i++) {
      log.memory(TOPIC, i).fill(10, 5);
    }
    eventually(() -> seen.size() == 60 && other.size() == 20);
    get(second.drainAndShutdown(Runnable::run));
    eventually(() -> heard.stream().filter("+2"::equals).count() == 1);
    for (int i = 0; i < 4; i++) {
      log.memory(TOPIC, i).fill(10, 5);
    }
    eventually(() -> seen.size() == 100);
    get(first.drainAndShutdown(Runnable::run));
    assertThat(heard).containsExactly("+4", "-2", "+2", ".4");
    assertThat(log.groups.memberCount()).isZero();
  }

  @Test
  void whatWasEmittedBeforeARevocationIsNotCommittedAfterIt() {
    topic(2, 10);
    List<CommittableMessage<String, String>> held = new ArrayList<>();
    AtomicInteger count = new AtomicInteger();
    Consumer.Control run =
        Consumer.committableSource(impatient(), ALL)
            .to(
                Sink.foreach(
                    message -> {
                      synchronized (held) {
                        held.add(message);
                      }
                      count.incrementAndGet();
                    }))
            .run(system);
    eventually(() -> count.get() == 20);
    ConcurrentLinkedQueue<ConsumerRecord<String, String>> other = new ConcurrentLinkedQueue<>();
    Consumer.DrainingControl<Done> second = commitAll(grouped(), ALL, other);
    eventually(
        () ->
            other.size() == 10
                && Math.max(log.groups.committed(TOPIC, 0), log.groups.committed(TOPIC, 1)) == 10);
    int moved = log.groups.committed(TOPIC, 0) == 10 ? 0 : 1;
    synchronized (held) {
      get(
          CommittableOffsetBatch.of(
                  held.stream()
                      .map(CommittableMessage::committableOffset)
                      .filter(offset -> offset.partitionOffset().offset() < 3)
                      .toList())
              .commit());
    }
    assertThat(log.groups.committed(TOPIC, 1 - moved)).isEqualTo(3);
    assertThat(log.groups.committed(TOPIC, moved)).as("of its new owner").isEqualTo(10);
    get(run.shutdown());
    get(second.drainAndShutdown(Runnable::run));
  }

  @Test
  void aMemberThatIsForgottenJoinsAnewAndGoesOnFromTheCommittedOffsets() {
    topic(2, 10);
    ConcurrentLinkedQueue<ConsumerRecord<String, String>> seen = new ConcurrentLinkedQueue<>();
    Consumer.DrainingControl<Done> run = commitAll(grouped(), ALL, seen);
    eventually(() -> log.groups.committed(TOPIC, 0) == 10 && log.groups.committed(TOPIC, 1) == 10);
    log.groups.forgetMembers();
    eventually(() -> log.groups.memberCount() == 1);
    for (int i = 0; i < 2; i++) {
      log.memory(TOPIC, i).fill(10, 5);
    }
    eventually(() -> log.groups.committed(TOPIC, 0) == 20 && log.groups.committed(TOPIC, 1) == 20);
    get(run.drainAndShutdown(Runnable::run));
    assertThat(seen).hasSize(40);
  }

  @Test
  void staysInTheGroupForCommitsThatComeAfterTheEnd() {
    topic(1, 10);
    List<CommittableMessage<String, String>> taken =
        get(Consumer.committableSource(grouped(), ALL).take(10).runWith(Sink.seq(), system));
    assertThat(log.groups.memberCount()).isEqualTo(1);
    get(taken.getLast().committableOffset().commit());
    assertThat(log.groups.committed(TOPIC, 0)).isEqualTo(10);
    eventually(() -> log.groups.memberCount() == 0);
  }

  @Test
  void leavesAtOnceWhenTheStreamFails() {
    topic(1, 10);
    Consumer.DrainingControl<Done> run =
        Consumer.committableSource(
                grouped().withGroup(grouped().group().withStopTimeout(Duration.ofMinutes(5))), ALL)
            .<ConsumerMessage.CommittableOffset>map(
                message -> {
                  throw new IllegalStateException("by the test");
                })
            .toMat(Committer.sink(COMMITTER), Consumer::<Done>createDrainingControl)
            .run(system);
    assertThat(failureOf(run.streamCompletion(), IllegalStateException.class))
        .hasMessage("by the test");
    eventually(() -> log.groups.memberCount() == 0);
  }

  @Test
  void aShutdownLeavesTimeForTheCommitsOfWhatWasEmitted() {
    topic(1, 10);
    AtomicInteger emitted = new AtomicInteger();
    CompletableFuture<Done> processed = new CompletableFuture<>();
    Consumer.DrainingControl<Done> run =
        Consumer.committableSource(grouped(), ALL)
            .mapAsync(
                10,
                message -> {
                  emitted.incrementAndGet();
                  return processed.thenApply(done -> message.committableOffset());
                })
            .toMat(Committer.sink(COMMITTER), Consumer::<Done>createDrainingControl)
            .run(system);
    eventually(() -> emitted.get() == 10);
    CompletionStage<Done> shutdown = run.shutdown();
    pause(50);
    processed.complete(Done.getInstance());
    get(run.streamCompletion());
    get(shutdown);
    assertThat(log.groups.committed(TOPIC, 0)).isEqualTo(10);
    assertThat(log.groups.memberCount()).isZero();
  }

  @Test
  void offersASourceForEachPartitionAndEndsItOnRevocation() {
    topic(2, 10);
    ConcurrentLinkedQueue<TopicPartition> ended = new ConcurrentLinkedQueue<>();
    ConcurrentLinkedQueue<ConsumerRecord<String, String>> seen = new ConcurrentLinkedQueue<>();
    Consumer.DrainingControl<Done> first =
        Consumer.committablePartitionedSource(grouped(), ALL)
            .flatMapMerge(
                10,
                pair ->
                    pair.second()
                        .watchTermination(
                            (nothing, end) -> end.thenRun(() -> ended.add(pair.first()))))
            .map(
                message -> {
                  seen.add(message.record());
                  return message.committableOffset();
                })
            .toMat(Committer.sink(COMMITTER), Consumer::<Done>createDrainingControl)
            .run(system);
    eventually(() -> log.groups.committed(TOPIC, 0) == 10 && log.groups.committed(TOPIC, 1) == 10);
    ConcurrentLinkedQueue<ConsumerRecord<String, String>> other = new ConcurrentLinkedQueue<>();
    Consumer.DrainingControl<Done> second = commitAll(grouped(), ALL, other);
    eventually(() -> ended.size() == 1);
    pause(100);
    for (int i = 0; i < 2; i++) {
      log.memory(TOPIC, i).fill(10, 5);
    }
    eventually(() -> seen.size() == 30 && other.size() == 10);
    get(second.drainAndShutdown(Runnable::run));
    get(first.drainAndShutdown(Runnable::run));
  }

  @Test
  void staysInTheGroupUntilThePartitionsSourcesHaveEnded() {
    topic(1, 10);
    CompletableFuture<Done> goOn = new CompletableFuture<>();
    Consumer.DrainingControl<Done> run =
        Consumer.committablePartitionedSource(grouped(), ALL)
            .flatMapMerge(
                10,
                pair ->
                    pair.second()
                        .map(
                            message -> {
                              // Keeps the source from hearing that it has to end.
                              get(message.committableOffset().commit());
                              return get(goOn);
                            })
                        .async())
            .toMat(Sink.ignore(), Consumer::<Done>createDrainingControl)
            .run(system);
    eventually(() -> log.groups.committed(TOPIC, 0) == 1);
    CompletionStage<Done> drained = run.drainAndShutdown(Runnable::run);
    pause(100);
    assertThat(log.groups.memberCount()).isEqualTo(1);
    goOn.complete(Done.getInstance());
    get(drained);
    assertThat(log.groups.memberCount()).isZero();
  }

  /// Nothing was committed meanwhile: what is given again looks as it did before.
  @Test
  void readsAPartitionAgainThatComesBackToAPartitionedSource() {
    topic(2, 0);
    AtomicInteger offered = new AtomicInteger();
    ConcurrentLinkedQueue<ConsumerRecord<String, String>> seen = new ConcurrentLinkedQueue<>();
    Consumer.DrainingControl<Done> run =
        Consumer.committablePartitionedSource(grouped(), ALL)
            .flatMapMerge(
                10,
                pair -> {
                  offered.incrementAndGet();
                  return pair.second();
                })
            .map(
                message -> {
                  seen.add(message.record());
                  return message.committableOffset();
                })
            .toMat(Committer.sink(COMMITTER), Consumer::<Done>createDrainingControl)
            .run(system);
    eventually(() -> offered.get() == 2);
    log.groups.forgetMembers();
    eventually(() -> offered.get() == 4);
    for (int i = 0; i < 2; i++) {
      log.memory(TOPIC, i).fill(10, 5);
    }
    eventually(() -> seen.size() == 20);
    get(run.drainAndShutdown(Runnable::run));
  }

  @Test
  void copiesATopicAndCommitsOnlyWhatIsAcknowledged() {
    topic(1, 20);
    log.create("copies", 1);
    MemoryPartition copies = log.memory("copies", 0);
    copies.holdAnswers();
    Consumer.DrainingControl<Done> run =
        Consumer.committableSource(grouped(), ALL)
            .map(
                message ->
                    ProducerMessage.single(
                        ProducerRecord.<String, String>of("copies", message.record().value()),
                        message.committableOffset()))
            .toMat(
                Producer.committableSink(producer(), COMMITTER),
                Consumer::<Done>createDrainingControl)
            .run(system);
    eventually(() -> !copies.values().isEmpty());
    pause(100);
    assertThat(log.groups.committed(TOPIC, 0)).as("while nothing is acknowledged").isEqualTo(-1);
    copies.releaseAnswers();
    eventually(() -> log.groups.committed(TOPIC, 0) == 20);
    get(run.drainAndShutdown(Runnable::run));
    assertThat(copies.values()).isEqualTo(numbers(0, 20));
  }

  @Test
  void atMostOnceCommitsBeforeItEmits() {
    topic(1, 10);
    AtomicInteger count = new AtomicInteger();
    CompletionStage<Done> done =
        Consumer.atMostOnceSource(grouped(), ALL)
            .map(
                record -> {
                  assertThat(log.groups.committed(TOPIC, 0)).isGreaterThan(record.offset());
                  return count.incrementAndGet();
                })
            .take(10)
            .toMat(Sink.ignore(), Keep.right())
            .run(system);
    get(done);
    assertThat(count).hasValue(10);
    eventually(() -> log.groups.memberCount() == 0);
  }

  /// The group has taken the commit: the next owner begins behind the record.
  @Test
  void atMostOnceKeepsARecordWhosePartitionGoesWhileItIsCommitted() {
    topic(2, 0);
    log.memory(TOPIC, 0).fill(10, 5);
    CompletableFuture<Set<TopicPartition>> revoked = new CompletableFuture<>();
    RebalanceHandler handler =
        new RebalanceHandler() {
          @Override
          public void onRevoke(Set<TopicPartition> partitions) {
            revoked.complete(partitions);
          }
        };
    log.groups.holdCommits();
    ConcurrentLinkedQueue<ConsumerRecord<String, String>> seen = new ConcurrentLinkedQueue<>();
    Consumer.DrainingControl<Done> run =
        Consumer.atMostOnceSource(grouped(), ALL.withRebalanceHandler(handler))
            .toMat(Sink.foreach(seen::add), Consumer::<Done>createDrainingControl)
            .run(system);
    eventually(() -> log.groups.committing == 1);
    // First in the order of their names, so that it gets the first partition.
    get(
        log.groups.heartbeat(
            Caller.ANONYMOUS, GroupHeartbeat.join("g", "!", List.of(TOPIC), 60_000)));
    assertThat(get(revoked)).containsExactly(new TopicPartition(TOPIC, 0));
    log.groups.releaseCommits();
    eventually(() -> !seen.isEmpty());
    assertThat(values(List.copyOf(seen))).isEqualTo(numbers(0, 1));
    assertThat(log.groups.committed(TOPIC, 0)).isEqualTo(1);
    get(run.drainAndShutdown(Runnable::run));
  }

  @Test
  void drainsForLongerThanAnEndedSourceMayStay() {
    topic(1, 20);
    Consumer.DrainingControl<Done> run =
        Consumer.committableSource(impatient(), ALL)
            .buffer(100, OverflowStrategy.backpressure())
            .map(
                message -> {
                  pause(10);
                  return message.committableOffset();
                })
            .toMat(Committer.sink(COMMITTER), Consumer::<Done>createDrainingControl)
            .run(system);
    eventually(() -> log.groups.committed(TOPIC, 0) > 0);
    get(run.drainAndShutdown(Runnable::run));
    assertThat(log.groups.committed(TOPIC, 0)).isEqualTo(20);
  }

  @Test
  void leavesThoughTheHandlerThrowsAtTheEnd() {
    topic(1, 5);
    RebalanceHandler handler =
        new RebalanceHandler() {
          @Override
          public void onStop(Set<TopicPartition> partitions) {
            throw new IllegalStateException("by the test");
          }
        };
    ConcurrentLinkedQueue<ConsumerRecord<String, String>> seen = new ConcurrentLinkedQueue<>();
    Consumer.DrainingControl<Done> run =
        commitAll(grouped(), ALL.withRebalanceHandler(handler), seen);
    eventually(() -> log.groups.committed(TOPIC, 0) == 5);
    get(run.drainAndShutdown(Runnable::run));
    assertThat(log.groups.memberCount()).isZero();
  }

  @Test
  void aCommitterThatIsBehindAnotherDoesNotSetTheGroupBack() {
    topic(1, 10);
    List<CommittableMessage<String, String>> taken =
        get(Consumer.committableSource(grouped(), ALL).take(10).runWith(Sink.seq(), system));
    get(taken.get(7).committableOffset().commit());
    get(taken.get(3).committableOffset().commit());
    assertThat(log.groups.committed(TOPIC, 0)).isEqualTo(8);
    get(taken.getLast().committableOffset().commit());
    eventually(() -> log.groups.memberCount() == 0);
  }

  /// After a loss of power a log that is synced later can end before what was committed.
  @Test
  void commitsGoBackWithALogThatEndsBeforeThem() {
    topic(1, 10);
    get(
        log.groups.commit(
            Caller.ANONYMOUS,
            new OffsetCommit(
                "g",
                null,
                new TreeMap<>(Map.of(new GroupPartition(TOPIC, 0), CommittedOffset.of(20))))));
    ConcurrentLinkedQueue<ConsumerRecord<String, String>> seen = new ConcurrentLinkedQueue<>();
    Consumer.DrainingControl<Done> run =
        commitAll(grouped().withOutOfRange(OutOfRangePolicy.EARLIEST), ALL, seen);
    eventually(() -> log.groups.committed(TOPIC, 0) == 10);
    get(run.drainAndShutdown(Runnable::run));
    assertThat(values(List.copyOf(seen))).isEqualTo(numbers(0, 10));
  }

  @Test
  void carriesTheOffsetAsContextAndCommitsWithoutMembershipToo() {
    topic(1, 10);
    var run =
        Consumer.sourceWithOffsetContext(
                grouped(),
                Subscriptions.assignment(
                    new TopicPartition(TOPIC, 0), StartAt.committed("g", StartAt.offset(4))))
            .map(ConsumerRecord::offset)
            .asSource()
            .toMat(
                Committer.sinkWithOffsetContext(COMMITTER), Consumer::<Done>createDrainingControl)
            .run(system);
    eventually(() -> log.groups.committed(TOPIC, 0) == 10);
    get(run.drainAndShutdown(Runnable::run));
    assertThat(log.groups.memberCount()).isZero();
    log.memory(TOPIC, 0).fill(5, 5);
    assertThat(
            read(
                    consumer(),
                    Subscriptions.assignment(
                        new TopicPartition(TOPIC, 0), StartAt.committed("g", StartAt.earliest())),
                    5)
                .getFirst()
                .offset())
        .isEqualTo(10);
  }

  @Test
  void copiesATopicWithTheOffsetAsContext() {
    topic(1, 20);
    log.create("copies", 1);
    MemoryPartition copies = log.memory("copies", 0);
    copies.holdAnswers();
    Consumer.DrainingControl<Done> run =
        Consumer.sourceWithOffsetContext(grouped(), ALL)
            .map(
                record ->
                    ProducerMessage.single(
                        ProducerRecord.<String, String>of("copies", record.value())))
            .asSource()
            .toMat(
                Producer.committableSinkWithOffsetContext(producer(), COMMITTER),
                Consumer::<Done>createDrainingControl)
            .run(system);
    eventually(() -> !copies.values().isEmpty());
    pause(100);
    assertThat(log.groups.committed(TOPIC, 0)).as("while nothing is acknowledged").isEqualTo(-1);
    copies.releaseAnswers();
    eventually(() -> log.groups.committed(TOPIC, 0) == 20);
    get(run.drainAndShutdown(Runnable::run));
    assertThat(copies.values()).isEqualTo(numbers(0, 20));
  }

  @Test
  void aFlowThatCommitsTheContextGivesWhatItCommitted() {
    topic(1, 20);
    ConcurrentLinkedQueue<CommittableOffsetBatch> commits = new ConcurrentLinkedQueue<>();
    Consumer.DrainingControl<Done> run =
        Consumer.sourceWithOffsetContext(grouped(), ALL, record -> "at " + record.offset())
            .via(Committer.flowWithOffsetContext(COMMITTER))
            .asSource()
            .map(Pair::second)
            .toMat(Sink.foreach(commits::add), Consumer::<Done>createDrainingControl)
            .run(system);
    eventually(() -> commits.stream().mapToInt(CommittableOffsetBatch::batchSize).sum() == 20);
    get(run.drainAndShutdown(Runnable::run));
    assertThat(log.groups.committed(TOPIC, 0)).isEqualTo(20);
    assertThat(log.groups.commits.getLast().values())
        .extracting(CommittedOffset::metadata)
        .containsExactly("at 19");
  }

  @Test
  void startsWhereTheSubscriptionSaysWithoutACommittedOffset() {
    topic(2, 10);
    List<CommittableMessage<String, String>> seen =
        get(
            Consumer.committableSource(
                    grouped(),
                    ALL.startingAt(StartAt.timestamp(java.time.Instant.ofEpochMilli(1_000_008))))
                .take(4)
                .runWith(Sink.seq(), system));
    assertThat(new TreeSet<>(seen.stream().map(message -> message.record().offset()).toList()))
        .containsExactly(8L, 9L);
    get(
        CommittableOffsetBatch.of(seen.stream().map(CommittableMessage::committableOffset).toList())
            .commit());
    eventually(() -> log.groups.memberCount() == 0);
  }

  /// Reads without committing; remembers what it saw.
  private Consumer.Control readAll(
      Subscription subscription, ConcurrentLinkedQueue<ConsumerRecord<String, String>> seen) {
    return Consumer.plainSource(grouped(), subscription).to(Sink.foreach(seen::add)).run(system);
  }

  @Test
  void aPlainSourceWithAGroupSharesThePartitionsAndCommitsNothing() {
    topic(4, 0);
    ConcurrentLinkedQueue<ConsumerRecord<String, String>> seen = new ConcurrentLinkedQueue<>();
    ConcurrentLinkedQueue<ConsumerRecord<String, String>> other = new ConcurrentLinkedQueue<>();
    Consumer.Control first = readAll(ALL, seen);
    Consumer.Control second = readAll(ALL, other);
    eventually(() -> log.groups.shares().equals(List.of(2, 2)));
    for (int i = 0; i < 4; i++) {
      log.memory(TOPIC, i).fill(10, 5);
    }
    eventually(() -> seen.size() + other.size() >= 40);
    pause(50);
    assertThat(seen).hasSize(20);
    assertThat(other).hasSize(20);
    get(first.shutdown());
    get(second.shutdown());
    assertThat(log.groups.memberCount()).isZero();
    assertThat(log.groups.commits).isEmpty();
  }

  @Test
  void aPlainSourceWithAGroupBeginsAtTheCommittedOffsetOrWhereItIsTold() {
    topic(2, 10);
    log.groups.commit(TOPIC, 1, 7);
    ConcurrentLinkedQueue<ConsumerRecord<String, String>> seen = new ConcurrentLinkedQueue<>();
    Subscription told = ALL.startingAt(StartAt.committed("g", StartAt.offset(9)));
    Consumer.Control run = readAll(told, seen);
    eventually(() -> seen.size() == 4);
    assertThat(seen.stream().map(record -> record.partition() + "@" + record.offset()))
        .containsExactlyInAnyOrder("0@9", "1@7", "1@8", "1@9");
    get(run.shutdown());
    assertThatThrownBy(
            () -> readAll(ALL.startingAt(StartAt.committed("h", StartAt.earliest())), seen))
        .hasMessageContaining("group h");
  }

  @Test
  void theApplicationsOwnOffsetsGoBeforeTheCommittedOnes() {
    topic(3, 10);
    log.groups.commit(TOPIC, 0, 7);
    log.groups.commit(TOPIC, 1, 7);
    ConcurrentLinkedQueue<ConsumerRecord<String, String>> seen = new ConcurrentLinkedQueue<>();
    Consumer.Control run =
        Consumer.plainPartitionedManualOffsetSource(
                grouped(),
                ALL,
                given -> {
                  assertThat(given).hasSize(3);
                  return CompletableFuture.completedStage(
                      Map.of(new TopicPartition(TOPIC, 0), 9L, new TopicPartition(TOPIC, 2), 8L));
                })
            .flatMapMerge(10, Pair::second)
            .to(Sink.foreach(seen::add))
            .run(system);
    eventually(() -> seen.size() == 6);
    assertThat(seen.stream().map(record -> record.partition() + "@" + record.offset()))
        .containsExactlyInAnyOrder("0@9", "1@7", "1@8", "1@9", "2@8", "2@9");
    get(run.shutdown());
    assertThat(log.groups.commits).isEmpty();
  }

  @Test
  void theApplicationMayBlockWhileItLooksUpItsOffsets() {
    topic(1, 10);
    List<ConsumerRecord<String, String>> seen =
        get(
            Consumer.plainPartitionedManualOffsetSource(
                    grouped(),
                    ALL,
                    given -> {
                      // Over the connection on which the assignment came.
                      get(
                          client
                              .client()
                              .groups()
                              .committed(Caller.ANONYMOUS, OffsetQuery.all("g")));
                      return CompletableFuture.completedStage(
                          Map.of(new TopicPartition(TOPIC, 0), 8L));
                    })
                .flatMapMerge(10, Pair::second)
                .take(2)
                .runWith(Sink.seq(), system));
    assertThat(values(seen)).isEqualTo(numbers(8, 10));
    eventually(() -> log.groups.memberCount() == 0);
  }

  @Test
  void failsWhenTheApplicationDoesNotFindItsOffsets() {
    topic(1, 10);
    CompletionStage<Done> end =
        Consumer.committablePartitionedManualOffsetSource(
                grouped(),
                ALL,
                given -> CompletableFuture.failedStage(new IllegalStateException("no database")))
            .runWith(Sink.ignore(), system);
    assertThat(failureOf(end, IllegalStateException.class)).hasMessage("no database");
    eventually(() -> log.groups.memberCount() == 0);
  }

  @Test
  void keepsWhatIsSaidOfARecordWithItsOffset() {
    topic(1, 10);
    get(
        Consumer.commitWithMetadataSource(grouped(), ALL, record -> "was " + record.value())
            .take(10)
            .map(CommittableMessage::committableOffset)
            .runWith(Committer.sink(COMMITTER), system));
    assertThat(log.groups.commits.getLast().values())
        .extracting(CommittedOffset::metadata)
        .containsExactly("was 9");
    eventually(() -> log.groups.memberCount() == 0);
  }

  @Test
  void aMemberWithAPatternReadsTopicsThatAreMadeLater() {
    topic(1, 1);
    ConcurrentLinkedQueue<ConsumerRecord<String, String>> seen = new ConcurrentLinkedQueue<>();
    Consumer.Control run = readAll(Subscriptions.topicPattern("orders.*"), seen);
    eventually(() -> seen.size() == 1);
    log.groups.partitionsOf.put("orders-2", 1);
    log.create("orders-2", 1);
    log.memory("orders-2", 0).fill(1, 1);
    eventually(() -> seen.size() == 2);
    get(run.shutdown());
  }
}
