package io.floe.storage.write;

import io.floe.storage.DurabilityListener;
import io.floe.storage.Fence;
import io.floe.storage.OpenSegment;
import io.floe.storage.RecoveredSegment;
import io.floe.storage.SegmentSpec;
import io.floe.storage.StoreException;
import io.floe.storage.TailSlice;
import io.floe.storage.format.SparseIndex;
import io.floe.storage.format.TailRecord;
import io.floe.storage.io.AlignedMemory;
import io.floe.storage.io.StorageFile;
import io.floe.storage.read.StoredSegment;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/// A segment that takes appends. It owns the life cycle, the fence and the one lock under which its
/// three parts change: [AppendBuffer] (the appending thread), [CommitState] (the store thread) and
/// [SegmentFile] (the maintenance thread). Bytes are copied outside that lock.
///
/// ```
/// NEW ──first reserve──> WARM ──idle──> COLD ──reserve──> WAKING ──group──> WARM
///  └───────────────── seal, delete or failure: CLOSED <──────────────────┘
/// ```
///
/// NEW has no file. WARM has an open file, its last block in memory and an image of that block in
/// the tail journal. COLD has neither file nor memory, and the journal may drop the image because
/// nothing writes the block. WAKING has read the block back and waits for a commit group to put its
/// image into the journal again. A recovered segment starts COLD, or NEW if it is empty.
///
/// In any state the segment may be fenced. It then drops appends, and takes recovery writes of the
/// fence's attempt or a higher one. Everything is synced before the tail closes or a fence is
/// reported.
///
/// Thread-safety: see [OpenSegment]; the other methods are grouped by the thread that calls them.
public final class SegmentTail implements OpenSegment, Journaled {
  /// The most records of a segment that can be acknowledged and unsynced, and so be lost with the
  /// machine.
  public static final long UNSYNCED_RECORDS_MAX = 1 << 20;

  /// The attempt number of an append that is not a recovery write.
  private static final long NORMAL = -1;

  public enum State {
    NEW,
    WARM,
    COLD,
    WAKING,
    CLOSED
  }

  /// What all tails of a store share.
  ///
  /// @param allocator asked to create, extend or reopen a tail's file; answers by [#notifySpace]
  public record Context(
      StoreThread thread,
      Consumer<SegmentTail> allocator,
      SpaceReserve reserve,
      int indexIntervalBytes) {}

  private final SegmentSpec spec;
  private final StoreThread thread;
  private final Consumer<SegmentTail> allocator;
  private final SpaceReserve spaceReserve;
  private final StoredSegment stored;
  private final AppendBuffer buffer;
  private final CommitState commits;
  private final SegmentFile file = new SegmentFile();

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

  /// Whether the next group must write the bytes that only the journal has.
  private boolean isWriteDue;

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
    this.thread = context.thread;
    this.allocator = context.allocator;
    this.spaceReserve = context.reserve;
    this.stored = found.stored();
    this.buffer =
        new AppendBuffer(
            spec,
            stored.cache,
            found.index().below(start.position()),
            context.indexIntervalBytes,
            start);
    this.commits = new CommitState(start);
    this.wasRecorded = found.isRecorded();
    this.doubtEnd = doubtEnd;
    this.onDoubtRewritten = onDoubtRewritten;
    this.producerStateAtBase = isEmpty ? segment.producerStateAtBase() : null;
    this.state = isEmpty ? State.NEW : State.COLD;
    this.reservedPosition = start.position();
    this.isEndUnverified = !isEmpty;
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
    if (thread.failure() != null || !admits(attempt)) {
      return Space.FAILED;
    }
    if (!thread.admits(sizeBytes)) {
      if (!isWaitingInflight) {
        isWaitingInflight = true;
        thread.awaitInflight(this);
      }
      // The bytes in flight may have drained before this tail was queued; no notice would come.
      if (!thread.admits(sizeBytes)) {
        return Space.PREPARING;
      }
    }
    boolean mustPrepare;
    Space answer;
    synchronized (this) {
      if (state == State.CLOSED || !admits(attempt)) {
        return Space.FAILED;
      }
      // Recovery writes go on: a partition needs its seal to move to a node with space.
      if (spaceReserve.shortage() != null && attempt == NORMAL && !mayUseReserve) {
        return Space.NO_SPACE;
      }
      lastUseNanos = System.nanoTime();
      long needed = buffer.position() + sizeBytes;
      if (state == State.WARM && needed <= file.allocatedBytes()) {
        reservedPosition = Math.max(reservedPosition, needed);
        answer = Space.READY;
        mustPrepare = file.requestAhead(needed);
      } else {
        answer = file.hasNoSpace() ? Space.NO_SPACE : Space.PREPARING;
        mustPrepare = file.request(needed);
      }
    }
    if (mustPrepare) {
      allocator.accept(this);
    }
    return answer;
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
    int sizeBytes = batches.remaining();
    thread.appended(sizeBytes);
    boolean mustQueue;
    synchronized (this) {
      buffer.publish(batches, from, baseOffset);
      mustQueue = !isQueued;
      isQueued = true;
    }
    if (mustQueue) {
      thread.markDirty(this);
    }
    if (sizeBytes > TailRecord.APPENDED_BYTES_MAX) {
      thread.markLarge(this);
    }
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
    return commits.durableOffset();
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
  public CompletionStage<?> settle() {
    return spec.isSyncedLater() ? thread.settle() : CompletableFuture.completedFuture(null);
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

  public synchronized SegmentEnd durable() {
    return commits.durable();
  }

  /// Whether the journal may have a record of this segment.
  public synchronized boolean isRecorded() {
    return wasRecorded || commits.durablePosition() > 0;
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

  public StorageFile file() {
    StorageFile open = file.handle();
    if (open == null) {
      throw new IllegalStateException("segment " + spec.id() + " has no open file");
    }
    return open;
  }

  // The store thread.

  /// Takes what is appended into a commit group. Returns false if there is nothing to commit.
  ///
  /// @param mayDeferWrite whether the store lets a last block stay in the journal for a while
  /// @param journaledBytesMax how many new bytes may stay there too
  synchronized boolean beginGroup(boolean mayDeferWrite, long journaledBytesMax) {
    if (commits.isInGroup()) {
      throw new IllegalStateException("segment " + spec.id() + " is already in a commit group");
    }
    isQueued = false;
    boolean mustWrite = isWriteDue;
    isWriteDue = false;
    long position = buffer.position();
    boolean isIdle =
        position == commits.durablePosition()
            && (!mustWrite || position == commits.writtenPosition());
    if (state == State.CLOSED || (state != State.WAKING && isIdle)) {
      return false;
    }
    commits.beginGroup(
        buffer,
        mayDeferWrite
            && !mustWrite
            && state == State.WARM
            && fence == null
            && !spec.isSyncedLater(),
        journaledBytesMax);
    return true;
  }

  boolean isInJournalOnly() {
    return commits.isInJournalOnly();
  }

  /// Makes the next group write the bytes that only the journal has. Returns whether the caller
  /// must queue this tail.
  synchronized boolean requestWrite() {
    isWriteDue = true;
    boolean mustQueue = !isQueued;
    isQueued = true;
    return mustQueue;
  }

  /// Whether the group may be acknowledged before it is synced. A fenced segment may not, because a
  /// sealer relies on its end. A waking one may not, because its last block is about to be
  /// rewritten.
  synchronized boolean mayBeSyncedLater() {
    return spec.isSyncedLater()
        && fence == null
        && state != State.WAKING
        && commits.unsyncedRecords() < UNSYNCED_RECORDS_MAX;
  }

  /// See [SegmentFile#planSync].
  synchronized boolean mustSyncApartFrom(StorageFile journal) {
    long to = commits.isInJournalOnly() ? 0 : commits.groupPosition();
    return file.planSync(file().flushDomain(), journal, commits.syncedInFile(), to);
  }

  int recordBytes() {
    return commits.recordBytes();
  }

  void putRecord(ByteBuffer target) {
    commits.putRecord(target, spec, buffer);
  }

  @Override
  public int carriedBytesMax() {
    return TailRecord.BYTES_MAX;
  }

  /// Holds the lock because [#cool] gives the block's memory away, and recovery would write another
  /// segment's bytes over good records. A COLD segment carries no image: nothing writes its block,
  /// and [#wake] may have restored only part of it.
  @Override
  public synchronized void putCarried(ByteBuffer target) {
    long position = commits.durablePosition();
    if (position > 0) {
      commits.putCarried(
          target, spec, state == State.COLD ? MemorySegment.NULL : buffer.lastBlock(position));
    }
  }

  void addWrites(GroupIo io) {
    if (!commits.isInJournalOnly() && commits.groupPosition() != commits.writtenPosition()) {
      buffer.addWrites(io, file(), commits.nextWritePosition(), commits.groupPosition());
    }
  }

  /// The next full blocks that the file lacks, or null. The caller must write them.
  synchronized @Nullable FileWrite nextEarlyWrite() {
    long from = commits.nextEarlyPosition();
    long to = AlignedMemory.roundDown(buffer.position(), Disk.BLOCK_BYTES);
    if (state != State.WARM || spec.isSyncedLater() || !isQueued || from >= to) {
      return null;
    }
    MemorySegment blocks = buffer.piece(from, to);
    commits.writtenEarly(from + blocks.byteSize());
    return new FileWrite(file(), from, blocks);
  }

  boolean needsWriteBack() {
    return commits.needsWriteBack();
  }

  /// Adds the writes and the sync that give the file the durable bytes that only the journal has.
  synchronized void addWriteBack(GroupIo io, StorageFile journal) {
    long to = commits.durablePosition();
    buffer.addWrites(io, file(), commits.nextWritePosition(), to);
    if (file.planSync(file().flushDomain(), journal, commits.syncedInFile(), to)) {
      io.addSync(file());
    }
  }

  void endWriteBack() {
    long before = commits.writtenPosition();
    synchronized (this) {
      commits.endWriteBack();
      stored.extend(commits.durableOffset(), commits.durablePosition(), true);
      file.countWrite();
      file.becameSynced();
    }
    stored.cache.becameWritten(before, commits.writtenPosition());
  }

  /// Everything durable is now synced.
  synchronized void becameSynced() {
    commits.becameSynced();
    file.becameSynced();
  }

  /// Publishes the group as durable and returns how many bytes it added.
  ///
  /// @param isSynced false if the group is only written
  long endGroup(boolean isSynced) {
    long offset = commits.groupOffset();
    long position = commits.groupPosition();
    long writtenBefore = commits.writtenPosition();
    long before;
    boolean isAwake;
    synchronized (this) {
      before = commits.durablePosition();
      commits.endGroup();
      if (position > before) {
        producerStateAtBase = null;
      }
      // Under the lock: a seal that closes the tail right after must see this end.
      stored.extend(offset, position, !commits.isInJournalOnly());
      if (!commits.isInJournalOnly()) {
        file.countWrite();
      }
      if (isSynced) {
        becameSynced();
      }
      isAwake = state == State.WAKING;
      if (isAwake) {
        state = State.WARM;
        file.woken();
      }
      lastUseNanos = System.nanoTime();
    }
    if (commits.writtenPosition() > writtenBefore) {
      stored.cache.becameWritten(writtenBefore, commits.writtenPosition());
    }
    if (position > before) {
      if (doubtEnd > 0 && offset >= doubtEnd) {
        doubtEnd = 0;
        onDoubtRewritten.run();
      }
      listener.onDurable(offset);
    }
    if (isAwake) {
      listener.onSpace();
    }
    return position - before;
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

  // The maintenance thread.

  public synchronized State state() {
    return state;
  }

  public synchronized long allocatedBytes() {
    return file.allocatedBytes();
  }

  public synchronized long wantedBytes() {
    return file.wantedBytes();
  }

  public synchronized long meanWriteBytes() {
    return file.meanWriteBytes(commits.durablePosition());
  }

  public synchronized long lastUseNanos() {
    return lastUseNanos;
  }

  public synchronized @Nullable StorageFile openFile() {
    return file.handle();
  }

  public synchronized void opened(StorageFile opened) {
    file.opened(opened);
  }

  public synchronized @Nullable StorageFile takeFile() {
    return file.release();
  }

  public synchronized void foundNoSpace() {
    file.foundNoSpace();
  }

  /// The file has grown, see [SegmentFile#grown]. A new segment becomes usable.
  public synchronized void prepared(long sizeBytes, long unwrittenFrom) {
    file.grown(sizeBytes, unwrittenFrom, commits);
    if (state == State.NEW) {
      state = State.WARM;
    }
  }

  /// Whether [#endVerified] must precede [#wake].
  public synchronized boolean isEndUnverified() {
    return isEndUnverified;
  }

  /// Takes over what the verification of a resumed segment found.
  public synchronized void endVerified(long fileBytes, long maxTimestamp) {
    file.resumed(fileBytes, commits.durablePosition());
    buffer.resumeIndex(maxTimestamp);
  }

  /// Restores the last block to memory and queues a group that journals its image.
  ///
  /// @return false if the block differs from the one that [#cool] dropped
  public boolean wake(StorageFile opened, MemorySegment block) {
    long durablePosition = commits.durablePosition();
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
      file.opened(opened);
      state = State.WAKING;
      isQueued = true;
    }
    thread.markDirty(this);
    return true;
  }

  /// Gives up file and memory if nothing needs them. Returns the file to close, or null.
  public synchronized @Nullable StorageFile cool() {
    if (state != State.WARM
        || isQueued
        || commits.isInGroup()
        || file.isPreparing()
        || !isInFile()
        || reservedPosition > buffer.position()) {
      return null;
    }
    MemorySegment image = buffer.lastBlock(commits.durablePosition());
    lastBlockCrc = image.byteSize() == 0 ? 0 : crcOf(image.asByteBuffer());
    StorageFile open = file.release();
    state = State.COLD;
    stored.cache.clear();
    stored.becameIdle();
    buffer.forgetBoundaries();
    return open;
  }

  private static int crcOf(ByteBuffer bytes) {
    CRC32C crc = new CRC32C();
    crc.update(bytes);
    return (int) crc.getValue();
  }

  /// Blocks until everything appended is in the file and synced. The segment must be fenced.
  public void awaitSettled() throws StoreException {
    while (!isSettled()) {
      awaitGroup();
    }
  }

  /// Blocks until everything appended is in the file and synced, and takes no appends after that.
  public void close() throws StoreException {
    while (!tryClose()) {
      awaitGroup();
    }
  }

  synchronized boolean tryClose() {
    if (!isSettled()) {
      return false;
    }
    state = State.CLOSED;
    return true;
  }

  synchronized boolean isSettled() {
    return !isAppending && !commits.isInGroup() && isInFile();
  }

  private boolean isInFile() {
    return commits.isInFile(buffer.position());
  }

  private synchronized boolean lacksOnlyDeferredWork() {
    return !commits.isInGroup() && buffer.position() == commits.durablePosition() && !isInFile();
  }

  private void awaitGroup() throws StoreException {
    thread.throwIfFailed();
    if (lacksOnlyDeferredWork()) {
      Disk.awaitValue(thread.settle());
    } else {
      // A group takes about as long as a sync.
      LockSupport.parkNanos(100_000);
    }
  }
}
