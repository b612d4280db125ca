package io.floe.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.api.log.AppendResult;
import io.floe.api.log.LogRead;
import io.floe.api.log.PartitionLog;
import io.floe.api.transaction.TransactionException;
import io.floe.api.transaction.TransactionalWrite;
import io.floe.model.LogSlice;
import io.floe.model.NodeId;
import io.floe.model.PartitionId;
import io.floe.model.batch.BatchBuilder;
import io.floe.model.batch.BatchHeader;
import io.floe.model.batch.BatchInfo;
import io.floe.model.batch.BatchKind;
import io.floe.model.batch.BatchReader;
import io.floe.model.batch.BatchValidation;
import io.floe.model.batch.Compression;
import io.floe.model.batch.MarkerBatch;
import io.floe.model.batch.RecordCursor;
import io.floe.model.transaction.AbortedTransaction;
import io.floe.model.transaction.ActiveProducer;
import io.floe.model.transaction.Isolation;
import io.floe.model.transaction.Marker;
import io.floe.model.transaction.ProducerIdentity;
import io.floe.model.transaction.TransactionError;
import io.floe.model.transaction.VisibleBatches;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.WritableByteChannel;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongUnaryOperator;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A partition in memory: segments that roll, a producer table that keeps the last 5 batches, and
/// faults on demand.
final class InMemoryPartition implements PartitionLog {
  private static final int REMEMBERED_BATCHES = 5;

  /// What becomes of one append.
  enum Fate {
    WRITTEN,
    OVERLOADED,
    NOT_WRITER,
    NO_SPACE,
    STORE_FAILED,
    PRODUCER_FENCED,
    CONCURRENT_TRANSACTIONS,
    UNKNOWN_AND_WRITTEN,
    UNKNOWN_AND_LOST,
    NEVER_ANSWERED
  }

  record Stored(ByteBuffer bytes, long baseOffset, long nextOffset, int segment) {}

  private record Remembered(int baseSequence, int lastSequence, long baseOffset) {}

  private record Waiting(long offset, Isolation isolation, Runnable wake) {}

  private final InMemoryLog log;
  private final PartitionId id;
  private volatile CompletableFuture<Boolean> peer = CompletableFuture.completedFuture(true);
  private final List<Stored> batches = new ArrayList<>();
  private final Map<Long, ArrayDeque<Remembered>> producers = new HashMap<>();
  private final List<Waiting> waiting = new ArrayList<>();
  private final BatchBuilder builder = new BatchBuilder(Compression.NONE, Integer.MAX_VALUE);
  private final List<Runnable> heldAnswers = new ArrayList<>();

  /// The first offset of each open transaction, by producer id.
  private final Map<Long, Long> open = new HashMap<>();

  private final List<AbortedTransaction> aborts = new ArrayList<>();
  private boolean holdsAnswers;
  private long logStartOffset;
  private long heldHighWatermark = Long.MAX_VALUE;
  private int segment;
  private int batchesInSegment;
  private int epoch = 1;

  volatile int batchesPerSegment = Integer.MAX_VALUE;
  volatile Function<BatchInfo, Fate> fates = info -> Fate.WRITTEN;

  /// Answers instead of the log when it gives something.
  volatile Supplier<@Nullable LogRead> readFault = () -> null;

  /// Runs at the begin of each read, on the reader's thread.
  volatile Runnable beforeRead = () -> {};

  /// A partition that stands still wakes at once though there is nothing.
  volatile boolean standsStill;

  final AtomicInteger reads = new AtomicInteger();
  final AtomicInteger appends = new AtomicInteger();
  final AtomicInteger onTheWay = new AtomicInteger();
  final AtomicInteger onTheWayMax = new AtomicInteger();
  final List<Integer> baseSequences = new CopyOnWriteArrayList<>();

  InMemoryPartition(InMemoryLog log, PartitionId id) {
    this.log = log;
    this.id = id;
  }

  // ---- what tests do

  /// Writes records whose value is their offset and whose timestamp is `timestampOf(offset)`.
  synchronized void fill(
      int records, int recordsPerBatch, Compression compression, LongUnaryOperator timestampOf) {
    BatchBuilder filling = new BatchBuilder(compression, Integer.MAX_VALUE);
    long end = logEndOffset() + records;
    while (logEndOffset() < end) {
      long base = logEndOffset();
      filling.begin(base);
      for (long at = base; at < Math.min(end, base + recordsPerBatch); at++) {
        filling.append(timestampOf.applyAsLong(at), null, utf8(Long.toString(at)));
      }
      store(filling.build());
    }
    wake();
  }

  void fill(int records, int recordsPerBatch) {
    fill(records, recordsPerBatch, Compression.NONE, offset -> 1_000_000 + offset);
  }

  /// Writes what compaction leaves of so many offsets: the records at these deltas, with their
  /// offsets as values, and an empty batch for the offsets after them.
  synchronized void fillCompacted(int offsets, Integer... kept) {
    long base = logEndOffset();
    builder.begin(base);
    for (int i = 0; i < offsets; i++) {
      builder.append(1, null, utf8(Long.toString(base + i)));
    }
    RecordCursor record = new BatchReader(1 << 20).open(builder.build(), 0);
    BatchBuilder survivors = new BatchBuilder(Compression.NONE, Integer.MAX_VALUE).begin(base);
    while (record.next()) {
      if (List.of(kept).contains((int) (record.offset() - base))) {
        survivors.copy(record);
      }
    }
    if (!survivors.isEmpty()) {
      store(survivors.build());
    }
    long end = logEndOffset();
    if (end < base + offsets) {
      store(survivors.begin(end).buildEmpty((int) (base + offsets - end)));
    }
    wake();
  }

  /// Writes one batch of a producer's transaction, with the offsets as values.
  synchronized void fillTransactional(long producerId, int records) {
    long base = logEndOffset();
    builder.begin(base).producer(producerId, (short) 0, 0).transactional();
    for (int i = 0; i < records; i++) {
      builder.append(1, null, utf8(Long.toString(base + i)));
    }
    store(builder.build());
    wake();
  }

  /// Writes a marker. The producer's sequences start again.
  synchronized void endTransaction(long producerId, boolean isCommit) {
    Long first = open.remove(producerId);
    if (first != null && !isCommit) {
      aborts.add(new AbortedTransaction(producerId, first, logEndOffset()));
    }
    producers.remove(producerId);
    store(MarkerBatch.build(producerId, (short) 0, isCommit, 0, 1));
    wake();
  }

  synchronized void fillOne(@Nullable String key, @Nullable String value, List<Header> headers) {
    builder.begin(logEndOffset());
    builder.append(
        1,
        key == null ? null : utf8(key),
        value == null ? null : utf8(value),
        headers.stream()
            .map(
                header -> {
                  byte[] bytes = header.value();
                  return new io.floe.model.batch.RecordHeader(
                      header.key(), bytes == null ? null : ByteBuffer.wrap(bytes));
                })
            .toList());
    store(builder.build());
    wake();
  }

  /// Flips a bit in the payload of the batch that holds the offset.
  synchronized void flipBitAt(long offset) {
    for (Stored stored : batches) {
      if (stored.nextOffset() > offset) {
        int at = stored.bytes().capacity() - 1;
        stored.bytes().put(at, (byte) (stored.bytes().get(at) ^ 1));
        return;
      }
    }
  }

  synchronized void deleteBefore(long offset) {
    logStartOffset = offset;
    batches.removeIf(stored -> stored.nextOffset() <= offset);
  }

  /// Loses what lies behind an offset, as all copies do when the power goes; others write there.
  synchronized void replaceFrom(long offset, int records) {
    batches.removeIf(stored -> stored.baseOffset() >= offset);
    newEpoch();
    fill(records, 5);
  }

  synchronized void newEpoch() {
    epoch++;
    segment++;
    batchesInSegment = 0;
    wakeAll();
  }

  synchronized void holdHighWatermark(long offset) {
    heldHighWatermark = offset;
    wake();
  }

  synchronized void holdAnswers() {
    holdsAnswers = true;
  }

  synchronized int answersHeld() {
    return heldAnswers.size();
  }

  void releaseAnswers() {
    release(takeAnswers());
  }

  /// As if each had overtaken those before it.
  void releaseAnswersLastFirst() {
    release(takeAnswers().reversed());
  }

  private synchronized List<Runnable> takeAnswers() {
    holdsAnswers = false;
    List<Runnable> taken = List.copyOf(heldAnswers);
    heldAnswers.clear();
    return taken;
  }

  private void release(List<Runnable> answers) {
    answers.forEach(log.thread::execute);
  }

  synchronized List<Stored> stored() {
    return List.copyOf(batches);
  }

  /// All values in the log, in order.
  synchronized List<String> values() {
    return values(_ -> true);
  }

  /// The values that a committed reader gets.
  synchronized List<String> committedValues() {
    VisibleBatches visible = VisibleBatches.of(aborts);
    return values(
        stored -> stored.baseOffset() < lastStableOffset() && visible.contains(stored.bytes(), 0));
  }

  private List<String> values(Predicate<Stored> filter) {
    List<String> values = new ArrayList<>();
    BatchReader reader = new BatchReader(1 << 20);
    for (Stored stored : batches.stream().filter(filter).toList()) {
      RecordCursor cursor = reader.open(stored.bytes(), 0);
      while (cursor.next()) {
        ByteBuffer value = cursor.value();
        values.add(value == null ? "null" : StandardCharsets.UTF_8.decode(value).toString());
      }
    }
    return values;
  }

  private static ByteBuffer utf8(String text) {
    return ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8));
  }

  private void store(ByteBuffer batch) {
    if (batchesInSegment >= batchesPerSegment) {
      segment++;
      batchesInSegment = 0;
    }
    batchesInSegment++;
    ByteBuffer copy = ByteBuffer.allocate(batch.remaining());
    copy.put(0, batch, batch.position(), batch.remaining());
    long base = logEndOffset();
    BatchHeader.stamp(copy, 0, base, epoch);
    if (MarkerBatch.kind(copy, 0) == BatchKind.TRANSACTIONAL) {
      open.putIfAbsent(BatchHeader.producerId(copy, 0), base);
    }
    batches.add(new Stored(copy, base, BatchHeader.nextOffset(copy, 0), segment));
  }

  // ---- PartitionLog

  @Override
  public List<NodeId> holders(long offset) {
    throw new AssertionError("not used by the client");
  }

  @Override
  public void append(
      ByteBuffer batch,
      BatchInfo info,
      long connection,
      Runnable onTaken,
      Consumer<AppendResult> onResult) {
    throw new AssertionError("not used by the client");
  }

  @Override
  public void appendMarker(Marker marker, Consumer<AppendResult> onResult) {
    throw new AssertionError("not used by the client");
  }

  @Override
  public CompletionStage<Boolean> resolveTransaction(long producerId) {
    throw new AssertionError("not used by the client");
  }

  @Override
  public CompletionStage<List<ActiveProducer>> producers() {
    throw new AssertionError("not used by the client");
  }

  @Override
  public CompletionStage<Boolean> confirmLeadership() {
    return CompletableFuture.completedStage(true);
  }

  @Override
  public void refused(BatchInfo first, Runnable onRecorded) {
    onRecorded.run();
  }

  @Override
  public PartitionId id() {
    return id;
  }

  @Override
  public synchronized int epoch() {
    return epoch;
  }

  @Override
  public synchronized long logStartOffset() {
    return logStartOffset;
  }

  @Override
  public synchronized long highWatermark() {
    return Math.min(logEndOffset(), heldHighWatermark);
  }

  @Override
  public synchronized long logEndOffset() {
    return batches.isEmpty() ? logStartOffset : batches.getLast().nextOffset();
  }

  @Override
  public void append(ByteBuffer batch, BatchInfo info, Consumer<AppendResult> onResult) {
    assertThat(info.kind()).isEqualTo(BatchKind.PLAIN);
    submit(batch, info, () -> resultOf(batch, info), onResult);
  }

  @Override
  public void appendTransactional(
      ByteBuffer batch,
      BatchInfo info,
      TransactionalWrite write,
      long connection,
      Runnable onTaken,
      Consumer<AppendResult> onResult) {
    assertThat(write.addsPartition()).isTrue();
    ProducerIdentity producer = new ProducerIdentity(info.producerId(), info.producerEpoch());
    Supplier<AppendResult> verified =
        () -> {
          try {
            return log.transactions.write(
                write.transactionalId(), producer, this, () -> resultOf(batch, info));
          } catch (TransactionException e) {
            return new AppendResult.Refused(
                AppendResult.Reason.NOT_VERIFIED, e.getMessage(), e.error());
          } finally {
            onTaken.run();
          }
        };
    submit(batch, info, verified, onResult);
  }

  private void submit(
      ByteBuffer batch,
      BatchInfo info,
      Supplier<AppendResult> write,
      Consumer<AppendResult> onResult) {
    if (!(BatchValidation.check(
            batch, batch.position(), Integer.MAX_VALUE, BatchValidation.Origin.INTERNAL)
        instanceof BatchValidation.Valid valid)) {
      throw new AssertionError("an invalid batch was appended");
    }
    if (!valid.info().equals(info)) {
      throw new AssertionError(info + " does not describe the batch: " + valid.info());
    }
    appends.incrementAndGet();
    onTheWayMax.accumulateAndGet(onTheWay.incrementAndGet(), Math::max);
    log.thread.execute(
        () -> {
          AppendResult result = write.get();
          if (result == null) {
            return;
          }
          Runnable answer =
              () -> {
                onTheWay.decrementAndGet();
                onResult.accept(result);
              };
          synchronized (this) {
            if (holdsAnswers) {
              heldAnswers.add(answer);
              return;
            }
          }
          answer.run();
        });
  }

  private synchronized @Nullable AppendResult resultOf(ByteBuffer batch, BatchInfo info) {
    baseSequences.add(info.baseSequence());
    Fate fate = fates.apply(info);
    return switch (fate) {
      case WRITTEN -> write(batch, info);
      case OVERLOADED -> refused(AppendResult.Reason.OVERLOADED);
      case NOT_WRITER -> refused(AppendResult.Reason.NOT_WRITER);
      case NO_SPACE -> refused(AppendResult.Reason.NO_SPACE);
      case STORE_FAILED -> refused(AppendResult.Reason.STORE_FAILED);
      case PRODUCER_FENCED -> refused(AppendResult.Reason.PRODUCER_FENCED);
      case CONCURRENT_TRANSACTIONS ->
          new AppendResult.Refused(
              AppendResult.Reason.NOT_VERIFIED,
              "injected",
              TransactionError.CONCURRENT_TRANSACTIONS);
      case UNKNOWN_AND_LOST -> new AppendResult.Unknown("lost, but nobody knows");
      case UNKNOWN_AND_WRITTEN -> {
        AppendResult written = write(batch, info);
        yield written instanceof AppendResult.Acked
            ? new AppendResult.Unknown("written, but nobody knows")
            : written;
      }
      case NEVER_ANSWERED -> null;
    };
  }

  private static AppendResult refused(AppendResult.Reason reason) {
    return new AppendResult.Refused(reason, "injected " + reason);
  }

  private AppendResult write(ByteBuffer batch, BatchInfo info) {
    if (info.isIdempotent()) {
      ArrayDeque<Remembered> last =
          producers.computeIfAbsent(info.producerId(), producer -> new ArrayDeque<>());
      for (Remembered earlier : last) {
        if (earlier.baseSequence() == info.baseSequence()
            && earlier.lastSequence() == info.lastSequence()) {
          return new AppendResult.Acked(earlier.baseOffset(), logStartOffset, true);
        }
      }
      Remembered newest = last.peekLast();
      if (newest != null
          && info.baseSequence() != ((newest.lastSequence() + 1) & Integer.MAX_VALUE)) {
        return refused(AppendResult.Reason.OUT_OF_ORDER_SEQUENCE);
      }
      if (newest == null && info.kind() == BatchKind.TRANSACTIONAL && info.baseSequence() != 0) {
        return refused(AppendResult.Reason.OUT_OF_ORDER_SEQUENCE);
      }
      if (last.size() == REMEMBERED_BATCHES) {
        last.remove();
      }
      last.add(new Remembered(info.baseSequence(), info.lastSequence(), logEndOffset()));
    }
    long base = logEndOffset();
    long time =
        BatchHeader.isLogAppendTime(batch, batch.position())
            ? info.maxTimestamp()
            : AppendResult.Acked.NO_TIME;
    store(batch);
    wake();
    return new AppendResult.Acked(base, logStartOffset, false, time);
  }

  /// From now on reads and lookups wait, as for a silent peer, until the result is completed.
  public CompletableFuture<Boolean> waitForPeer() {
    peer = new CompletableFuture<>();
    return peer;
  }

  private <T> CompletableFuture<T> afterPeer(Supplier<T> result) {
    return peer.isDone()
        ? CompletableFuture.completedFuture(result.get())
        : peer.thenApply(answered -> result.get());
  }

  @Override
  public CompletableFuture<LogRead> read(long offset, int maxBytes) {
    return read(offset, maxBytes, Isolation.READ_UNCOMMITTED);
  }

  @Override
  public CompletableFuture<LogRead> read(long offset, int maxBytes, Isolation isolation) {
    return afterPeer(() -> readNow(offset, maxBytes, isolation));
  }

  @Override
  public synchronized long lastStableOffset() {
    return open.values().stream().reduce(highWatermark(), Math::min);
  }

  @Override
  public CompletableFuture<Long> exactLastStableOffset() {
    return CompletableFuture.completedFuture(lastStableOffset());
  }

  private long end(Isolation isolation) {
    return isolation == Isolation.READ_COMMITTED ? lastStableOffset() : highWatermark();
  }

  private LogRead readNow(long offset, int maxBytes, Isolation isolation) {
    reads.incrementAndGet();
    beforeRead.run();
    LogRead fault = readFault.get();
    if (fault != null) {
      return fault;
    }
    synchronized (this) {
      if (offset < logStartOffset || offset > logEndOffset()) {
        return new LogRead.OutOfRange(logStartOffset, logEndOffset());
      }
      long end = end(isolation);
      if (offset >= end) {
        return new LogRead.AtEnd(end);
      }
      List<Stored> found = new ArrayList<>();
      int size = 0;
      for (Stored stored : batches) {
        if (stored.nextOffset() <= offset) {
          continue;
        }
        if (stored.nextOffset() > end
            || (!found.isEmpty()
                && (size + stored.bytes().capacity() > maxBytes
                    || stored.segment() != found.getFirst().segment()))) {
          break;
        }
        found.add(stored);
        size += stored.bytes().capacity();
      }
      ByteBuffer bytes = ByteBuffer.allocate(size);
      int at = 0;
      for (Stored stored : found) {
        bytes.put(at, stored.bytes(), 0, stored.bytes().capacity());
        at += stored.bytes().capacity();
      }
      long next = found.getLast().nextOffset();
      return new LogRead.Batches(
          new Slice(bytes, next),
          next,
          aborts.stream()
              .filter(abort -> isolation == Isolation.READ_COMMITTED)
              .filter(abort -> abort.lastOffset() >= offset && abort.firstOffset() < next)
              .toList());
    }
  }

  @Override
  public synchronized long readableBytes(long offset, long limitBytes) {
    throw new AssertionError("not used by the client");
  }

  @Override
  public Wait awaitBeyond(long offset, Runnable wake) {
    return await(offset, Isolation.READ_UNCOMMITTED, wake);
  }

  @Override
  public Wait awaitStableBeyond(long offset, Runnable wake) {
    return await(offset, Isolation.READ_COMMITTED, wake);
  }

  private Wait await(long offset, Isolation isolation, Runnable wake) {
    log.openWaits.incrementAndGet();
    Waiting mine = new Waiting(offset, isolation, wake);
    boolean isThere;
    synchronized (this) {
      isThere = end(isolation) > offset || standsStill;
      if (!isThere) {
        waiting.add(mine);
      }
    }
    if (isThere) {
      wake.run();
    }
    return new Wait() {
      private boolean isClosed;

      @Override
      public void close() {
        synchronized (InMemoryPartition.this) {
          waiting.remove(mine);
        }
        if (!isClosed) {
          isClosed = true;
          log.openWaits.decrementAndGet();
        }
      }
    };
  }

  private synchronized void wake() {
    waiting.removeIf(
        wait -> {
          if (wait.offset() >= end(wait.isolation())) {
            return false;
          }
          log.thread.execute(wait.wake());
          return true;
        });
  }

  synchronized void wakeAll() {
    waiting.forEach(wait -> log.thread.execute(wait.wake()));
    waiting.clear();
  }

  @Override
  public CompletableFuture<Optional<RecordPosition>> firstAtOrAfter(long timestamp) {
    return afterPeer(() -> Optional.ofNullable(find(timestamp)));
  }

  private synchronized @Nullable RecordPosition find(long timestamp) {
    BatchReader reader = new BatchReader(1 << 20);
    for (Stored stored : batches) {
      RecordCursor cursor = reader.open(stored.bytes(), 0);
      while (cursor.next()) {
        if (cursor.timestamp() >= timestamp && cursor.offset() < highWatermark()) {
          return new RecordPosition(cursor.offset(), cursor.timestamp(), epoch);
        }
      }
    }
    return null;
  }

  @Override
  public CompletableFuture<Optional<RecordPosition>> maxTimestamp() {
    throw new AssertionError("not used by the client");
  }

  @Override
  public synchronized @Nullable EpochEnd endOf(int wanted) {
    EpochEnd end = null;
    for (Stored stored : batches) {
      int written = BatchHeader.epoch(stored.bytes(), 0);
      if (written <= wanted) {
        end = new EpochEnd(written, stored.nextOffset());
      }
    }
    return end;
  }

  /// Counts itself, and spoils its memory when it is closed, as a cache that reuses it would.
  private final class Slice implements LogSlice {
    private final ByteBuffer bytes;
    private final long nextOffset;
    private boolean isClosed;

    Slice(ByteBuffer bytes, long nextOffset) {
      this.bytes = bytes;
      this.nextOffset = nextOffset;
      log.openSlices.incrementAndGet();
    }

    @Override
    public int sizeBytes() {
      return bytes.capacity();
    }

    @Override
    public long nextOffset() {
      return nextOffset;
    }

    @Override
    public long transferTo(long from, WritableByteChannel target) throws IOException {
      return target.write(bytes.asReadOnlyBuffer().position(Math.toIntExact(from)));
    }

    @Override
    public ByteBuffer asBuffer() {
      return bytes.asReadOnlyBuffer();
    }

    @Override
    public void close() {
      if (isClosed) {
        log.slicesClosedTwice.incrementAndGet();
        return;
      }
      isClosed = true;
      for (int i = 0; i < bytes.capacity(); i++) {
        bytes.put(i, (byte) 0xEE);
      }
      log.openSlices.decrementAndGet();
    }
  }
}
