package io.floe.storage.write;

import io.floe.storage.DurabilityListener;
import io.floe.storage.Fence;
import io.floe.storage.OpenSegment;
import io.floe.storage.RecoveredSegment;
import io.floe.storage.SegmentSpec;
import io.floe.storage.StoreException;
import io.floe.storage.TailSlice;
import io.floe.storage.format.SegmentEnd;
import io.floe.storage.format.SparseIndex;
import io.floe.storage.read.StoredSegment;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/// A segment that takes appends. It owns the life cycle, the fence and the one lock under which its
/// two parts change: [AppendBuffer] (the appending thread) and [CommitState] (the store thread).
/// Bytes are copied outside that lock.
///
/// ```
/// NEW ──first reserve──> WARM ──idle──> COLD ──reserve──> WARM
///  └─────────── seal, delete or failure: CLOSED <──────────┘
/// ```
///
/// NEW has no durable descriptor. WARM has its last block in memory, and all that its file lacks.
/// COLD has nothing in memory, and its file is complete. A recovered segment starts COLD, or NEW if
/// it is empty.
///
/// In any state the segment may be fenced. It then drops appends, and takes recovery writes of the
/// fence's attempt or a higher one.
///
/// Thread-safety: see [OpenSegment]; the other methods are grouped by the thread that calls them.
public final class SegmentTail implements OpenSegment, Journaled {
  /// The most records of a segment that can be acknowledged and unsynced, and so be lost with the
  /// machine.
  public static final long UNSYNCED_RECORDS_MAX = 1 << 20;

  /// The attempt number of an append that is not a recovery write.
  private static final long NORMAL = -1;

  /// A segment whose first append is this large is expected to grow fast.
  private static final int HOT_BYTES = 64 << 10;

  public enum State {
    NEW,
    WARM,
    COLD,
    CLOSED
  }

  /// What all tails of a store share.
  ///
  /// @param preparer asked to make a NEW or COLD tail WARM; answers by [#notifySpace]
  public record Context(
      AppendPipeline appends,
      Consumer<SegmentTail> preparer,
      SpaceReserve reserve,
      int indexIntervalBytes) {}

  private final SegmentSpec spec;
  private final AppendPipeline appends;
  private final Backlog backlog;
  private final Consumer<SegmentTail> preparer;
  private final SpaceReserve spaceReserve;
  private final StoredSegment stored;
  private final AppendBuffer buffer;
  private final CommitState commits;

  /// Whether the journal had a record of the segment when this tail was created.
  private final boolean wasRecorded;

  private final Runnable onDoubtRewritten;

  private volatile DurabilityListener listener;
  private volatile @Nullable Fence fence;
  private volatile boolean isWaitingInflight;
  private volatile boolean mayUseReserve;

  /// The end of a range in doubt that has not been rewritten yet, or 0. Store thread only.
  private long doubtEnd;

  // Guarded by this.

  /// Null once a batch is durable. The descriptor has it by then, and thousands of segments with
  /// many producers would hold gigabytes.
  private byte @Nullable [] producerStateAtBase;

  private State state;
  private long reservedPosition;
  private boolean isAppending;
  private boolean isQueued;

  private boolean isPreparationRequested;
  private boolean isPreparing;
  private boolean hasNoSpace;
  private boolean hasFiles;
  private boolean isHot;

  /// Whether the bytes that its file lacks were dropped.
  private boolean isDiscarded;

  private long lastUseNanos = System.nanoTime();
  private int lastBlockCrc;

  /// True for a resumed segment until it first wakes: it has no [#lastBlockCrc].
  private boolean isEndUnverified;

  /// Starts a new segment.
  public static SegmentTail create(
      SegmentSpec spec,
      byte[] producerStateAtBase,
      StoredSegment stored,
      DurabilityListener listener,
      Context context) {
    return resume(
        RecoveredTail.empty(spec, producerStateAtBase.clone(), stored),
        0,
        () -> {},
        listener,
        context);
  }

  /// Continues a segment that recovery found or that a fence created.
  ///
  /// @param doubtEnd the end of a range in doubt past the recovered end, or 0
  /// @param onDoubtRewritten runs on the store thread when that range is durable again
  public static SegmentTail resume(
      RecoveredTail found,
      long doubtEnd,
      Runnable onDoubtRewritten,
      DurabilityListener listener,
      Context context) {
    SegmentTail tail = new SegmentTail(found, doubtEnd, onDoubtRewritten, listener, context);
    found
        .stored()
        .show(
            found.spec().baseOffset(), found.segment().endOffset(), found.position(), tail.index());
    return tail;
  }

  private SegmentTail(
      RecoveredTail found,
      long doubtEnd,
      Runnable onDoubtRewritten,
      DurabilityListener listener,
      Context context) {
    RecoveredSegment segment = found.segment();
    SegmentEnd start = new SegmentEnd(segment.endOffset(), found.position(), segment.digest());
    boolean isEmpty = start.position() == 0;
    this.spec = segment.spec();
    this.appends = context.appends;
    this.backlog = context.appends.backlog();
    this.preparer = context.preparer;
    this.spaceReserve = context.reserve;
    this.stored = found.stored();
    this.buffer =
        new AppendBuffer(
            spec,
            stored.cache,
            found.index().below(start.position()),
            context.indexIntervalBytes,
            start);
    this.commits = new CommitState(spec, start);
    this.wasRecorded = found.isRecorded();
    this.doubtEnd = doubtEnd;
    this.onDoubtRewritten = onDoubtRewritten;
    this.producerStateAtBase = isEmpty ? segment.producerStateAtBase() : null;
    this.state = isEmpty ? State.NEW : State.COLD;
    this.reservedPosition = start.position();
    this.isEndUnverified = !isEmpty;
    this.hasFiles = !isEmpty;
    this.isHot = spec.isHot();
    this.listener = listener;
  }

  // The appending thread.

  @Override
  public Space reserve(int sizeBytes) {
    return reserveFor(NORMAL, sizeBytes);
  }

  @Override
  public Space reserveRecovery(long attempt, int sizeBytes) {
    return reserveFor(attempt, sizeBytes);
  }

  private boolean admits(long attempt) {
    Fence now = fence;
    return now == null ? attempt == NORMAL : now.admits(attempt);
  }

  private Space reserveFor(long attempt, int sizeBytes) {
    if (appends.refusesAppends() || !admits(attempt)) {
      return Space.FAILED;
    }
    if (!backlog.admits(sizeBytes)) {
      if (!isWaitingInflight) {
        isWaitingInflight = true;
        backlog.await(this);
      }
      // The backlog may have drained before this tail was queued; no notice would come.
      if (!backlog.admits(sizeBytes)) {
        return appends.shortage() == null ? Space.PREPARING : Space.NO_SPACE;
      }
    }
    boolean mustPrepare;
    Space answer;
    synchronized (this) {
      if (state == State.CLOSED || !admits(attempt)) {
        return Space.FAILED;
      }
      // Recovery writes go on: a partition needs its seal to move to a node with space.
      if (attempt == NORMAL && lacksSpace()) {
        return Space.NO_SPACE;
      }
      lastUseNanos = System.nanoTime();
      if (state == State.WARM) {
        reservedPosition = Math.max(reservedPosition, buffer.position() + sizeBytes);
        return Space.READY;
      }
      // A follower is not told that a segment is hot, but sees the size of its first batches.
      isHot |= sizeBytes >= HOT_BYTES;
      answer = hasNoSpace ? Space.NO_SPACE : Space.PREPARING;
      mustPrepare = !isPreparationRequested;
      isPreparationRequested = true;
    }
    if (mustPrepare) {
      preparer.accept(this);
    }
    return answer;
  }

  /// The reserve is no help to appends that would wait behind a flush without space.
  private boolean lacksSpace() {
    return mayUseReserve
        ? appends.shortage() != null && !commits.takesAppends()
        : appends.shortage() != null || spaceReserve.shortage() != null;
  }

  @Override
  public void allowReserve() {
    mayUseReserve = true;
  }

  @Override
  public synchronized void giveBack() {
    reservedPosition = buffer.position();
  }

  @Override
  public void append(ByteBuffer batches, long baseOffset) {
    var _ = append(NORMAL, batches, baseOffset);
  }

  @Override
  public boolean appendRecovery(long attempt, ByteBuffer batches, long baseOffset) {
    if (attempt < 1) {
      throw new IllegalArgumentException("attempt is " + attempt + ", must be 1 or more");
    }
    return append(attempt, batches, baseOffset);
  }

  private boolean append(long attempt, ByteBuffer batches, long baseOffset) {
    long records = AppendBuffer.countRecords(batches);
    if (!admits(attempt)) {
      return false;
    }
    if (baseOffset != buffer.endOffset()) {
      throw new IllegalArgumentException(
          "base offset is " + baseOffset + ", must be the end offset " + buffer.endOffset());
    }
    long from = buffer.position();
    int sizeBytes = batches.remaining();
    synchronized (this) {
      if (!admits(attempt)) {
        return false;
      }
      if (from + sizeBytes > reservedPosition) {
        throw new IllegalStateException(
            "append of "
                + sizeBytes
                + " bytes at "
                + from
                + ", reserved up to "
                + reservedPosition);
      }
      if (state == State.CLOSED) {
        // Its memory may belong to another segment by now.
        buffer.skipTo(baseOffset + records);
        return false;
      }
      isAppending = true;
    }
    try {
      take(batches, from, baseOffset);
    } finally {
      synchronized (this) {
        isAppending = false;
        if (!admits(attempt)) {
          // The segment was fenced meanwhile, so the rest of the reservation stays unused.
          reservedPosition = buffer.position();
        }
      }
    }
    return true;
  }

  private void take(ByteBuffer batches, long from, long baseOffset) {
    buffer.copy(batches, from, baseOffset);
    backlog.addInflight(batches.remaining());
    int recordBytesMax = appends.recordBytesMax(spec);
    boolean isLarge;
    boolean mustQueue;
    synchronized (this) {
      buffer.publish(batches, from, baseOffset);
      isLarge = commits.appended(buffer.endOffset(), buffer.position(), recordBytesMax);
      mustQueue = !commits.wantsBypass() && tryQueue();
    }
    if (isLarge) {
      appends.markLarge(this);
    } else if (mustQueue) {
      appends.markDirty(this);
    }
  }

  /// Returns whether the caller must queue this tail for a commit group. Needs the lock.
  private boolean tryQueue() {
    boolean wasQueued = isQueued;
    isQueued = true;
    return !wasQueued;
  }

  // Any thread.

  @Override
  public SegmentSpec spec() {
    return spec;
  }

  @Override
  public long endOffset() {
    return buffer.endOffset();
  }

  @Override
  public long durableEnd() {
    return commits.durable().offset();
  }

  @Override
  public long sizeBytes() {
    return buffer.position();
  }

  @Override
  public long digest() {
    return buffer.digest();
  }

  @Override
  public CompletableFuture<Void> settle() {
    if (!spec.isSyncedLater()) {
      return CompletableFuture.completedFuture(null);
    }
    boolean hasUnsyncedWrites;
    synchronized (this) {
      hasUnsyncedWrites = commits.hasUnsyncedWrites();
    }
    return hasUnsyncedWrites
        ? CompletableFuture.allOf(appends.flush(this), appends.syncJournal())
        : appends.syncJournal();
  }

  @Override
  public synchronized @Nullable TailSlice unsyncedSlice(long fromOffset, int maxBytes) {
    return state == State.CLOSED ? null : buffer.slice(fromOffset, maxBytes);
  }

  @Override
  public @Nullable Fence fence() {
    return fence;
  }

  /// Refuses appends, and recovery writes of lower attempts, from now on. Never lowers the fence.
  public synchronized void fence(Fence now) {
    Fence known = fence;
    if (known == null || known.attempt() < now.attempt()) {
      fence = now;
      if (!isAppending) {
        reservedPosition = buffer.position();
      }
    }
  }

  public StoredSegment stored() {
    return stored;
  }

  public SparseIndex index() {
    return buffer.index();
  }

  /// Null if only the descriptor has it.
  public synchronized byte @Nullable [] producerStateAtBase() {
    return producerStateAtBase;
  }

  /// The digest at a batch boundary that is still in memory.
  synchronized OptionalLong digestAt(long offset) {
    return buffer.digestAt(offset);
  }

  public SegmentEnd durable() {
    return commits.durable();
  }

  /// Whether the journal may have a record of this segment.
  public synchronized boolean isRecorded() {
    return wasRecorded || commits.durable().position() > 0;
  }

  public void listener(DurabilityListener now) {
    listener = now;
  }

  @Override
  public SparseIndex syncedIndex() {
    if (!stored.view().damaged().isEmpty()) {
      return new SparseIndex();
    }
    long upTo;
    synchronized (this) {
      upTo = commits.syncedPosition();
    }
    return index().below(upTo);
  }

  // The store thread: commit groups.

  /// Joins a commit group if the segment has records for it, and they fit.
  ///
  /// @return the size of those records. If it exceeds `roomBytes`, nothing has changed
  synchronized int beginGroup(long generation, long roomBytes) {
    int sizeBytes = state == State.CLOSED ? 0 : commits.recordBytes(buffer.position(), generation);
    if (sizeBytes <= roomBytes) {
      isQueued = false;
      if (sizeBytes > 0) {
        commits.beginGroup(buffer.end(), generation);
      }
    }
    return sizeBytes;
  }

  boolean isInGroup() {
    return commits.isInGroup();
  }

  /// A fenced segment may not, because a sealer relies on its end.
  boolean mayBeSyncedLater(long generation) {
    return fence == null && commits.mayBeSyncedLater(generation);
  }

  void putRecords(ByteBuffer target, boolean isWriteAhead) {
    commits.putRecords(target, buffer, isWriteAhead);
  }

  @Override
  public synchronized void putCarried(ByteBuffer target) {
    if (!(isDiscarded && commits.isDirty())) {
      commits.putCarried(target);
    }
  }

  /// Publishes the group as durable.
  ///
  /// @param isSynced false if the group is only written
  void endGroup(long generation, boolean isSynced, long nowNanos) {
    long before = commits.durable().position();
    long journaledBefore = commits.journaledBytes();
    long evictableBefore = commits.evictablePosition();
    SegmentEnd end;
    synchronized (this) {
      commits.endGroup(generation);
      end = commits.durable();
      if (isSynced) {
        commits.journalSynced();
      }
      if (end.position() > before) {
        producerStateAtBase = null;
      }
      // Under the lock: a seal that closes the tail right after must see this end.
      stored.extend(end.offset(), end.position());
      lastUseNanos = nowNanos;
    }
    backlog.committed(end.position() - before);
    account(journaledBefore, evictableBefore);
    if (end.position() > before) {
      if (doubtEnd > 0 && end.offset() >= doubtEnd) {
        doubtEnd = 0;
        onDoubtRewritten.run();
      }
      listener.onDurable(end.offset());
    }
  }

  private void account(long journaledBefore, long evictableBefore) {
    backlog.addJournaled(commits.journaledBytes() - journaledBefore);
    if (commits.evictablePosition() > evictableBefore) {
      stored.cache.becameWritten(evictableBefore, commits.evictablePosition());
    }
  }

  synchronized void journalSynced() {
    commits.journalSynced();
  }

  // The store thread: flushes.

  boolean isDirty() {
    return !isDiscarded && commits.isDirty();
  }

  long journaledBytes() {
    return commits.journaledBytes();
  }

  synchronized boolean wantsBypass() {
    return commits.wantsBypass();
  }

  /// Returns null if there is nothing to bypass the journal, or a commit group must come first.
  @Nullable Flush beginBypass(long generation, boolean mustSync) {
    synchronized (this) {
      if (state == State.CLOSED || !commits.wantsBypass()) {
        return null;
      }
      if (commits.mayBypass(generation)) {
        SegmentEnd end = commits.beginBypass(buffer.end());
        boolean isSynced = mustSync || fence != null || !commits.mayBypassUnsynced(end);
        return new Flush(this, commits.writtenPosition(), end.position(), true, isSynced);
      }
      if (!tryQueue()) {
        return null;
      }
    }
    appends.markDirty(this);
    return null;
  }

  synchronized Flush beginWriteBack() {
    long to = commits.beginWriteBack().position();
    return new Flush(this, commits.writtenPosition(), to, false, true);
  }

  /// Puts bytes that the file lacks into a buffer.
  void copyTo(ByteBuffer target, long from, long to) {
    buffer.copyTo(target, from, to);
  }

  void endFlush(Flush flush) {
    long journaledBefore = commits.journaledBytes();
    long evictableBefore = commits.evictablePosition();
    boolean mustQueue;
    synchronized (this) {
      SegmentEnd end = commits.endFlush(flush.isSynced);
      stored.wrote(end.offset(), end.position());
      mustQueue = flush.isBypass && tryQueue();
    }
    account(journaledBefore, evictableBefore);
    if (mustQueue) {
      appends.markDirty(this);
    }
  }

  /// Takes the bytes of a closed segment that its file lacks out of the backlog.
  synchronized void discard() {
    if (!isDiscarded) {
      isDiscarded = true;
      backlog.addInflight(commits.durable().position() - buffer.position());
      backlog.addJournaled(-commits.journaledBytes());
    }
  }

  /// Tells the listener that a reservation may now get another answer.
  public void notifySpace() {
    isWaitingInflight = false;
    listener.onSpace();
  }

  public void notifyFailed(StoreException cause) {
    synchronized (this) {
      state = State.CLOSED;
    }
    listener.onFailed(cause);
  }

  // The files thread.

  /// Returns the state. If that is NEW or COLD, the tail cannot be closed before [#prepared] or
  /// [#notPrepared].
  public synchronized State beginPreparation() {
    isPreparing = state == State.NEW || state == State.COLD;
    return state;
  }

  public synchronized void prepared() {
    isPreparing = false;
    isPreparationRequested = false;
    hasNoSpace = false;
    if (state != State.CLOSED) {
      state = State.WARM;
    }
    lastUseNanos = System.nanoTime();
  }

  /// The files thread will try again.
  public synchronized void notPrepared(boolean isDiskFull) {
    isPreparing = false;
    hasNoSpace = isDiskFull;
  }

  /// Whether its descriptor file and its data file are durable.
  public synchronized boolean hasFiles() {
    return hasFiles;
  }

  public synchronized void filesCreated() {
    hasFiles = true;
  }

  /// Whether it is expected to fill a reused file.
  public synchronized boolean isHot() {
    return isHot;
  }

  /// Whether [#endVerified] must precede [#wake].
  public synchronized boolean isEndUnverified() {
    return isEndUnverified;
  }

  /// Takes over what the verification of a resumed segment found.
  public synchronized void endVerified(long maxTimestamp) {
    buffer.resumeIndex(maxTimestamp);
  }

  /// Restores the last block to memory.
  ///
  /// @return false if the block differs from the one that was dropped
  public boolean wake(MemorySegment block) {
    long durablePosition = commits.durable().position();
    int sizeBytes = (int) (durablePosition % Disk.BLOCK_BYTES);
    if (sizeBytes > 0) {
      ByteBuffer bytes = block.asByteBuffer();
      if (!isEndUnverified && crcOf(bytes.slice(0, sizeBytes)) != lastBlockCrc) {
        return false;
      }
      stored.cache.restore(durablePosition - sizeBytes, bytes, sizeBytes);
    }
    synchronized (this) {
      isEndUnverified = false;
    }
    return true;
  }

  /// Gives up its memory if nothing needs it. Returns whether it did.
  public synchronized boolean coolIfUnusedSince(long nanos) {
    long position = buffer.position();
    if (state != State.WARM
        || lastUseNanos - nanos > 0
        || position == 0
        || reservedPosition > position
        || !isDurable()
        || commits.isDirty()
        || commits.isFlushing()) {
      return false;
    }
    ByteBuffer lastBlock = ByteBuffer.allocate((int) (position % Disk.BLOCK_BYTES));
    buffer.copyTo(lastBlock, position - lastBlock.capacity(), position);
    lastBlockCrc = crcOf(lastBlock.flip());
    state = State.COLD;
    stored.cache.clear();
    stored.thinIndex();
    buffer.forgetBoundaries();
    return true;
  }

  private static int crcOf(ByteBuffer bytes) {
    CRC32C crc = new CRC32C();
    crc.update(bytes);
    return (int) crc.getValue();
  }

  public synchronized State state() {
    return state;
  }

  // The maintenance thread.

  private synchronized boolean isDurable() {
    return !isAppending
        && !commits.isInGroup()
        && commits.durable().position() == buffer.position();
  }

  /// Blocks until everything appended is durable. The segment must be fenced.
  ///
  /// @throws StoreException NO_SPACE if a full disk prevents that
  public void awaitDurable() throws StoreException {
    while (!isDurable()) {
      appends.throwIfStuck();
      pause();
    }
  }

  /// Blocks until everything appended is durable, and takes no appends after that.
  ///
  /// @throws StoreException NO_SPACE if a full disk prevents that
  public void close() throws StoreException {
    while (!tryClose(true)) {
      appends.throwIfStuck();
      pause();
    }
  }

  /// As [#close], but on a full disk the appends that wait for space are dropped.
  public void abandon() throws StoreException {
    while (!tryClose(appends.shortage() == null)) {
      appends.throwIfFailed();
      pause();
    }
  }

  synchronized boolean tryClose(boolean mustBeDurable) {
    boolean isBusy = isPreparing || isAppending || commits.isInGroup();
    if (isBusy || (mustBeDurable && state != State.CLOSED && !isDurable())) {
      return false;
    }
    state = State.CLOSED;
    return true;
  }

  /// A group takes about as long as a sync.
  private static void pause() {
    LockSupport.parkNanos(100_000);
  }
}
