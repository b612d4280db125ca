package io.floe.testsupport.log;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.floe.api.log.AppendResult;
import io.floe.api.log.AppendResult.Reason;
import io.floe.api.log.LogRead;
import io.floe.api.log.PartitionLog;
import io.floe.api.transaction.TransactionException;
import io.floe.api.transaction.TransactionalWrite;
import io.floe.model.NodeId;
import io.floe.model.PartitionId;
import io.floe.model.batch.BatchBuilder;
import io.floe.model.batch.BatchHeader;
import io.floe.model.batch.BatchInfo;
import io.floe.model.batch.BatchKind;
import io.floe.model.batch.BatchValidation;
import io.floe.model.batch.Compression;
import io.floe.model.batch.MarkerBatch;
import io.floe.model.batch.RecordHeader;
import io.floe.model.transaction.AbortedTransaction;
import io.floe.model.transaction.ActiveProducer;
import io.floe.model.transaction.Isolation;
import io.floe.model.transaction.Marker;
import io.floe.model.transaction.ProducerIdentity;
import io.floe.model.transaction.TransactionError;
import io.floe.model.transaction.VisibleBatches;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongUnaryOperator;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A partition on the heap, with faults on demand. `PartitionLogContract` in `actors` runs against
/// this class and a real partition; a rule that is added here needs a case there.
///
/// An append gets its offsets on the caller's thread, and is committed and answered on the log's.
/// One that breaks the rules of [PartitionLog] for callers ends with an [AssertionError].
///
/// Thread-safety: any thread.
public final class MemoryPartition implements PartitionLog {
  public volatile int batchesPerSegment = Integer.MAX_VALUE;
  public volatile Function<BatchInfo, Fate> fates = _ -> Fate.WRITTEN;

  /// Takes the place of a read's result whenever it gives one.
  public volatile Supplier<@Nullable LogRead> readFault = () -> null;

  /// Runs at the start of each read, on the reader's thread.
  public volatile Runnable beforeRead = () -> {};

  /// Wakes each wait at once although there is nothing to read, as a stopped partition does.
  public volatile boolean standsStill;

  public final AtomicInteger reads = new AtomicInteger();
  public final AtomicInteger appends = new AtomicInteger();

  /// The largest number of appends that were unanswered at one time.
  public final AtomicInteger onTheWayMax = new AtomicInteger();

  /// Of each append that was given a [Fate].
  public final List<Integer> baseSequences = new CopyOnWriteArrayList<>();

  private final MemoryLog log;
  private final PartitionId id;
  private final StoredBatches batches;
  private final MemoryProducers producers = new MemoryProducers();
  private final List<MemoryWait> waits = new ArrayList<>();
  private final AtomicInteger transfers = new AtomicInteger();
  private final AtomicInteger onTheWay = new AtomicInteger();
  private final List<Runnable> heldCommits = new ArrayList<>();
  private final List<Runnable> heldAnswers = new ArrayList<>();
  private long logStartOffset;
  private long committedEnd;
  private boolean isDeleted;

  private boolean isHoldingCommits;
  private boolean isHoldingAnswers;
  private boolean isForgettingOffset;
  private long highWatermarkMax = Long.MAX_VALUE;
  private long durableHere = Long.MAX_VALUE;
  private long damagedBelow;
  private List<NodeId> holders = List.of();
  private @Nullable Long toldLogEnd;
  private @Nullable Reason refusal;
  private volatile CompletableFuture<Boolean> peer = CompletableFuture.completedFuture(true);
  private volatile boolean isGivingBackAtOnce;
  private volatile boolean isDeposed;
  private volatile String appendThread = "";
  private volatile @Nullable Error appendError;
  private volatile @Nullable TransactionError verificationError;
  private volatile @Nullable TransactionalWrite lastWrite;

  MemoryPartition(MemoryLog log, PartitionId id, int epoch) {
    this.log = log;
    this.id = id;
    batches = new StoredBatches(epoch);
  }

  // Contents

  /// Stores and commits any batch, without the checks of an append.
  public synchronized void load(ByteBuffer batch) {
    StoredBatches.Batch stored = batches.add(batch, batchesPerSegment);
    producers.add(BatchInfo.of(stored.bytes(), 0), stored.baseOffset(), AppendResult.Acked.NO_TIME);
    committed(stored.nextOffset());
  }

  /// Writes records whose value is their offset and whose timestamp is `timestampOf(offset)`.
  public synchronized void fill(
      int records, int recordsPerBatch, Compression compression, LongUnaryOperator timestampOf) {
    BatchBuilder builder = NumberedBatches.builder(compression);
    long end = batches.endOffset() + records;
    for (long base = batches.endOffset(); base < end; base += recordsPerBatch) {
      long next = Math.min(end, base + recordsPerBatch);
      load(NumberedBatches.of(builder.begin(base), base, next, timestampOf));
    }
  }

  public void fill(int records, int recordsPerBatch) {
    fill(records, recordsPerBatch, Compression.NONE, offset -> 1_000_000 + offset);
  }

  /// Writes what compaction leaves of so many offsets, if it keeps the records at these deltas.
  public synchronized void fillCompacted(int offsets, Integer... kept) {
    NumberedBatches.compacted(batches.endOffset(), offsets, List.of(kept)).forEach(this::load);
  }

  /// Writes one batch of a producer's transaction, with the offsets as values.
  public synchronized void fillTransactional(long producerId, int records) {
    long base = batches.endOffset();
    BatchBuilder builder = NumberedBatches.builder(Compression.NONE);
    builder.begin(base).producer(producerId, (short) 0, 0).transactional();
    load(NumberedBatches.of(builder, base, base + records, _ -> 1));
  }

  public void fillOne(@Nullable String key, @Nullable String value, List<RecordHeader> headers) {
    BatchBuilder builder = NumberedBatches.builder(Compression.NONE).begin(0);
    builder.append(
        1,
        key == null ? null : UTF_8.encode(key),
        value == null ? null : UTF_8.encode(value),
        headers);
    load(builder.build());
  }

  /// Writes a marker for the producer's epoch 0.
  public void endTransaction(long producerId, boolean isCommit) {
    load(MarkerBatch.build(producerId, (short) 0, isCommit, 0, 1));
  }

  /// Ends the open transactions without markers. Committed reads name these aborts from now on.
  public synchronized void endTransactions(AbortedTransaction... named) {
    producers.endTransactions(List.of(named));
    wake();
  }

  public synchronized void deleteBelow(long offset) {
    logStartOffset = offset;
  }

  /// Moves the end: back, as on a follower that trails; or forward, over a forced seal's gap.
  public synchronized void endAt(long offset) {
    batches.endAt(offset);
    committedEnd = offset;
  }

  /// Loses the records from an offset on, as in a power failure, and writes others in a new epoch.
  public synchronized void replaceFrom(long offset, int records) {
    endAt(offset);
    newEpoch();
    fill(records, 5);
  }

  public synchronized void newEpoch() {
    newEpoch(epoch() + 1);
  }

  public synchronized void newEpoch(int epoch) {
    batches.beginEpoch(epoch);
    wakeAll();
  }

  synchronized void delete() {
    isDeleted = true;
    wakeAll();
  }

  // Faults of appends

  /// From now on appends are refused, or with null accepted again.
  public synchronized void refuse(@Nullable Reason reason) {
    refusal = reason;
  }

  /// From now on appends throw this.
  public void failAppends(Error error) {
    appendError = error;
  }

  /// From now on transactional batches are not verified.
  public void failVerification(TransactionError error) {
    verificationError = error;
  }

  /// The next batch is stored, and answered as a duplicate whose offset is forgotten.
  public synchronized void forgetNextOffset() {
    isForgettingOffset = true;
  }

  /// From now on a batch belongs to its caller again before it is committed.
  public void giveBackAtOnce() {
    isGivingBackAtOnce = true;
  }

  /// Batches are stored, but neither committed nor answered until [#commitHeld].
  public synchronized void holdCommits() {
    isHoldingCommits = true;
  }

  public synchronized void commitHeld() {
    isHoldingCommits = false;
    heldCommits.forEach(log.thread::execute);
    heldCommits.clear();
  }

  /// Commits the oldest batch that waits; the others go on waiting.
  public synchronized void commitOneHeld() {
    log.thread.execute(heldCommits.removeFirst());
  }

  public synchronized int heldCommits() {
    return heldCommits.size();
  }

  /// Batches are committed or refused, but not answered until [#releaseAnswers].
  public synchronized void holdAnswers() {
    isHoldingAnswers = true;
  }

  public synchronized int answersHeld() {
    return heldAnswers.size();
  }

  public synchronized void releaseAnswers() {
    release(heldAnswers);
  }

  /// As if each answer had overtaken those before it.
  public synchronized void releaseAnswersLastFirst() {
    release(heldAnswers.reversed());
  }

  private void release(List<Runnable> answers) {
    isHoldingAnswers = false;
    answers.forEach(log.thread::execute);
    answers.clear();
  }

  // Faults of reads

  /// From now on reads find this, or with null the log again.
  public void readAs(@Nullable LogRead read) {
    readFault = () -> read;
  }

  /// From now on reads throw this, or with null succeed again.
  public void failReads(@Nullable Error error) {
    beforeRead =
        () -> {
          if (error != null) {
            throw error;
          }
        };
  }

  /// The records below the offset are damaged on all replicas.
  public synchronized void damageBelow(long offset) {
    damagedBelow = offset;
  }

  /// Flips a bit in the payload of the batch that holds the offset.
  public synchronized void flipBitAt(long offset) {
    ByteBuffer bytes = batches.between(offset, Long.MAX_VALUE).getFirst().bytes();
    int last = bytes.limit() - 1;
    bytes.put(last, (byte) (bytes.get(last) ^ 1));
  }

  /// From now on reads and lookups wait, as for a silent peer, until the result is completed.
  public CompletableFuture<Boolean> waitForPeer() {
    peer = new CompletableFuture<>();
    return peer;
  }

  /// Keeps the high watermark at or below the offset.
  public synchronized void holdHighWatermark(long offset) {
    highWatermarkMax = offset;
    wake();
  }

  /// Only other nodes have synced the committed records from this offset on.
  public synchronized void durableHere(long offset) {
    durableHere = offset;
    wake();
  }

  /// What [#logEndOffset] returns from now on: it may still be that of the previous writer.
  public synchronized void tellLogEnd(long offset) {
    toldLogEnd = offset;
  }

  /// Other nodes that have all records.
  public synchronized void heldBy(NodeId... nodes) {
    holders = List.of(nodes);
  }

  /// From now on no quorum confirms that this node leads the partition.
  public void depose() {
    isDeposed = true;
  }

  // Observations

  /// All batches, also those below the log start. The buffers share the partition's memory.
  public synchronized List<ByteBuffer> stored() {
    return batches.all().stream().map(batch -> batch.bytes().duplicate()).toList();
  }

  /// The values of the log, in order.
  public synchronized List<String> values() {
    return NumberedBatches.values(batches.between(logStartOffset, Long.MAX_VALUE));
  }

  /// The values that a committed reader gets.
  public synchronized List<String> committedValues() {
    VisibleBatches visible = VisibleBatches.of(producers.aborts(0, Long.MAX_VALUE));
    return NumberedBatches.values(
        batches.between(logStartOffset, lastStableOffset()).stream()
            .filter(batch -> visible.contains(batch.bytes(), 0))
            .toList());
  }

  /// The name of the thread that appended last.
  public String appendThread() {
    return appendThread;
  }

  /// The transaction that the last transactional batch named.
  public @Nullable TransactionalWrite lastWrite() {
    return lastWrite;
  }

  /// How often a slice was asked to send itself, as with sendfile.
  public int transfers() {
    return transfers.get();
  }

  /// Waits that are neither woken nor closed.
  public synchronized int openWaits() {
    return waits.size();
  }

  // PartitionLog: state

  @Override
  public PartitionId id() {
    return id;
  }

  @Override
  public synchronized int epoch() {
    return batches.epoch();
  }

  @Override
  public synchronized long logStartOffset() {
    return logStartOffset;
  }

  @Override
  public synchronized long highWatermark() {
    return Math.min(committedEnd, highWatermarkMax);
  }

  @Override
  public synchronized long lastStableOffset() {
    return Math.max(logStartOffset, Math.min(highWatermark(), producers.firstOpenOffset()));
  }

  @Override
  public CompletableFuture<Long> exactLastStableOffset() {
    return CompletableFuture.completedFuture(lastStableOffset());
  }

  @Override
  public synchronized long logEndOffset() {
    return toldLogEnd == null ? batches.endOffset() : toldLogEnd;
  }

  @Override
  public synchronized CompletionStage<Boolean> confirmLeadership() {
    return CompletableFuture.completedStage(!isDeposed && !isDeleted);
  }

  @Override
  public synchronized List<NodeId> holders(long offset) {
    return offset >= logStartOffset && offset < highWatermark() ? holders : List.of();
  }

  @Override
  public synchronized @Nullable EpochEnd endOf(int epoch) {
    return batches.endOf(epoch, highWatermark());
  }

  @Override
  public synchronized CompletionStage<List<ActiveProducer>> producers() {
    return CompletableFuture.completedStage(producers.active());
  }

  // PartitionLog: appends

  @Override
  public void append(ByteBuffer batch, BatchInfo info, Consumer<AppendResult> onResult) {
    append(batch, info, 0, () -> {}, onResult);
  }

  @Override
  public void append(
      ByteBuffer batch,
      BatchInfo info,
      long connection,
      Runnable onTaken,
      Consumer<AppendResult> onResult) {
    Append append = new Append(batch, info, connection, onTaken, onResult);
    if (info.kind() == BatchKind.PLAIN) {
      write(append);
    } else {
      append.refuse(Reason.NOT_VERIFIED, "not a plain batch", TransactionError.INVALID_TXN_STATE);
    }
  }

  @Override
  public void appendTransactional(
      ByteBuffer batch,
      BatchInfo info,
      TransactionalWrite write,
      long connection,
      Runnable onTaken,
      Consumer<AppendResult> onResult) {
    lastWrite = write;
    Append append = new Append(batch, info, connection, onTaken, onResult);
    TransactionError injected = verificationError;
    if (injected != null) {
      append.refuse(Reason.NOT_VERIFIED, "refused by the test", injected);
      return;
    }
    ProducerIdentity producer = new ProducerIdentity(info.producerId(), info.producerEpoch());
    AppendResult early = checkBeforeVerification(info, write);
    if (early != null) {
      append.answerLater(early);
      return;
    }
    try {
      log.inTransaction(write, producer, this, () -> write(append));
    } catch (TransactionException e) {
      append.refuse(Reason.NOT_VERIFIED, String.valueOf(e.getMessage()), e.error());
    }
  }

  private synchronized @Nullable AppendResult checkBeforeVerification(
      BatchInfo info, TransactionalWrite write) {
    return producers.checkBeforeVerification(info, write.addsPartition());
  }

  @Override
  public synchronized void refused(BatchInfo first, Runnable onRecorded) {
    producers.refused(first);
    log.thread.execute(onRecorded);
  }

  @Override
  public void appendMarker(Marker marker, Consumer<AppendResult> onResult) {
    throw new UnsupportedOperationException("only a real coordinator appends markers");
  }

  @Override
  public CompletionStage<Boolean> resolveTransaction(long producerId) {
    endTransactions();
    return CompletableFuture.completedStage(false);
  }

  private synchronized void write(Append append) {
    BatchInfo info = append.info;
    if (isDeleted) {
      append.refuse(Reason.UNKNOWN_PARTITION, "partition " + id + " is deleted", null);
      return;
    }
    Reason reason = append.bytes.hasRemaining() ? refusal : Reason.OVERLOADED;
    if (reason != null) {
      producers.refused(info);
      append.refuse(reason, "refused by the test: " + reason, null);
      return;
    }
    baseSequences.add(info.baseSequence());
    Fate fate = fates.apply(info);
    AppendResult result = fate.reachesLog() ? store(append) : fate.result();
    if (result instanceof AppendResult.Acked) {
      commit(
          append,
          fate == Fate.WRITTEN
              ? result
              : new AppendResult.Unknown("injected: the batch is written"));
    } else if (result != null) {
      append.answerLater(result);
    }
  }

  private AppendResult store(Append append) {
    AppendResult known = producers.check(append.info, append.connection, logStartOffset);
    if (known != null) {
      return known;
    }
    StoredBatches.Batch stored = batches.add(append.bytes, batchesPerSegment);
    long time = AppendResult.Acked.NO_TIME;
    if (BatchHeader.isLogAppendTime(stored.bytes(), 0)) {
      time = System.currentTimeMillis();
      BatchHeader.setLogAppendTime(stored.bytes(), 0, time);
    }
    producers.add(append.info, stored.baseOffset(), time);
    boolean isForgotten = isForgettingOffset;
    isForgettingOffset = false;
    return new AppendResult.Acked(
        isForgotten ? -1 : stored.baseOffset(), logStartOffset, isForgotten, time);
  }

  private void commit(Append append, AppendResult result) {
    long end = batches.endOffset();
    Runnable commit =
        () -> {
          committed(end);
          append.answer(result);
        };
    if (isHoldingCommits) {
      heldCommits.add(commit);
    } else {
      log.thread.execute(commit);
    }
  }

  private synchronized void committed(long end) {
    committedEnd = Math.max(committedEnd, end);
    wake();
  }

  /// One append, from the call to its answer.
  private final class Append {
    final ByteBuffer bytes;
    final BatchInfo info;
    final long connection;
    private final Consumer<AppendResult> onResult;
    private final Runnable giveBack;

    Append(
        ByteBuffer batch,
        BatchInfo info,
        long connection,
        Runnable onTaken,
        Consumer<AppendResult> onResult) {
      appendThread = Thread.currentThread().getName();
      Error injected = appendError;
      if (injected != null) {
        throw injected;
      }
      ByteBuffer lent = batch.duplicate();
      ByteBuffer copy = ByteBuffer.allocate(lent.remaining()).put(lent.duplicate()).flip();
      if (copy.hasRemaining()) {
        checkValid(copy, info);
      }
      this.bytes = copy;
      this.info = info;
      this.connection = connection;
      this.onResult = onResult;
      appends.incrementAndGet();
      onTheWayMax.accumulateAndGet(onTheWay.incrementAndGet(), Math::max);
      if (isGivingBackAtOnce) {
        onTaken.run();
        giveBack = () -> {};
      } else {
        giveBack =
            () -> {
              if (!lent.equals(copy)) {
                throw new AssertionError("the caller changed a batch that belonged to the log");
              }
              onTaken.run();
            };
      }
    }

    private static void checkValid(ByteBuffer batch, BatchInfo info) {
      var check =
          BatchValidation.check(batch, 0, Integer.MAX_VALUE, BatchValidation.Origin.INTERNAL);
      if (!(check instanceof BatchValidation.Valid valid) || !valid.info().equals(info)) {
        throw new AssertionError("a batch that was appended as " + info + " is " + check);
      }
    }

    void refuse(Reason reason, String message, @Nullable TransactionError error) {
      answerLater(new AppendResult.Refused(reason, message, error));
    }

    void answerLater(AppendResult result) {
      log.thread.execute(() -> answer(result));
    }

    void answer(AppendResult result) {
      Runnable answer =
          () -> {
            onTheWay.decrementAndGet();
            giveBack.run();
            onResult.accept(result);
          };
      synchronized (MemoryPartition.this) {
        if (isHoldingAnswers) {
          heldAnswers.add(answer);
          return;
        }
      }
      answer.run();
    }
  }

  // PartitionLog: reads

  @Override
  public CompletableFuture<LogRead> read(long offset, int maxBytes) {
    return read(offset, maxBytes, Isolation.READ_UNCOMMITTED);
  }

  @Override
  public CompletableFuture<LogRead> read(long offset, int maxBytes, Isolation isolation) {
    return afterPeer(
        () -> {
          reads.incrementAndGet();
          beforeRead.run();
          LogRead fault = readFault.get();
          return fault == null ? readNow(offset, maxBytes, isolation) : fault;
        });
  }

  private synchronized LogRead readNow(long offset, int maxBytes, Isolation isolation) {
    if (isDeleted) {
      return new LogRead.Failed("partition " + id + " is deleted");
    }
    // A newer leader may already have exposed an offset beyond this node's log end.
    if (offset < logStartOffset || (offset > batches.endOffset() && !isDeposed)) {
      return new LogRead.OutOfRange(logStartOffset, logEndOffset());
    }
    if (offset < damagedBelow) {
      return new LogRead.Damaged(damagedBelow, "offsets before " + damagedBelow + " are damaged");
    }
    long end = readableEnd(isolation);
    List<StoredBatches.Batch> found = batches.read(offset, end, maxBytes);
    if (found.isEmpty()) {
      return new LogRead.AtEnd(end);
    }
    long next = found.getLast().nextOffset();
    return new LogRead.Batches(
        new MemorySlice(log, transfers, found),
        next,
        isolation == Isolation.READ_COMMITTED ? producers.aborts(offset, next) : List.of());
  }

  private long readableEnd(Isolation isolation) {
    return Math.min(
        durableHere, isolation == Isolation.READ_COMMITTED ? lastStableOffset() : highWatermark());
  }

  private <T> CompletableFuture<T> afterPeer(Supplier<T> result) {
    return peer.isDone()
        ? CompletableFuture.completedFuture(result.get())
        : peer.thenApply(_ -> result.get());
  }

  @Override
  public synchronized long readableBytes(long offset, long limitBytes) {
    return isDeleted || offset < logStartOffset
        ? 0
        : batches.readableBytes(offset, readableEnd(Isolation.READ_UNCOMMITTED), limitBytes);
  }

  @Override
  public CompletableFuture<Optional<RecordPosition>> firstAtOrAfter(long timestamp) {
    return afterPeer(() -> records().filter(each -> each.timestamp() >= timestamp).findFirst());
  }

  @Override
  public CompletableFuture<Optional<RecordPosition>> maxTimestamp() {
    return afterPeer(
        () -> records().reduce((best, next) -> next.timestamp() > best.timestamp() ? next : best));
  }

  private synchronized Stream<RecordPosition> records() {
    return batches.records(logStartOffset, readableEnd(Isolation.READ_UNCOMMITTED)).stream();
  }

  // PartitionLog: waits

  @Override
  public Wait awaitBeyond(long offset, Runnable wake) {
    return await(new MemoryWait(offset, Isolation.READ_UNCOMMITTED, wake));
  }

  @Override
  public Wait awaitStableBeyond(long offset, Runnable wake) {
    return await(new MemoryWait(offset, Isolation.READ_COMMITTED, wake));
  }

  private Wait await(MemoryWait wait) {
    synchronized (this) {
      log.unclosedWaits.incrementAndGet();
      if (!wait.isDue() && !standsStill && !isDeleted) {
        waits.add(wait);
        return wait;
      }
    }
    wait.wake.run();
    return wait;
  }

  private void wake() {
    for (MemoryWait wait : List.copyOf(waits)) {
      if (wait.isDue()) {
        waits.remove(wait);
        log.thread.execute(wait.wake);
      }
    }
  }

  /// Wakes every reader, as a partition does when it moves or stops.
  public synchronized void wakeAll() {
    waits.forEach(wait -> log.thread.execute(wait.wake));
    waits.clear();
  }

  private final class MemoryWait implements Wait {
    private final long offset;
    private final Isolation isolation;
    private final Runnable wake;
    private boolean isClosed;

    MemoryWait(long offset, Isolation isolation, Runnable wake) {
      this.offset = offset;
      this.isolation = isolation;
      this.wake = wake;
    }

    /// A gap wakes no reader.
    boolean isDue() {
      return !batches.between(offset, readableEnd(isolation)).isEmpty();
    }

    @Override
    public void close() {
      synchronized (MemoryPartition.this) {
        waits.remove(this);
        if (!isClosed) {
          isClosed = true;
          log.unclosedWaits.decrementAndGet();
        }
      }
    }
  }
}
