package io.floe.gateway;

import io.floe.api.log.AppendResult;
import io.floe.api.log.LogRead;
import io.floe.api.log.PartitionLog;
import io.floe.api.transaction.TransactionalWrite;
import io.floe.model.LogSlice;
import io.floe.model.NodeId;
import io.floe.model.PartitionId;
import io.floe.model.batch.BatchHeader;
import io.floe.model.batch.BatchInfo;
import io.floe.model.batch.BatchReader;
import io.floe.model.batch.RecordCursor;
import io.floe.model.transaction.AbortedTransaction;
import io.floe.model.transaction.ActiveProducer;
import io.floe.model.transaction.Isolation;
import io.floe.model.transaction.Marker;
import io.floe.model.transaction.ProducerIdentity;
import io.floe.model.transaction.TransactionError;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.WritableByteChannel;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A partition in memory that keeps the contract of [PartitionLog]: stamps and keeps the batches as
/// they came, dense offsets, high watermark behind the log end until a "commit" on another thread,
/// producer sequences, epochs.
public final class MemoryPartition implements PartitionLog {
  private final PartitionId id;
  private volatile CompletableFuture<Boolean> peer = CompletableFuture.completedFuture(true);
  private final Executor committer;
  private final List<ByteBuffer> batches = new ArrayList<>();
  private final TreeMap<Integer, Long> epochStarts = new TreeMap<>();
  private final Map<Long, Integer> nextSequences = new HashMap<>();
  private final Map<String, Long> placeOf = new HashMap<>();
  private final List<MemoryWait> waits = new ArrayList<>();

  /// Slices that were given out and are not closed.
  private final AtomicInteger transfers = new AtomicInteger();

  private final AtomicInteger openSlices = new AtomicInteger();

  private final List<Runnable> heldCommits = new ArrayList<>();
  private List<NodeId> holders = List.of();
  private boolean isHoldingCommits;
  private boolean isGivingBackAtOnce;
  private boolean isForgettingOffset;
  private AppendResult.@Nullable Reason refusal;
  private @Nullable LogRead nextRead;
  private @Nullable Error readError;
  private @Nullable Error appendError;
  private String appendThread = "";
  private long damagedBelow;
  private volatile boolean isDeposed;
  private int epoch;
  private long start;
  private long end;
  private long highWatermark;
  private long durableHere = Long.MAX_VALUE;
  private @Nullable Long toldLogEnd;
  private @Nullable ActiveProducer openTransaction;
  private List<AbortedTransaction> aborts = List.of();
  private @Nullable TransactionError verificationError;
  private @Nullable TransactionalWrite lastWrite;

  MemoryPartition(PartitionId id, int epoch, Executor committer) {
    this.id = id;
    this.epoch = epoch;
    this.committer = committer;
    epochStarts.put(epoch, 0L);
  }

  // What tests do to it

  /// From now on appends are refused.
  public synchronized void refuse(AppendResult.@Nullable Reason reason) {
    refusal = reason;
  }

  /// The next batch is kept and answered as one that came again long after it was written.
  public synchronized void forgetNextOffset() {
    isForgettingOffset = true;
  }

  /// Commits wait until [#commitHeld].
  public synchronized void holdCommits() {
    isHoldingCommits = true;
  }

  /// From now on bytes belong to their client again when they were copied, before the commit.
  public synchronized void giveBackAtOnce() {
    isGivingBackAtOnce = true;
  }

  public void commitHeld() {
    synchronized (this) {
      isHoldingCommits = false;
      // Under the lock: what is appended meanwhile is committed behind them.
      heldCommits.forEach(committer::execute);
      heldCommits.clear();
    }
  }

  /// Commits the oldest batch that waits; the others go on waiting.
  public synchronized void commitOneHeld() {
    committer.execute(heldCommits.removeFirst());
  }

  public synchronized int heldCommits() {
    return heldCommits.size();
  }

  /// The next reads find this.
  public synchronized void readAs(@Nullable LogRead read) {
    nextRead = read;
  }

  /// The next reads end with this.
  public synchronized void failReads(@Nullable Error error) {
    readError = error;
  }

  /// The next appends throw this.
  public synchronized void failAppends(Error error) {
    appendError = error;
  }

  /// What lies before an offset is damaged on all copies.
  public synchronized void damageBelow(long offset) {
    damagedBelow = offset;
  }

  public synchronized void newEpoch(int newEpoch) {
    epoch = newEpoch;
    epochStarts.put(newEpoch, end);
    wake(Long.MAX_VALUE);
  }

  public synchronized void deleteBelow(long offset) {
    start = offset;
  }

  /// The name of the thread that appended last.
  public synchronized String appendThread() {
    return appendThread;
  }

  /// How often a slice was asked to send itself, as with sendfile.
  public int transfers() {
    return transfers.get();
  }

  public int openSlices() {
    return openSlices.get();
  }

  public synchronized int openWaits() {
    return waits.size();
  }

  /// The raw batches, as stored.
  public synchronized List<ByteBuffer> stored() {
    return batches.stream().map(ByteBuffer::duplicate).toList();
  }

  /// Other nodes that have all records.
  public synchronized void heldBy(NodeId... nodes) {
    holders = List.of(nodes);
  }

  /// Moves the end: back, and what is committed behind it is not known here; or forward, and an
  /// operator's forced seal left a gap.
  public synchronized void endAt(long offset) {
    highWatermark = offset;
    end = offset;
  }

  /// What [#logEndOffset] tells from now on: the writer before may have the last word there.
  public synchronized void tellLogEnd(long offset) {
    toldLogEnd = offset;
  }

  /// What is committed from here on only other nodes have synced.
  public synchronized void durableHere(long offset) {
    durableHere = offset;
    wake(readableEnd());
  }

  /// From now on transactional batches are not verified.
  public synchronized void failVerification(TransactionError error) {
    verificationError = error;
  }

  /// The transaction that the last transactional batch named.
  public synchronized @Nullable TransactionalWrite lastWrite() {
    return lastWrite;
  }

  /// Ends the one open transaction without a marker. Committed reads name these aborts from now on.
  public synchronized void endTransaction(AbortedTransaction... named) {
    openTransaction = null;
    aborts = List.of(named);
    wake(readableEnd());
  }

  private long readableEnd() {
    return Math.min(highWatermark, durableHere);
  }

  // PartitionLog

  @Override
  public synchronized List<NodeId> holders(long offset) {
    return offset < highWatermark ? holders : List.of();
  }

  /// From now on no quorum confirms that this node leads the partition.
  public void depose() {
    isDeposed = true;
  }

  @Override
  public CompletionStage<Boolean> confirmLeadership() {
    return CompletableFuture.completedStage(!isDeposed);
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
    return start;
  }

  @Override
  public synchronized long highWatermark() {
    return highWatermark;
  }

  @Override
  public synchronized long logEndOffset() {
    return toldLogEnd == null ? end : toldLogEnd;
  }

  @Override
  public synchronized void append(
      ByteBuffer batch,
      BatchInfo info,
      long connection,
      Runnable onTaken,
      Consumer<AppendResult> onResult) {
    if (isGivingBackAtOnce) {
      append(batch, info, onResult);
      onTaken.run();
    } else {
      append(
          batch,
          info,
          result -> {
            onTaken.run();
            onResult.accept(result);
          });
    }
  }

  @Override
  public synchronized void append(
      ByteBuffer batch, BatchInfo info, Consumer<AppendResult> onResult) {
    appendThread = Thread.currentThread().getName();
    if (appendError != null) {
      throw appendError;
    }
    if (refusal != null) {
      AppendResult.Reason reason = refusal;
      committer.execute(
          () ->
              onResult.accept(new AppendResult.Refused(reason, "refused by the test: " + reason)));
      return;
    }
    if (info.isIdempotent()) {
      String key = info.producerId() + "/" + info.producerEpoch() + "/" + info.baseSequence();
      Long original = placeOf.get(key);
      if (original != null) {
        commit(() -> onResult.accept(new AppendResult.Acked(original, start, true)));
        return;
      }
      int expected = nextSequences.getOrDefault(info.producerId(), info.baseSequence());
      if (expected != info.baseSequence()) {
        committer.execute(
            () ->
                onResult.accept(
                    new AppendResult.Refused(
                        AppendResult.Reason.OUT_OF_ORDER_SEQUENCE, "expected " + expected)));
        return;
      }
      nextSequences.put(info.producerId(), info.lastSequence() + 1);
      placeOf.put(key, end);
    }
    long base = end;
    BatchHeader.stamp(batch, batch.position(), base, epoch);
    // The copy is the "disk"; the bytes are the client's again after onResult.
    ByteBuffer stored = ByteBuffer.allocate(info.sizeBytes()).put(batch.duplicate()).flip();
    batches.add(stored);
    end += info.recordCount();
    long newEnd = end;
    boolean isForgotten = isForgettingOffset;
    isForgettingOffset = false;
    commit(
        () -> {
          synchronized (this) {
            highWatermark = Math.max(highWatermark, newEnd);
            wake(readableEnd());
          }
          onResult.accept(new AppendResult.Acked(isForgotten ? -1 : base, start, isForgotten));
        });
  }

  @Override
  public synchronized void appendTransactional(
      ByteBuffer batch,
      BatchInfo info,
      TransactionalWrite write,
      long connection,
      Runnable onTaken,
      Consumer<AppendResult> onResult) {
    lastWrite = write;
    if (verificationError != null) {
      onTaken.run();
      onResult.accept(
          new AppendResult.Refused(
              AppendResult.Reason.NOT_VERIFIED, "refused by the test", verificationError));
      return;
    }
    openTransaction =
        new ActiveProducer(
            new ProducerIdentity(info.producerId(), info.producerEpoch()),
            info.lastSequence(),
            info.maxTimestamp(),
            -1,
            openTransaction == null ? end : openTransaction.transactionFirstOffset());
    append(batch, info, connection, onTaken, onResult);
  }

  @Override
  public void appendMarker(Marker marker, Consumer<AppendResult> onResult) {
    throw new UnsupportedOperationException("no listener appends markers");
  }

  @Override
  public CompletionStage<Boolean> resolveTransaction(long producerId) {
    endTransaction();
    return CompletableFuture.completedStage(false);
  }

  @Override
  public synchronized CompletionStage<List<ActiveProducer>> producers() {
    return CompletableFuture.completedStage(
        openTransaction == null ? List.of() : List.of(openTransaction));
  }

  @Override
  public synchronized long lastStableOffset() {
    return openTransaction == null
        ? highWatermark
        : Math.min(highWatermark, openTransaction.transactionFirstOffset());
  }

  @Override
  public CompletableFuture<Long> exactLastStableOffset() {
    return CompletableFuture.completedFuture(lastStableOffset());
  }

  private void commit(Runnable action) {
    if (isHoldingCommits) {
      heldCommits.add(action);
    } else {
      committer.execute(action);
    }
  }

  private void wake(long reached) {
    for (MemoryWait wait : List.copyOf(waits)) {
      if (reached > wait.offset
          && (!wait.isStable || openTransaction == null || lastStableOffset() > wait.offset)) {
        waits.remove(wait);
        committer.execute(wait.wake);
      }
    }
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
    return afterPeer(() -> readNow(offset, maxBytes, isolation == Isolation.READ_COMMITTED));
  }

  private synchronized LogRead readNow(long offset, int maxBytes, boolean isCommitted) {
    long limit = isCommitted ? Math.min(readableEnd(), lastStableOffset()) : readableEnd();
    if (readError != null) {
      throw readError;
    }
    if (nextRead != null) {
      return nextRead;
    }
    if (offset < start || offset > end) {
      return new LogRead.OutOfRange(start, end);
    }
    if (offset < damagedBelow) {
      return new LogRead.Damaged(damagedBelow, "offsets before " + damagedBelow + " are damaged");
    }
    if (offset >= limit) {
      return new LogRead.AtEnd(limit);
    }
    List<ByteBuffer> found = new ArrayList<>();
    int bytes = 0;
    long next = offset;
    for (ByteBuffer batch : batches) {
      long batchEnd = BatchHeader.nextOffset(batch, 0);
      if (batchEnd <= offset) {
        continue;
      }
      if (batchEnd > limit || (!found.isEmpty() && bytes + batch.limit() > maxBytes)) {
        break;
      }
      found.add(batch.duplicate());
      bytes += batch.limit();
      next = batchEnd;
    }
    if (found.isEmpty()) {
      return new LogRead.AtEnd(limit); // A gap, and nothing behind it.
    }
    openSlices.incrementAndGet();
    return new LogRead.Batches(
        new MemorySlice(found, bytes, next), next, isCommitted ? aborts : List.of());
  }

  @Override
  public synchronized long readableBytes(long offset, long limitBytes) {
    long bytes = 0;
    for (ByteBuffer batch : batches) {
      long batchEnd = BatchHeader.nextOffset(batch, 0);
      if (batchEnd > offset && batchEnd <= readableEnd()) {
        bytes += batch.limit();
      }
    }
    return Math.min(bytes, limitBytes);
  }

  @Override
  public synchronized Wait awaitBeyond(long offset, Runnable wake) {
    return await(offset, wake, false);
  }

  @Override
  public synchronized Wait awaitStableBeyond(long offset, Runnable wake) {
    return await(offset, wake, true);
  }

  private Wait await(long offset, Runnable wake, boolean isStable) {
    MemoryWait wait = new MemoryWait(offset, wake, isStable);
    // Nobody is woken for a gap.
    if (readableBytes(offset, 1) > 0 && (!isStable || lastStableOffset() > offset)) {
      wake.run();
    } else {
      waits.add(wait);
    }
    return wait;
  }

  private final class MemoryWait implements Wait {
    private final long offset;
    private final Runnable wake;
    private final boolean isStable;

    MemoryWait(long offset, Runnable wake, boolean isStable) {
      this.isStable = isStable;
      this.offset = offset;
      this.wake = wake;
    }

    @Override
    public void close() {
      synchronized (MemoryPartition.this) {
        waits.remove(this);
      }
    }
  }

  @Override
  public CompletableFuture<Optional<RecordPosition>> firstAtOrAfter(long timestamp) {
    return afterPeer(
        () -> Optional.ofNullable(find((best, offset, time) -> time >= timestamp && best == null)));
  }

  @Override
  public CompletableFuture<Optional<RecordPosition>> maxTimestamp() {
    return afterPeer(
        () ->
            Optional.ofNullable(
                find((best, offset, time) -> best == null || time > best.timestamp())));
  }

  private interface Better {
    boolean than(@Nullable RecordPosition best, long offset, long timestamp);
  }

  private synchronized @Nullable RecordPosition find(Better better) {
    RecordPosition best = null;
    BatchReader reader = new BatchReader(1 << 24);
    for (ByteBuffer batch : batches) {
      RecordCursor cursor = reader.open(batch, 0);
      while (cursor.next()) {
        long offset = cursor.offset();
        if (offset >= start
            && offset < highWatermark
            && better.than(best, offset, cursor.timestamp())) {
          best = new RecordPosition(offset, cursor.timestamp(), BatchHeader.epoch(batch, 0));
        }
      }
    }
    return best;
  }

  @Override
  public synchronized @Nullable EpochEnd endOf(int wanted) {
    Map.Entry<Integer, Long> known = epochStarts.floorEntry(wanted);
    if (known == null) {
      return null;
    }
    Map.Entry<Integer, Long> next = epochStarts.higherEntry(known.getKey());
    return new EpochEnd(known.getKey(), next == null ? end : next.getValue());
  }

  private final class MemorySlice implements LogSlice {
    private final ByteBuffer bytes;
    private final long nextOffset;
    private boolean isClosed;

    MemorySlice(List<ByteBuffer> batches, int sizeBytes, long nextOffset) {
      this.bytes = ByteBuffer.allocate(sizeBytes);
      batches.forEach(bytes::put);
      bytes.flip();
      this.nextOffset = nextOffset;
    }

    @Override
    public int sizeBytes() {
      return bytes.limit();
    }

    @Override
    public long nextOffset() {
      return nextOffset;
    }

    @Override
    public long transferTo(long from, WritableByteChannel target) throws IOException {
      checkOpen();
      transfers.incrementAndGet();
      return target.write(bytes.slice((int) from, bytes.limit() - (int) from));
    }

    @Override
    public ByteBuffer asBuffer() {
      checkOpen();
      return bytes.asReadOnlyBuffer();
    }

    private void checkOpen() {
      if (isClosed) {
        throw new IllegalStateException("slice used after its close");
      }
    }

    @Override
    public void close() {
      checkOpen();
      isClosed = true;
      openSlices.decrementAndGet();
    }
  }
}
