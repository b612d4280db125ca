package io.floe.client;

import static io.floe.testsupport.Waits.eventually;
import static io.floe.testsupport.Waits.get;
import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.floe.api.group.GroupError;
import io.floe.testsupport.log.MemoryPartition;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.apache.pekko.stream.javadsl.Sink;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// What sources emit and commit when a partition has transactions or is compacted.
class IsolationTest extends StreamFixture {
  MemoryPartition partition;

  /// Offsets 0 and 1 are plain, 2 to 3 aborted, 4 to 5 committed, 6 and 7 markers, 8 is open, and 9
  /// is plain.
  @BeforeEach
  void fill() {
    log.create(TOPIC, 1);
    log.groups.partitionsOf.put(TOPIC, 1);
    partition = log.memory(TOPIC, 0);
    partition.fill(2, 2);
    partition.fillTransactional(1, 2);
    partition.fillTransactional(2, 2);
    partition.endTransaction(1, false);
    partition.endTransaction(2, true);
    partition.fillTransactional(1, 1);
    partition.fill(1, 1);
  }

  private CompletionStage<List<ConsumerRecord<String, String>>> start(
      ConsumerSettings<String, String> settings, StartAt at, int count) {
    CompletionStage<List<ConsumerRecord<String, String>>> read =
        Consumer.plainSource(settings, Subscriptions.topics(TOPIC).startingAt(at))
            .take(count)
            .runWith(Sink.seq(), system);
    eventually(() -> log.unclosedWaits() == 1 || read.toCompletableFuture().isDone());
    return read;
  }

  @Test
  void waitsForAnOpenTransactionAndHidesAbortedOnes() {
    var read = start(consumer(), StartAt.earliest(), 5);
    partition.endTransaction(1, false);
    assertThat(values(get(read))).containsExactly("0", "1", "4", "5", "9");
  }

  @Test
  void readsUncommittedOnRequestButNoMarker() {
    ConsumerSettings<String, String> settings =
        consumer().withIsolationLevel(IsolationLevel.READ_UNCOMMITTED).withGroupId("g");
    assertThat(values(read(settings, Subscriptions.topics(TOPIC), 8)))
        .containsExactly("0", "1", "2", "3", "4", "5", "8", "9");
  }

  @Test
  void theIsolationLevelIsASetting() {
    Config defaults = system.settings().config().getConfig(ConsumerSettings.CONFIG_PATH);
    assertThat(
            Stream.of(
                defaults,
                defaults.withoutPath("isolation-level"),
                ConfigFactory.parseString("isolation-level = read_uncommitted")
                    .withFallback(defaults)))
        .map(
            config ->
                ConsumerSettings.create(
                        config, client, Deserializer.string(), Deserializer.string())
                    .isolationLevel())
        .containsExactly(
            IsolationLevel.READ_COMMITTED,
            IsolationLevel.READ_COMMITTED,
            IsolationLevel.READ_UNCOMMITTED);
  }

  @Test
  void batchSourcesEmitOnlyCommittedBatches() {
    partition.endTransaction(1, true);
    assertThat(
            get(
                Consumer.batchSource(consumer(), Subscriptions.topics(TOPIC))
                    .take(4)
                    .runWith(Sink.seq(), system)))
        .map(ConsumerBatch::baseOffset)
        .containsExactly(0L, 4L, 8L, 9L);
  }

  @Test
  void latestIsTheLastStableOffset() {
    var read = start(consumer(), StartAt.latest(), 1);
    partition.endTransaction(1, true);
    partition.fill(1, 1);
    assertThat(values(get(read))).containsExactly("8");
  }

  @Test
  void aResetToLatestGoesToTheLastStableOffset() {
    var read = start(consumer().withOutOfRange(OutOfRangePolicy.LATEST), StartAt.offset(99), 1);
    partition.endTransaction(1, true);
    partition.fill(1, 1);
    assertThat(values(get(read))).containsExactly("8");
  }

  @Test
  void crossesReadsThatHoldOnlyAbortedRecordsOfSeveralEpochs() {
    for (int i = 0; i < 5; i++) {
      partition.newEpoch();
      partition.fillTransactional(1, 3);
    }
    partition.endTransaction(1, false);
    partition.newEpoch();
    partition.fill(1, 1);
    assertThat(values(read(consumer(), Subscriptions.topics(TOPIC), 6)))
        .containsExactly("0", "1", "4", "5", "9", "26");
  }

  @Test
  void commitsPastMarkersAndAbortedRecordsButNoUnprocessedRecord() {
    List<ConsumerMessage.CommittableOffset> emitted = new CopyOnWriteArrayList<>();
    var control =
        Consumer.committableSource(consumer().withGroupId("g"), Subscriptions.topics(TOPIC))
            .toMat(
                Sink.foreach(message -> emitted.add(message.committableOffset())),
                Consumer::createDrainingControl)
            .run(system);
    eventually(() -> emitted.size() == 4);
    get(emitted.get(2).commit());
    assertThat(log.groups.committed(TOPIC, 0)).isEqualTo(5);
    get(emitted.get(3).commit());
    assertThat(log.groups.committed(TOPIC, 0)).isEqualTo(8);

    partition.endTransaction(1, false);
    eventually(() -> emitted.size() == 5);
    assertThat(log.groups.committed(TOPIC, 0)).isLessThanOrEqualTo(9);
    get(emitted.get(4).commit());
    partition.fillTransactional(3, 4);
    partition.endTransaction(3, false);
    eventually(() -> log.groups.committed(TOPIC, 0) == 16);
    get(control.drainAndShutdown(Runnable::run));
  }

  /// Of the offsets 11 to 40, only 13, 15 and 34 have a record.
  private void addCompactedSegments() {
    partition.endTransaction(1, false);
    partition.fillCompacted(10, 2, 4);
    partition.newEpoch();
    partition.fillCompacted(10);
    partition.newEpoch();
    partition.fillCompacted(10, 3);
  }

  @Test
  void startsInsideACompactedGapAndContinuesAfterAnEmptiedTail() {
    addCompactedSegments();
    var read = start(consumer(), StartAt.offset(14), 3);
    partition.fill(1, 1);
    assertThat(values(get(read))).containsExactly("15", "34", "41");
  }

  @Test
  void batchSourcesEmitNoEmptyBatch() {
    addCompactedSegments();
    assertThat(
            get(
                Consumer.batchSource(
                        consumer(), Subscriptions.topics(TOPIC).startingAt(StartAt.offset(11)))
                    .take(2)
                    .runWith(Sink.seq(), system)))
        .map(batch -> batch.recordCount() + " before " + batch.nextOffset())
        .containsExactly("2 before 16", "1 before 35");
  }

  @Test
  void commitsPastAnEmptiedTail() {
    addCompactedSegments();
    List<ConsumerMessage.CommittableOffset> emitted = new CopyOnWriteArrayList<>();
    var control =
        Consumer.committableSource(consumer().withGroupId("g"), Subscriptions.topics(TOPIC))
            .toMat(
                Sink.foreach(message -> emitted.add(message.committableOffset())),
                Consumer::createDrainingControl)
            .run(system);
    eventually(() -> emitted.size() == 8);
    get(emitted.get(5).commit());
    assertThat(log.groups.committed(TOPIC, 0)).isEqualTo(14);
    get(emitted.get(7).commit());
    eventually(() -> log.groups.committed(TOPIC, 0) == 41);
    get(control.drainAndShutdown(Runnable::run));
  }

  @Test
  void aStartAtCommittedOffsetsWaitsUntilTheyAreStable() {
    log.groups.commit(TOPIC, 0, 5);
    log.groups.refuseLookups(GroupError.COORDINATOR_UNAVAILABLE);
    assertThat(
            values(
                read(
                    consumer(),
                    Subscriptions.topics(TOPIC)
                        .startingAt(StartAt.committed("g", StartAt.earliest())),
                    1)))
        .containsExactly("5");
  }
}
