package io.floe.actors.node;

import static io.floe.testsupport.Waits.eventually;
import static io.floe.testsupport.Waits.get;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.floe.actors.log.LogService;
import io.floe.api.Caller;
import io.floe.api.log.AppendResult;
import io.floe.api.log.AppendResult.Acked;
import io.floe.api.log.AppendResult.Reason;
import io.floe.api.log.LogRead;
import io.floe.api.log.PartitionLog;
import io.floe.api.log.PartitionLog.EpochEnd;
import io.floe.api.log.PartitionLog.RecordPosition;
import io.floe.api.transaction.TransactionalWrite;
import io.floe.model.LogSlice;
import io.floe.model.batch.BatchBuilder;
import io.floe.model.batch.BatchHeader;
import io.floe.model.batch.BatchInfo;
import io.floe.model.batch.Compression;
import io.floe.model.transaction.AbortedTransaction;
import io.floe.model.transaction.ActiveProducer;
import io.floe.model.transaction.Isolation;
import io.floe.model.transaction.ProducerIdentity;
import io.floe.model.transaction.TransactionError;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/// What callers of [PartitionLog] rely on. It runs against a real partition and against the one in
/// memory, so that tests which use the latter see the behaviour of the former.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class PartitionLogContract {
  private static final long PRODUCER = 42;
  private static final int ALL_BYTES = 1 << 20;

  /// Recent, so that retention keeps the records.
  private static final long TIME = System.currentTimeMillis();

  /// The name of the test's topic, and its transactional id.
  String name;

  /// The topic's only partition.
  PartitionLog partition;

  abstract LogService node();

  abstract PartitionLog createTopic() throws Exception;

  abstract void deleteTopic();

  abstract void deleteBelow(long offset);

  /// Returns the partition once it has a higher epoch.
  abstract PartitionLog beginEpoch() throws Exception;

  @BeforeEach
  void freshPartition() throws Exception {
    name = UUID.randomUUID().toString();
    partition = createTopic();
  }

  private static BatchBuilder builder() {
    return new BatchBuilder(Compression.NONE, 1 << 16).begin(0);
  }

  /// One record for each age, with the timestamp `TIME - age`.
  private static ByteBuffer records(BatchBuilder builder, int... ages) {
    for (int age : ages) {
      builder.append(TIME - age, null, UTF_8.encode("value"));
    }
    return builder.build();
  }

  private static ByteBuffer plain(int count) {
    return records(builder(), new int[count]);
  }

  private static ByteBuffer idempotent(int epoch, int sequence) {
    return records(builder().producer(PRODUCER, (short) epoch, sequence), 0);
  }

  private static ByteBuffer transactional(ProducerIdentity producer, int sequence) {
    return records(
        builder().producer(producer.id(), producer.epoch(), sequence).transactional(), 0);
  }

  private AppendResult append(ByteBuffer batch) {
    return get(TestNode.append(partition, batch));
  }

  private AppendResult append(ByteBuffer batch, long connection) {
    CompletableFuture<AppendResult> result = new CompletableFuture<>();
    partition.append(batch, BatchInfo.of(batch, 0), connection, () -> {}, result::complete);
    return get(result);
  }

  private AppendResult appendTransactional(ProducerIdentity producer, int sequence) {
    ByteBuffer batch = transactional(producer, sequence);
    CompletableFuture<AppendResult> result = new CompletableFuture<>();
    TransactionalWrite write = new TransactionalWrite(name, true);
    partition.appendTransactional(
        batch, BatchInfo.of(batch, 0), write, 0, () -> {}, result::complete);
    return get(result);
  }

  private ProducerIdentity initProducer() {
    return TestTransactions.retried(
        () -> node().transactions().initProducer(Caller.NODE, name, 600_000, null));
  }

  /// Returns when the partition has the marker.
  private ProducerIdentity end(ProducerIdentity producer, boolean isCommit) {
    long marker = partition.logEndOffset();
    ProducerIdentity next =
        TestTransactions.retried(
            () -> node().transactions().end(Caller.NODE, name, producer, 0, isCommit, true));
    eventually(() -> partition.lastStableOffset() > marker);
    return next;
  }

  private static AppendResult written(long offset) {
    return new Acked(offset, 0, false);
  }

  private static void assertRefused(AppendResult result, Reason reason) {
    assertThat(result)
        .isInstanceOfSatisfying(
            AppendResult.Refused.class, refused -> assertThat(refused.reason()).isEqualTo(reason));
  }

  private LogRead read(long offset) {
    return get(partition.read(offset, ALL_BYTES));
  }

  private LogRead readCommitted(long offset, int maxBytes) {
    return get(partition.read(offset, maxBytes, Isolation.READ_COMMITTED));
  }

  /// Copies a read's batches, and closes it.
  private static List<ByteBuffer> batches(LogRead read) throws IOException {
    assertThat(read).isInstanceOf(LogRead.Batches.class);
    LogRead.Batches found = (LogRead.Batches) read;
    List<ByteBuffer> batches = new ArrayList<>();
    try (LogSlice slice = found.slice()) {
      ByteBuffer bytes = slice.asBuffer();
      assertThat(bytes.remaining()).isEqualTo(slice.sizeBytes());
      while (bytes.hasRemaining()) {
        byte[] batch = new byte[BatchHeader.sizeBytes(bytes, bytes.position())];
        bytes.get(batch);
        batches.add(ByteBuffer.wrap(batch));
      }
      assertThat(BatchHeader.nextOffset(batches.getLast(), 0))
          .isEqualTo(slice.nextOffset())
          .isEqualTo(found.nextOffset());
    }
    return batches;
  }

  private static List<Long> baseOffsets(LogRead read) throws IOException {
    return batches(read).stream().map(batch -> BatchHeader.baseOffset(batch, 0)).toList();
  }

  private static List<AbortedTransaction> aborts(LogRead read) {
    read.discard();
    return ((LogRead.Batches) read).aborts();
  }

  private List<Long> ends() {
    return List.of(
        partition.lastStableOffset(), partition.highWatermark(), partition.logEndOffset());
  }

  @Test
  void beginsEmpty() {
    assertThat(get(partition.exactLastStableOffset())).isZero();
    assertThat(ends()).containsOnly(0L);
    assertThat(partition.logStartOffset()).isZero();
    assertThat(read(0)).isEqualTo(new LogRead.AtEnd(0));
    assertThat(get(partition.firstAtOrAfter(0))).isEmpty();
    assertThat(get(partition.maxTimestamp())).isEmpty();
    assertThat(get(partition.producers())).isEmpty();
    assertThat(get(partition.confirmLeadership())).isTrue();
  }

  @Test
  void assignsDenseOffsetsInOrderAndCommitsBeforeItAnswers() {
    CompletableFuture<AppendResult> first = TestNode.append(partition, plain(2));
    CompletableFuture<AppendResult> second = TestNode.append(partition, plain(3));

    assertThat(List.of(get(first), get(second))).containsExactly(written(0), written(2));
    assertThat(ends()).containsOnly(5L);
  }

  @Test
  void keepsABatchsBytesButForOffsetAndEpoch() throws IOException {
    append(plain(1));
    append(plain(2));

    ByteBuffer expected = plain(2);
    BatchHeader.stamp(expected, 0, 1, partition.epoch());
    assertThat(batches(read(1))).containsExactly(expected);
  }

  @Test
  void givesABatchBackOnceAndNotAfterTheResult() {
    ByteBuffer batch = plain(1);
    AtomicInteger taken = new AtomicInteger();
    CompletableFuture<Integer> takenAtResult = new CompletableFuture<>();

    partition.append(
        batch,
        BatchInfo.of(batch, 0),
        1,
        taken::incrementAndGet,
        _ -> takenAtResult.complete(taken.get()));

    assertThat(get(takenAtResult)).isOne();
  }

  @Test
  void refusesAnEmptyBufferAsOverload() {
    CompletableFuture<AppendResult> result = new CompletableFuture<>();
    partition.append(ByteBuffer.allocate(0), BatchInfo.of(plain(1), 0), result::complete);

    assertRefused(get(result), Reason.OVERLOADED);
    assertThat(ends()).containsOnly(0L);
  }

  @Test
  void setsTheLogAppendTimeAndRepeatsItForADuplicate() throws IOException {
    long before = System.currentTimeMillis();
    BatchBuilder builder = builder().producer(PRODUCER, (short) 0, 0).logAppendTime(TIME - 60_000);
    ByteBuffer batch = records(builder, 0);
    ByteBuffer again = ByteBuffer.allocate(batch.remaining()).put(batch.duplicate()).flip();

    long time = ((Acked) append(batch)).logAppendTime();

    assertThat(time).isBetween(before, System.currentTimeMillis());
    assertThat(BatchHeader.maxTimestamp(batches(read(0)).getFirst(), 0)).isEqualTo(time);
    assertThat(append(again)).isEqualTo(new Acked(0, 0, true, time));
  }

  @Test
  void readsWholeBatchesFromTheOneThatHoldsTheOffset() throws IOException {
    for (int i = 0; i < 3; i++) {
      append(plain(2));
    }
    int batchBytes = plain(2).remaining();

    assertThat(baseOffsets(read(3))).containsExactly(2L, 4L);
    assertThat(baseOffsets(get(partition.read(0, 1)))).containsExactly(0L);
    assertThat(baseOffsets(get(partition.read(0, 3 * batchBytes - 1)))).containsExactly(0L, 2L);
    assertThat(read(6)).isEqualTo(new LogRead.AtEnd(6));
    assertThat(read(7)).isEqualTo(new LogRead.OutOfRange(0, 6));
    assertThat(partition.readableBytes(2, ALL_BYTES)).isEqualTo(2L * batchBytes);
    assertThat(partition.readableBytes(2, 10)).isEqualTo(10);
    assertThat(partition.readableBytes(6, ALL_BYTES)).isZero();
  }

  @Test
  void hidesRecordsBelowTheLogStart() throws IOException {
    append(records(builder(), 0, 5, 3));
    deleteBelow(1);

    assertThat(partition.logStartOffset()).isOne();
    assertThat(read(0)).isEqualTo(new LogRead.OutOfRange(1, 3));
    assertThat(baseOffsets(read(1))).containsExactly(0L);
    assertThat(partition.readableBytes(0, ALL_BYTES)).isZero();
    assertThat(get(partition.firstAtOrAfter(0))).map(RecordPosition::offset).contains(1L);
    assertThat(get(partition.maxTimestamp())).map(RecordPosition::offset).contains(2L);
    assertThat(append(plain(1))).isEqualTo(new Acked(3, 1, false));
  }

  @Test
  void findsTheFirstRecordAtATimeAndTheFirstWithTheLargest() {
    append(records(builder(), 30, 10));
    append(records(builder(), 20, 0, 0));
    int epoch = partition.epoch();

    assertThat(get(partition.firstAtOrAfter(TIME - 20)))
        .contains(new RecordPosition(1, TIME - 10, epoch));
    assertThat(get(partition.firstAtOrAfter(TIME + 1))).isEmpty();
    assertThat(get(partition.maxTimestamp())).contains(new RecordPosition(3, TIME, epoch));
  }

  @Test
  void wakesAReaderOnceWhenTheHighWatermarkPassesItsOffset() {
    AtomicInteger early = new AtomicInteger();
    AtomicInteger closed = new AtomicInteger();
    AtomicInteger late = new AtomicInteger();
    AtomicInteger passed = new AtomicInteger();
    partition.awaitBeyond(0, closed::incrementAndGet).close();
    try (var _ = partition.awaitBeyond(2, late::incrementAndGet);
        var _ = partition.awaitBeyond(0, early::incrementAndGet)) {
      append(plain(1));
      append(plain(1));
      eventually(() -> early.get() > 0);
      assertThat(late).hasValue(0);

      append(plain(1));
      eventually(() -> late.get() > 0);
    }
    partition.awaitBeyond(2, passed::incrementAndGet).close();

    assertThat(List.of(early.get(), late.get(), passed.get())).containsOnly(1);
    assertThat(closed).hasValue(0);
  }

  @Test
  void answersADuplicateWithItsOffsetUntilTenBatchesFollowIt() {
    for (int sequence = 0; sequence <= 10; sequence++) {
      assertThat(append(idempotent(0, sequence))).isEqualTo(written(sequence));
    }

    assertThat(append(idempotent(0, 1))).isEqualTo(new Acked(1, 0, true));
    assertThat(append(idempotent(0, 0))).isEqualTo(new Acked(-1, 0, true));
    assertThat(ends()).containsOnly(11L);
  }

  @Test
  void refusesAGapInTheSequence() {
    append(idempotent(0, 0));

    assertRefused(append(idempotent(0, 2)), Reason.OUT_OF_ORDER_SEQUENCE);
    assertThat(append(idempotent(0, 1))).isEqualTo(written(1));
  }

  @Test
  void aNewProducerEpochBeginsAtSequenceZeroAndFencesTheOldOne() {
    append(idempotent(0, 0));

    assertRefused(append(idempotent(1, 1)), Reason.OUT_OF_ORDER_SEQUENCE);
    assertThat(append(idempotent(1, 0))).isEqualTo(written(1));
    assertRefused(append(idempotent(0, 1)), Reason.PRODUCER_FENCED);
    assertThat(get(partition.producers()))
        .containsExactly(
            new ActiveProducer(new ProducerIdentity(PRODUCER, (short) 1), 0, TIME, -1, -1));
  }

  @Test
  void takesAnUnknownProducerInMidSequenceWhenItRepeatsItsEarliestBatch() {
    assertRefused(append(idempotent(0, 5), 1), Reason.OVERLOADED);
    assertRefused(append(idempotent(0, 6), 1), Reason.OVERLOADED);
    assertRefused(append(idempotent(0, 5), 2), Reason.OVERLOADED);

    assertThat(append(idempotent(0, 5), 2)).isEqualTo(written(0));
  }

  @Test
  void letsNoBatchPassAFirstOneThatTheListenerRefused() {
    CompletableFuture<Boolean> recorded = new CompletableFuture<>();
    partition.refused(BatchInfo.of(idempotent(0, 0), 0), () -> recorded.complete(true));
    get(recorded);

    assertRefused(append(idempotent(0, 1), 1), Reason.OUT_OF_ORDER_SEQUENCE);
    assertThat(append(idempotent(0, 0), 1)).isEqualTo(written(0));
  }

  @Test
  void anOpenTransactionHoldsCommittedReadersBack() throws IOException {
    ProducerIdentity producer = initProducer();
    append(plain(1));
    assertThat(appendTransactional(producer, 0)).isEqualTo(written(1));
    append(plain(1));
    CompletableFuture<Boolean> woken = new CompletableFuture<>();

    try (var _ = partition.awaitStableBeyond(1, () -> woken.complete(true))) {
      assertThat(ends()).containsExactly(1L, 3L, 3L);
      assertThat(baseOffsets(readCommitted(0, ALL_BYTES))).containsExactly(0L);
      assertThat(readCommitted(2, ALL_BYTES)).isEqualTo(new LogRead.AtEnd(1));
      assertThat(baseOffsets(read(0))).containsExactly(0L, 1L, 2L);
      assertThat(get(partition.producers()))
          .containsExactly(new ActiveProducer(producer, 0, TIME, -1, 1));
      assertThat(woken).isNotDone();

      end(producer, true);
      get(woken);
    }
    assertThat(baseOffsets(readCommitted(1, ALL_BYTES))).containsExactly(1L, 2L, 3L);
    assertThat(aborts(readCommitted(0, ALL_BYTES))).isEmpty();
  }

  @Test
  void aCommittedReadNamesTheAbortsThatItOverlaps() {
    ProducerIdentity producer = initProducer();
    append(plain(1));
    appendTransactional(producer, 0);
    appendTransactional(producer, 1);
    end(producer, false);
    append(plain(1));

    assertThat(aborts(readCommitted(2, 1)))
        .containsExactly(new AbortedTransaction(producer.id(), 1, 3));
    assertThat(aborts(readCommitted(0, 1))).isEmpty();
    assertThat(aborts(readCommitted(4, 1))).isEmpty();
    assertThat(aborts(read(0))).isEmpty();
  }

  @Test
  void aTransactionsMarkerBeginsTheNextProducerEpoch() {
    ProducerIdentity first = initProducer();
    appendTransactional(first, 0);
    ProducerIdentity second = end(first, true);

    assertThat(get(partition.producers())).map(ActiveProducer::producer).containsExactly(second);
    assertRefused(appendTransactional(first, 1), Reason.PRODUCER_FENCED);
    assertThat(ends()).containsOnly(2L);
  }

  @Test
  void aTransactionBeginsWithSequenceZero() {
    assertRefused(appendTransactional(initProducer(), 1), Reason.OUT_OF_ORDER_SEQUENCE);
  }

  @Test
  void refusesATransactionalBatchThatNamesNoTransaction() {
    AppendResult result = append(transactional(new ProducerIdentity(PRODUCER, (short) 0), 0));

    assertRefused(result, Reason.NOT_VERIFIED);
    assertThat(((AppendResult.Refused) result).transactionError())
        .isEqualTo(TransactionError.INVALID_TXN_STATE);
  }

  @Test
  void aDeletedPartitionWakesItsReadersAndServesNothing() {
    append(plain(1));
    CompletableFuture<Boolean> woken = new CompletableFuture<>();
    CompletableFuture<Boolean> wokenLater = new CompletableFuture<>();

    try (var _ = partition.awaitBeyond(1, () -> woken.complete(true))) {
      deleteTopic();
      get(woken);
    }
    partition.awaitBeyond(1, () -> wokenLater.complete(true)).close();

    assertThat(wokenLater).isDone();
    assertThat(read(0)).isInstanceOf(LogRead.Failed.class);
    assertRefused(append(plain(1)), Reason.UNKNOWN_PARTITION);
    assertThat(get(partition.confirmLeadership())).isFalse();
  }

  @Test
  void theCurrentEpochEndsAtTheHighWatermark() {
    append(plain(2));
    int epoch = partition.epoch();

    assertThat(partition.endOf(epoch)).isEqualTo(new EpochEnd(epoch, 2));
    assertThat(partition.endOf(epoch + 1)).isEqualTo(new EpochEnd(epoch, 2));
    assertThat(partition.endOf(0)).isNull();
  }

  @Test
  @Tag("full")
  void aNewEpochBeginsASegmentAndKeepsTheProducers() throws Exception {
    append(idempotent(0, 0));
    int first = partition.epoch();
    partition = beginEpoch();
    assertThat(append(idempotent(0, 1))).isEqualTo(written(1));

    assertThat(partition.epoch()).isGreaterThan(first);
    assertThat(partition.endOf(first)).isEqualTo(new EpochEnd(first, 1));
    assertThat(baseOffsets(read(0))).containsExactly(0L);
    assertThat(partition.readableBytes(0, ALL_BYTES)).isEqualTo(ALL_BYTES);
    assertThat(get(partition.firstAtOrAfter(0))).contains(new RecordPosition(0, TIME, first));
    assertThat(append(idempotent(0, 0))).isEqualTo(new Acked(0, 0, true));
  }
}
