package io.floe.gateway.group;

import static io.floe.testsupport.Waits.eventually;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.floe.api.Caller;
import io.floe.api.limits.Limit;
import io.floe.api.log.AppendResult;
import io.floe.gateway.GatewayLog;
import io.floe.model.PartitionId;
import io.floe.model.batch.BatchHeader;
import io.floe.model.batch.BatchInfo;
import io.floe.model.group.LatestValues;
import io.floe.model.metadata.TopicNames;
import io.floe.model.transaction.ProducerIdentity;
import io.floe.testsupport.log.MemoryPartition;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.errors.NotEnoughReplicasException;
import org.apache.kafka.common.errors.NotLeaderOrFollowerException;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.TransactionResult;
import org.apache.kafka.coordinator.common.runtime.CoordinatorLoader;
import org.apache.kafka.coordinator.common.runtime.CoordinatorPlayback;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRecord;
import org.apache.kafka.coordinator.group.GroupCoordinatorRecordSerde;
import org.apache.kafka.coordinator.group.generated.OffsetCommitKey;
import org.apache.kafka.coordinator.group.generated.OffsetCommitValue;
import org.apache.kafka.server.common.ApiMessageAndVersion;
import org.apache.kafka.storage.internals.log.VerificationGuard;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Writing and loading a partition of the internal topic, on a partition in memory.
final class OffsetsLogTest {
  private static final TopicPartition NAME = new TopicPartition(TopicNames.GROUP_OFFSETS, 0);
  private static final GroupCoordinatorRecordSerde SERDE = new GroupCoordinatorRecordSerde();
  private static final int EPOCH = 5;

  private final GatewayLog log = registered();

  private static GatewayLog registered() {
    GatewayLog log = new GatewayLog();
    log.register(GatewayLog.NODE, "localhost", 9092);
    return log;
  }

  private final List<String> troubles = new CopyOnWriteArrayList<>();
  private final List<Long> committed = new CopyOnWriteArrayList<>();
  private final MemoryPartition partition = create();

  private MemoryPartition create() {
    log.create(TopicNames.GROUP_OFFSETS, 1, Map.of());
    return log.memory(TopicNames.GROUP_OFFSETS, 0);
  }

  @AfterEach
  void stop() {
    log.close();
  }

  /// What a load replays.
  private static class Replayed implements CoordinatorPlayback<CoordinatorRecord> {
    final List<String> records = new ArrayList<>();
    final List<Long> producerIds = new ArrayList<>();
    long written = -1;
    long committed = -1;

    @Override
    public void replay(long offset, long producerId, short epoch, CoordinatorRecord record) {
      OffsetCommitKey key = (OffsetCommitKey) record.key();
      ApiMessageAndVersion value = record.value();
      records.add(
          key.group()
              + "="
              + (value == null ? "none" : ((OffsetCommitValue) value.message()).offset()));
      producerIds.add(producerId);
    }

    @Override
    public void replayEndTransactionMarker(long id, short epoch, TransactionResult result) {}

    @Override
    public void updateLastWrittenOffset(long offset) {
      written = offset;
    }

    @Override
    public void updateLastCommittedOffset(long offset) {
      committed = offset;
    }
  }

  private OffsetsLog offsets(long checkpointBytes) {
    OffsetsLog offsets =
        new OffsetsLog(
            log,
            log.admin(),
            new GroupCoordinatorRecordSerde(),
            Runnable::run,
            checkpointBytes,
            false,
            new ScriptedTransactions(),
            (as, why) -> troubles.add(why));
    offsets.elect(0, election());
    return offsets;
  }

  private OffsetsLog.Elected election() {
    return new OffsetsLog.Elected(
        Objects.requireNonNull(
            log.partition(
                Caller.ANONYMOUS, new PartitionId(log.topic(TopicNames.GROUP_OFFSETS).id(), 0))),
        EPOCH);
  }

  private static CoordinatorLoader.LoadSummary load(OffsetsLog offsets, Replayed into)
      throws Exception {
    return offsets.load(NAME, into).get(60, TimeUnit.SECONDS);
  }

  private static MemoryRecords commits(String... groupsAndOffsets) {
    List<SimpleRecord> records = new ArrayList<>();
    for (String text : groupsAndOffsets) {
      String[] parts = text.split("=", -1);
      CoordinatorRecord record = record(parts[0], parts[1]);
      records.add(
          new SimpleRecord(1_000, SERDE.serializeKey(record), SERDE.serializeValue(record)));
    }
    return MemoryRecords.withRecords(Compression.NONE, records.toArray(SimpleRecord[]::new));
  }

  private static CoordinatorRecord record(String group, String offset) {
    OffsetCommitKey key = new OffsetCommitKey().setGroup(group).setTopic("t").setPartition(0);
    return offset.equals("none")
        ? CoordinatorRecord.tombstone(key)
        : CoordinatorRecord.record(
            key,
            new ApiMessageAndVersion(
                new OffsetCommitValue().setOffset(Long.parseLong(offset)).setMetadata(""),
                (short) 3));
  }

  private static long append(OffsetsLog offsets, String... groupsAndOffsets) {
    return offsets.append(NAME, VerificationGuard.SENTINEL, commits(groupsAndOffsets), (short) 0);
  }

  private OffsetsLog active(long checkpointBytes) throws Exception {
    OffsetsLog offsets = offsets(checkpointBytes);
    load(offsets, new Replayed());
    offsets.registerListener(NAME, (name, offset) -> committed.add(offset));
    return offsets;
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aLoadThatWaitsForAPeerHoldsNoLoaderThread(boolean skipsCheckpointLookup) throws Exception {
    append(active(1 << 20), "a=1", "b=2");
    eventually(() -> partition.highWatermark() == 2);
    CompletableFuture<Boolean> peer = partition.waitForPeer();
    ExecutorService loader = Executors.newSingleThreadExecutor();
    try {
      OffsetsLog offsets =
          new OffsetsLog(
              log,
              log.admin(),
              new GroupCoordinatorRecordSerde(),
              loader,
              1 << 20,
              skipsCheckpointLookup,
              new ScriptedTransactions(),
              (as, why) -> troubles.add(why));
      offsets.elect(0, election());
      Replayed replayed = new Replayed();
      var load = offsets.load(NAME, replayed);
      eventually(() -> peer.getNumberOfDependents() == 1);
      assertThat(loader.submit(load::isDone).get(60, TimeUnit.SECONDS)).isFalse();
      peer.complete(true);
      assertThat(load.get(60, TimeUnit.SECONDS).numRecords()).isEqualTo(2);
      assertThat(replayed.records).containsExactly("a=1", "b=2");
    } finally {
      peer.complete(true);
      loader.shutdown();
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void refusesToLoadACheckpointOfALaterVersion(boolean skipsDamage) throws Exception {
    OffsetsLog writer = active(1 << 20);
    append(writer, "a=1");
    byte[] key = ByteBuffer.allocate(Short.BYTES).putShort(Checkpoint.MARKER_TYPE).array();
    // Read as version 1, it would send the load past itself.
    byte[] value = ByteBuffer.allocate(9).put((byte) 2).putLong(2).array();
    MemoryRecords marker =
        MemoryRecords.withRecords(
            Compression.NONE, new SimpleRecord(Checkpoint.MARKER_TIME, key, value));
    var _ = writer.append(NAME, VerificationGuard.SENTINEL, marker, (short) 0);
    eventually(() -> partition.highWatermark() == 2);

    OffsetsLog offsets =
        new OffsetsLog(
            log,
            log.admin(),
            new GroupCoordinatorRecordSerde(),
            Runnable::run,
            1 << 20,
            skipsDamage,
            new ScriptedTransactions(),
            (as, why) -> troubles.add(why));
    offsets.elect(0, election());

    assertThatThrownBy(() -> load(offsets, new Replayed()))
        .hasStackTraceContaining(
            "offset 1 of "
                + TopicNames.GROUP_OFFSETS
                + ": group checkpoint has format version 2, this release supports 1");
    assertThat(partition.logStartOffset()).isZero();
  }

  @Test
  void passesOverDamageOnlyWhenAnOperatorSaysSo() throws Exception {
    OffsetsLog offsets = active(1 << 20);
    append(offsets, "a=1", "b=1");
    append(offsets, "b=2");
    eventually(() -> committed.size() == 2);
    partition.damageBelow(2);
    assertThatThrownBy(() -> load(offsets(1 << 20), new Replayed()))
        .hasMessageContaining("offsets before 2 are damaged")
        .hasMessageContaining("floe.groups.skip-damage = true");
    eventually(() -> troubles.size() == 1);
    OffsetsLog skipping =
        new OffsetsLog(
            log,
            log.admin(),
            new GroupCoordinatorRecordSerde(),
            Runnable::run,
            1 << 20,
            true,
            new ScriptedTransactions(),
            (as, why) -> troubles.add(why));
    skipping.elect(0, election());
    Replayed left =
        new Replayed() {
          @Override
          public void replay(long offset, long producerId, short epoch, CoordinatorRecord record) {
            super.replay(offset, producerId, epoch, record);
            throw new IllegalStateException("builds on what is lost");
          }
        };
    load(skipping, left);
    assertThat(left.records).containsExactly("b=2");
    assertThat(troubles).hasSize(1);

    append(skipping, "c=1");
    eventually(() -> partition.logStartOffset() > 0);
    Replayed next = new Replayed();
    load(offsets(1 << 20), next);
    assertThat(next.records).as("without a word of the operator").containsExactly("b=2", "c=1");
  }

  /// As when the event of an election comes so late that the next one has taken place.
  @Test
  void onlyTheNewestOfTwoLoadsCounts() throws Exception {
    List<Runnable> loads = new CopyOnWriteArrayList<>();
    OffsetsLog offsets =
        new OffsetsLog(
            log,
            log.admin(),
            new GroupCoordinatorRecordSerde(),
            loads::add,
            1 << 20,
            false,
            new ScriptedTransactions(),
            (as, why) -> troubles.add(why));
    offsets.elect(0, election());
    var former = offsets.load(NAME, new Replayed());
    eventually(() -> loads.size() == 1);
    var newest = offsets.load(NAME, new Replayed());
    eventually(() -> loads.size() == 2);
    loads.get(1).run();
    assertThat(newest).isDone();
    offsets.registerListener(NAME, (name, offset) -> committed.add(offset));
    loads.get(0).run();
    assertThat(former).isNotDone();
    append(offsets, "a=1");
    eventually(() -> committed.contains(1L));
    assertThat(troubles).isEmpty();
  }

  /// A deletion that goes on in the next batch must not be cut by a checkpoint.
  @Test
  void noCheckpointComesBehindABatchThatWasFilledUp() throws Exception {
    OffsetsLog offsets = active(1_000);
    String[] many = new String[12_000];
    for (int i = 0; i < many.length; i++) {
      many[i] = "a-group-with-quite-a-long-name-" + i % 10 + "=" + i;
    }
    append(offsets, many);
    append(offsets, "a=1");
    assertThat(partition.logEndOffset()).isEqualTo(many.length + 1);
    append(offsets, "b=1");
    eventually(() -> partition.highWatermark() > many.length + 2);
  }

  @Test
  void loadsAcrossTheGapOfAForcedSeal() throws Exception {
    append(active(1 << 20), "a=1", "b=2");
    eventually(() -> partition.highWatermark() == 2);
    partition.endAt(1_000);
    Replayed atTheGap = new Replayed();
    OffsetsLog offsets = offsets(1 << 20);
    load(offsets, atTheGap);
    assertThat(atTheGap.records).containsExactly("a=1", "b=2");
    assertThat(atTheGap.committed).isEqualTo(1_000);
    append(offsets, "a=3");
    eventually(() -> partition.highWatermark() == 1_001);
    Replayed behindIt = new Replayed();
    load(offsets(1 << 20), behindIt);
    assertThat(behindIt.records).containsExactly("a=1", "b=2", "a=3");
  }

  @Test
  void tellsTheEndAtOnceAndTheHighWatermarkLater() throws Exception {
    OffsetsLog offsets = active(1 << 20);
    partition.holdCommits();
    assertThat(append(offsets, "a=1", "b=2")).isEqualTo(2);
    assertThat(append(offsets, "c=3")).isEqualTo(3);
    assertThat(committed).isEmpty();
    partition.commitHeld();
    eventually(() -> committed.size() == 2);
    assertThat(committed).containsExactly(2L, 3L);
  }

  @Test
  void loadsWhatWasWrittenWithoutTakingItForATransaction() throws Exception {
    OffsetsLog offsets = active(1 << 20);
    append(offsets, "a=1", "b=2");
    append(offsets, "a=7", "b=none");
    eventually(() -> committed.size() == 2);
    Replayed replayed = new Replayed();
    CoordinatorLoader.LoadSummary summary = load(offsets(1 << 20), replayed);
    assertThat(replayed.records).containsExactly("a=1", "b=2", "a=7", "b=none");
    assertThat(replayed.producerIds).containsOnly(RecordBatch.NO_PRODUCER_ID);
    assertThat(replayed.written).isEqualTo(4);
    assertThat(replayed.committed).isEqualTo(4);
    assertThat(summary.numRecords()).isEqualTo(4);
  }

  @Test
  void copiesTheBatchSinceItsMemoryIsUsedAgain() throws Exception {
    OffsetsLog offsets = active(1 << 20);
    partition.holdCommits();
    // As many as the log may have in hand: the next one waits here, and its memory must not change.
    for (int i = 0; i < 500; i++) {
      append(offsets, "fill=" + i);
    }
    MemoryRecords records = commits("a=1");
    offsets.append(NAME, VerificationGuard.SENTINEL, records, (short) 0);
    ByteBuffer memory = records.buffer();
    for (int i = 0; i < memory.limit(); i++) {
      memory.put(i, (byte) 0x55);
    }
    partition.commitHeld();
    eventually(() -> committed.size() == 501 || !troubles.isEmpty());
    assertThat(troubles).isEmpty();
    Replayed replayed = new Replayed();
    load(offsets(1 << 20), replayed);
    assertThat(replayed.records).hasSize(501).endsWith("a=1");
  }

  @Test
  void refusesAndReportsABatchWhileTooMuchIsUncommitted() throws Exception {
    OffsetsLog offsets = active(1 << 30);
    partition.holdCommits();
    String[] large = Collections.nCopies(300, "g".repeat(30_000) + "=1").toArray(String[]::new);
    append(offsets, large);
    append(offsets, large);
    assertThat(log.limitsReached()).isEmpty();

    assertThatThrownBy(() -> append(offsets, "a=1")).isInstanceOf(NotEnoughReplicasException.class);
    assertThat(log.limitsReached()).containsExactly(Limit.GROUP_UNCOMMITTED_BYTES);
    assertThat(troubles).isEmpty();
  }

  @Test
  void theSizeLimitCountsTheHeadersOfTransactionalOffsets() {
    ProducerIdentity producer = new ProducerIdentity(1, (short) 0);
    byte[] key = new byte[40];
    byte[] value = new byte[10];
    MemoryRecords given =
        MemoryRecords.withTransactionalRecords(
            Compression.NONE, 1, (short) 0, 0, new SimpleRecord(0, key, value));
    MemoryRecords stored =
        MemoryRecords.withRecords(
            Compression.NONE, TransactionRecords.pending(key, value, producer, 0));

    assertThat(TransactionRecords.storedBytesMax(given)).isEqualTo(stored.sizeInBytes());
  }

  @Test
  void writesNothingBehindARefusedBatchAndTellsNothingMore() throws Exception {
    OffsetsLog offsets = active(1 << 20);
    append(offsets, "a=1");
    eventually(() -> committed.size() == 1);
    partition.refuse(AppendResult.Reason.NO_SPACE);
    append(offsets, "a=2");
    partition.refuse(null);
    eventually(() -> !troubles.isEmpty());
    assertThatThrownBy(() -> append(offsets, "a=3"))
        .isInstanceOf(NotLeaderOrFollowerException.class);
    assertThat(committed).containsExactly(1L);
    assertThat(troubles).hasSize(1);
    assertThat(troubles.get(0)).contains("NO_SPACE");
    assertThat(partition.logEndOffset()).isEqualTo(1);
  }

  @Test
  void aTenuresBatchesCarryOneProducerAndAscendingSequences() throws Exception {
    OffsetsLog offsets = active(1_100);
    for (int i = 0; i < 30; i++) {
      append(offsets, "a=" + i, "b=" + i);
    }
    eventually(() -> committed.size() == 30);
    long producerId = BatchHeader.producerId(partition.stored().get(0), 0);
    assertThat(producerId).isNotEqualTo(BatchHeader.NO_PRODUCER_ID);
    int next = 0;
    for (ByteBuffer batch : partition.stored()) {
      assertThat(BatchHeader.producerId(batch, 0)).isEqualTo(producerId);
      assertThat(BatchHeader.baseSequence(batch, 0)).isEqualTo(next);
      assertThat(BatchHeader.crc(batch, 0))
          .isEqualTo(BatchHeader.computeCrc(batch, 0, batch.limit()));
      next += BatchHeader.recordCount(batch, 0);
    }
    assertThat(next).isGreaterThan(60);
  }

  /// I12 GroupMonotone: of two that write a partition of offsets, one has an older state.
  @Test
  void noticesAnotherWritersBatch() throws Exception {
    OffsetsLog offsets = active(1 << 20);
    OffsetsLog other = active(1 << 20);
    append(other, "x=1");
    eventually(() -> committed.size() == 1);
    append(offsets, "a=1");
    eventually(() -> !troubles.isEmpty());
    assertThat(troubles.get(0)).contains("written at 1 and not at 0");
  }

  @Test
  void tellsNothingAfterItResigned() throws Exception {
    OffsetsLog offsets = active(1 << 20);
    partition.holdCommits();
    append(offsets, "a=1");
    CoordinatorLeadership ended = Objects.requireNonNull(offsets.resign(0));
    assertThat(ended.isSettled()).isFalse();
    partition.commitHeld();
    eventually(ended::isSettled);
    assertThat(committed).isEmpty();
    assertThatThrownBy(() -> append(offsets, "a=2"))
        .isInstanceOf(NotLeaderOrFollowerException.class);
  }

  @Test
  void leavesALoadThatNobodyWasElectedForToTheUnload() {
    OffsetsLog offsets = offsets(1 << 20);
    offsets.resign(0);
    assertThat(offsets.load(NAME, new Replayed())).isNotDone();
    assertThat(troubles).isEmpty();
  }

  @Test
  void aLoadFromBeforeAnotherElectionDisturbsNothing() throws Exception {
    OffsetsLog offsets = active(1 << 20);
    append(offsets, "a=1");
    eventually(() -> committed.size() == 1);
    CompletableFuture<Boolean> second = new CompletableFuture<>();
    Replayed duringFirst =
        new Replayed() {
          @Override
          public void replay(long offset, long producerId, short epoch, CoordinatorRecord record) {
            offsets.resign(0);
            offsets.elect(0, election());
            var _ = offsets.load(NAME, new Replayed()).thenRun(() -> second.complete(true));
          }
        };
    var first = offsets.load(NAME, duringFirst);
    // The second load runs inside or behind the first one, on the log's thread.
    eventually(second::isDone);
    var _ = log.nextProducerId(Caller.NODE).toCompletableFuture().get(60, TimeUnit.SECONDS);
    assertThat(first).as("the runtime waits for the second").isNotDone();
    assertThat(troubles).isEmpty();
    assertThat(append(offsets, "a=2")).isEqualTo(2);
  }

  @Test
  void loadsAllGroupsThoughAForeignRecordGotBetweenThem() throws Exception {
    raw(commits("a=1"));
    // Too short for a type; and one that begins like a committed offset.
    raw(foreign(new byte[] {7}));
    raw(foreign(new byte[] {0, 1, 0, 99, 'x'}));
    raw(commits("b=2"));
    Replayed replayed = new Replayed();
    load(offsets(1 << 20), replayed);
    assertThat(replayed.records).containsExactly("a=1", "b=2");
    assertThat(troubles).isEmpty();
  }

  private static MemoryRecords foreign(byte[] key) {
    return MemoryRecords.withRecords(
        Compression.NONE, new SimpleRecord(1_000, key, "value".getBytes(UTF_8)));
  }

  @Test
  void loadTimeDependsOnWhatIsLiveAndNotOnHistory() throws Exception {
    OffsetsLog offsets = active(2_000);
    for (int i = 0; i < 2_000; i++) {
      append(offsets, "group-" + i % 10 + "=" + i);
    }
    append(offsets, "gone=1");
    append(offsets, "gone=none");
    eventually(() -> committed.size() == 2_002);
    Replayed replayed = new Replayed();
    CoordinatorLoader.LoadSummary summary = load(offsets(2_000), replayed);
    assertThat(partition.logEndOffset()).isGreaterThan(2_002);
    assertThat(summary.numRecords()).isLessThan(200);
    assertThat(replayed.written).isEqualTo(partition.logEndOffset());
    Map<String, String> latest = new java.util.TreeMap<>();
    replayed.records.forEach(
        record -> latest.put(record.split("=", -1)[0], record.split("=", -1)[1]));
    for (int i = 0; i < 10; i++) {
      assertThat(latest).containsEntry("group-" + i, Integer.toString(1_990 + i));
    }
    assertThat(latest.getOrDefault("gone", "none")).isEqualTo("none");
  }

  @Test
  void aLogThatBeginsAtACheckpointHasEveryGroup() throws Exception {
    OffsetsLog offsets = active(2_000);
    append(offsets, "old=5");
    for (int i = 0; i < 2_000; i++) {
      append(offsets, "group-" + i % 10 + "=" + i);
    }
    eventually(() -> committed.size() == 2_001);
    // The trim follows the checkpoint's commit.
    eventually(
        () -> partition.logStartOffset() == Checkpoint.startOf(partition, Runnable::run).join());
    assertThat(partition.logStartOffset()).isGreaterThan(1_500);
    Replayed replayed = new Replayed();
    load(offsets(2_000), replayed);
    assertThat(replayed.records).contains("old=5");
    for (int i = 1_990; i < 2_000; i++) {
      assertThat(replayed.records).contains("group-" + i % 10 + "=" + i);
    }
  }

  @Test
  void nothingGoesBeforeTheWholeCheckpointIsCommitted() throws Exception {
    OffsetsLog offsets = active(1_100);
    partition.holdCommits();
    for (int i = 0; i < 50; i++) {
      append(offsets, "a=" + i, "b=" + i);
    }
    long start = 0;
    int checkpoints = 0;
    for (ByteBuffer batch : partition.stored()) {
      assertThat(partition.logStartOffset()).isEqualTo(start);
      partition.commitOneHeld();
      // Both run on the log's thread: the first behind the commit, the second behind the trim that
      // the commit submits.
      for (int barrier = 0; barrier < 2; barrier++) {
        var _ = log.nextProducerId(Caller.NODE).toCompletableFuture().get(60, TimeUnit.SECONDS);
      }
      if (BatchHeader.maxTimestamp(batch, 0) >= Checkpoint.MARKER_TIME) {
        start = BatchHeader.maxTimestamp(batch, 0) - Checkpoint.MARKER_TIME;
        checkpoints++;
      }
    }
    assertThat(partition.logStartOffset()).isEqualTo(start);
    assertThat(checkpoints).isGreaterThan(2);
  }

  @Test
  void aCheckpointIsNotCountedInTheRuntimesOffsets() throws Exception {
    OffsetsLog offsets = active(1_100);
    long end = 0;
    for (int i = 0; i < 100; i++) {
      end = append(offsets, "a=" + i);
    }
    assertThat(end).isEqualTo(100);
    eventually(() -> committed.size() == 100);
    assertThat(committed.get(99)).isEqualTo(100);
    assertThat(partition.logEndOffset()).isGreaterThan(110);
    assertThat(troubles).isEmpty();
  }

  @Test
  void aCheckpointWithoutItsMarkerChangesNothing() throws Exception {
    OffsetsLog offsets = active(1 << 20);
    append(offsets, "a=1", "b=2", "a=3");
    eventually(() -> committed.size() == 1);
    LatestValues latest = new LatestValues();
    latest.put("k".getBytes(UTF_8), "v".getBytes(UTF_8));
    List<MemoryRecords> batches = Checkpoint.batches(latest, 3, 1_000);
    assertThat(batches).hasSize(2);
    assertThat(Checkpoint.startOf(partition, Runnable::run).join()).isZero();
    raw(batches.get(1));
    assertThat(Checkpoint.startOf(partition, Runnable::run).join()).isEqualTo(3);
  }

  private void raw(MemoryRecords records) throws InterruptedException {
    List<AppendResult> results = new CopyOnWriteArrayList<>();
    ByteBuffer bytes = ByteBuffer.allocate(records.sizeInBytes()).put(records.buffer().duplicate());
    bytes.flip();
    partition.append(bytes, BatchInfo.of(bytes, 0), results::add);
    eventually(() -> !results.isEmpty());
  }
}
