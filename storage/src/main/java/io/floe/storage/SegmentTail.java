package io.floe.storage;

import io.floe.model.batch.BatchHeader;
import io.floe.model.batch.ChainDigest;
import io.floe.storage.io.AlignedMemory;
import io.floe.storage.io.StorageFile;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/// A segment that takes appends: the writer's side fills chunks, the store's thread writes them.
///
/// # States
///
/// ```
/// NEW ──first reserve──> WARM ──idle──> COLD ──reserve──> WAKING ──group──> WARM
///  └───────────────── seal, delete or failure: CLOSED <──────────────────┘
/// ```
///
/// A segment that was found at opening begins as COLD, or as NEW when it has no bytes.
///
/// NEW has no file. WARM has an open file, its last block in memory and, in the tail journal, an
/// image of that block. COLD has neither file nor memory; the journal may carry its record without
/// the image, because nothing writes the block. So before the block is written again it is read
/// back and a group puts its image into the journal: that is WAKING.
///
/// Apart from the state it may be fenced. Then normal appends are dropped and recovery writes of
/// that attempt or a higher one are taken.
///
/// *Durable* is what the spec says: synced, or, of a segment that is synced later, written. The
/// journal always names the end that is synced beside the new one, and nothing that ends the tail's
/// life or is reported of a fence comes before everything is synced.
///
/// Thread-safety: [OpenSegment]; the methods for the store's thread and for housekeeping say so.
/// The lock guards the fields that both sides touch; bytes are copied outside of it.
final class SegmentTail implements OpenSegment, StoreThread.Journaled {
  static final int BLOCK_BYTES = TailJournal.BLOCK_BYTES;

  /// Most records of a segment that are written and not synced: so many may be missing behind what
  /// is found after the machine went down.
  static final long UNSYNCED_RECORDS_MAX = 1 << 20;

  /// In place of an attempt: an append, not a recovery write.
  private static final long NORMAL = -1;

  enum State {
    NEW,
    WARM,
    COLD,
    WAKING,
    CLOSED
  }

  private final SegmentSpec spec;
  private final StoreThread thread;
  private final Housekeeping housekeeping;
  private final int indexIntervalBytes;
  private final StoredSegment stored;
  private final SparseIndex index;

  /// Whether the journal spoke of it before: then it must be told when the segment goes.
  private final boolean wasRecorded;

  /// The end of a range in doubt, until that was written again; 0 for none.
  private final long doubtEnd;

  private final Runnable onDoubtRewritten;

  /// Base offset, length and epoch of a batch as they are stamped.
  private final ByteBuffer stamp = ByteBuffer.allocate(BatchHeader.MAGIC);

  // Guarded by this.

  /// Null from the first durable batch on: then the descriptor has it for good, and thousands of
  /// segments with many producers would take gigabytes.
  private byte @Nullable [] producerStateAtBase;

  private State state;
  private @Nullable StorageFile file;

  /// Whether the file was synced since it was opened here. Before that nobody knows which of its
  /// size and extents an earlier process left unsynced. Growth is synced before it is used.
  private boolean isFileSynced;

  /// Blocks of the file that were given to it and may never have been written, from and to. Only a
  /// sync of this file makes the first write to one durable.
  private long unwrittenFrom;

  private long unwrittenTo;

  /// Groups since the file grew, and where they began: how large they are says how it should grow.
  private long groupsSinceGrowth;

  private long grownAtPosition;

  private long allocated;
  private long promised;
  private long wanted;
  private boolean isPreparing;
  private boolean hasNoSpace;
  private boolean isQueued;
  private boolean isInGroup;
  private boolean isAppending;
  private long durablePosition;
  private long durableDigest;

  /// Equal to what is durable, unless the segment is synced later.
  private Durable synced;

  /// How far the file has it. Behind that, up to what is durable, the last block is in the journal
  /// and in memory only.
  private long writtenPosition;

  /// The next group has to write what only the journal has.
  private boolean isWriteDue;

  private long lastUseNanos;
  private int lastBlockCrc;

  /// A segment that was found at opening: nobody kept the checksum of its last block.
  private boolean isEndUnverified;

  private boolean isDoubtOpen;
  private final BatchEnds ends;

  private volatile DurabilityListener listener;
  private volatile @Nullable Fence fence;
  private volatile long position;
  private volatile long endOffset;
  private volatile long digest;
  private volatile long durableEnd;
  private volatile boolean isWaitingInflight;
  private long maxTimestamp = SparseIndex.NO_TIMESTAMP;
  private long indexedPosition = -1;

  // The store's thread: what the running group takes along.
  private long groupPosition;
  private long groupEnd;
  private long groupDigest;
  private boolean isSyncedByGroup;
  private boolean isInJournalOnly;

  SegmentTail(
      SegmentSpec spec,
      byte[] producerStateAtBase,
      DurabilityListener listener,
      StoreThread thread,
      Housekeeping housekeeping,
      StoredSegment stored,
      int indexIntervalBytes) {
    this(
        new Origin(spec, producerStateAtBase.clone(), stored, new SparseIndex(), null),
        listener,
        thread,
        housekeeping,
        indexIntervalBytes);
    stored.show(spec.baseOffset(), spec.baseOffset(), 0, index);
  }

  /// Where a segment goes on.
  ///
  /// @param doubtEnd end of a range in doubt behind `end`, 0 for none
  /// @param onDoubtRewritten run on the store's thread when that range is durable again
  record Start(
      long end,
      long position,
      long digest,
      boolean wasRecorded,
      long doubtEnd,
      Runnable onDoubtRewritten) {}

  /// What a tail is made from.
  ///
  /// @param index without entries at or behind the start
  private record Origin(
      SegmentSpec spec,
      @SuppressWarnings("ArrayRecordComponent") byte[] producerStateAtBase,
      StoredSegment stored,
      SparseIndex index,
      @Nullable Start start) {}

  /// Goes on with a segment that was found at opening or made by a fence.
  static SegmentTail resume(
      RecoveredTail found,
      Start start,
      DurabilityListener listener,
      StoreThread thread,
      Housekeeping housekeeping,
      int indexIntervalBytes) {
    RecoveredSegment segment = found.segment();
    SparseIndex index = found.index().below(start.position());
    SegmentTail tail =
        new SegmentTail(
            new Origin(segment.spec(), segment.producerStateAtBase(), found.stored(), index, start),
            listener,
            thread,
            housekeeping,
            indexIntervalBytes);
    found.stored().show(segment.spec().baseOffset(), start.end(), start.position(), index);
    return tail;
  }

  private SegmentTail(
      Origin origin,
      DurabilityListener listener,
      StoreThread thread,
      Housekeeping housekeeping,
      int indexIntervalBytes) {
    this.spec = origin.spec;
    this.listener = listener;
    this.thread = thread;
    this.housekeeping = housekeeping;
    this.stored = origin.stored;
    this.index = origin.index;
    this.indexIntervalBytes = indexIntervalBytes;
    Start start = origin.start;
    if (start == null) {
      start =
          new Start(spec.baseOffset(), 0, ChainDigest.start(spec.id().value()), false, 0, () -> {});
    }
    this.producerStateAtBase = start.position > 0 ? null : origin.producerStateAtBase;
    this.endOffset = start.end;
    this.durableEnd = start.end;
    this.digest = start.digest;
    this.durableDigest = start.digest;
    this.position = start.position;
    this.durablePosition = start.position;
    this.synced = new Durable(start.end, start.position, start.digest);
    this.writtenPosition = start.position;
    this.promised = start.position;
    this.wasRecorded = start.wasRecorded;
    this.doubtEnd = start.doubtEnd;
    this.isDoubtOpen = start.doubtEnd > 0;
    this.onDoubtRewritten = start.onDoubtRewritten;
    this.isEndUnverified = start.position > 0;
    this.state = start.position > 0 ? State.COLD : State.NEW;
    this.ends = new BatchEnds(start.end, start.position, start.digest);
    this.lastUseNanos = System.nanoTime();
  }

  @Override
  public SegmentSpec spec() {
    return spec;
  }

  StoredSegment stored() {
    return stored;
  }

  SparseIndex index() {
    return index;
  }

  /// Null when only the descriptor has it.
  synchronized byte @Nullable [] producerStateAtBase() {
    return producerStateAtBase;
  }

  @Override
  public Space reserve(int sizeBytes) {
    return reserveFor(NORMAL, sizeBytes);
  }

  @Override
  public Space reserveRecovery(long attempt, int sizeBytes) {
    return reserveFor(attempt, sizeBytes);
  }

  /// Whether writes of an attempt are taken; [#NORMAL] stands for appends.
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
      // It may have drained between the question and the entry, then nobody would tell.
      if (!thread.admits(sizeBytes)) {
        return Space.PREPARING;
      }
    }
    boolean mustPrepare = false;
    Space answer;
    synchronized (this) {
      if (state == State.CLOSED || !admits(attempt)) {
        return Space.FAILED;
      }
      lastUseNanos = System.nanoTime();
      long needed = position + sizeBytes;
      if (state == State.WARM && needed <= allocated) {
        promised = Math.max(promised, needed);
        answer = Space.READY;
        long ahead = Math.min(allocated, Housekeeping.GROW_BYTES_MAX) / 2;
        if (!isPreparing && needed + ahead > allocated) {
          wanted = Math.max(wanted, needed + 1);
          mustPrepare = true;
        }
      } else {
        answer = hasNoSpace ? Space.NO_SPACE : Space.PREPARING;
        wanted = Math.max(wanted, needed);
        mustPrepare = !isPreparing;
      }
      isPreparing |= mustPrepare;
    }
    if (mustPrepare) {
      housekeeping.prepare(this);
    }
    return answer;
  }

  @Override
  public synchronized void giveBack() {
    promised = position;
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
    long records = records(batches);
    if (!admits(attempt)) {
      return false;
    }
    if (baseOffset != endOffset) {
      throw new IllegalArgumentException(
          "base offset is " + baseOffset + ", must be the end offset " + endOffset);
    }
    long from = position;
    int sizeBytes = batches.remaining();
    synchronized (this) {
      if (!admits(attempt)) {
        return false;
      }
      if (from + sizeBytes > promised) {
        throw new IllegalStateException(
            "append of " + sizeBytes + " bytes at " + from + ", reserved up to " + promised);
      }
      if (state == State.CLOSED) {
        // Its memory may belong to another segment by now.
        endOffset = baseOffset + records;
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
          // A fence came meanwhile: nobody uses the rest of the room.
          promised = position;
        }
      }
    }
    return true;
  }

  /// Offsets that the batches take together; nothing is taken when one of them is not whole.
  private static long records(ByteBuffer batches) {
    int at = batches.position();
    long records = 0;
    long next = 0;
    do {
      if (!BatchRun.isWhole(batches, at, batches.limit() - at)) {
        throw new IllegalArgumentException(
            "from byte "
                + (at - batches.position())
                + " of "
                + batches.remaining()
                + " on there is not one whole batch with a record");
      }
      if (records > 0 && BatchHeader.baseOffset(batches, at) != next) {
        throw new IllegalArgumentException(
            "batch of offset "
                + BatchHeader.baseOffset(batches, at)
                + " follows one that ends at "
                + next);
      }
      records += BatchHeader.lastOffsetDelta(batches, at) + 1L;
      next = BatchHeader.nextOffset(batches, at);
      at += BatchHeader.sizeBytes(batches, at);
    } while (at < batches.limit());
    return records;
  }

  /// The bytes first, then, all at once, what says that they are there: a frame goes into one
  /// group.
  private void take(ByteBuffer batches, long from, long baseOffset) {
    copyStamped(batches, from, baseOffset);
    int sizeBytes = batches.remaining();
    thread.appended(sizeBytes);
    boolean mustQueue;
    synchronized (this) {
      note(batches, from, baseOffset);
      mustQueue = !isQueued;
      isQueued = true;
    }
    if (mustQueue) {
      thread.markDirty(this);
    }
  }

  private void copyStamped(ByteBuffer batches, long from, long baseOffset) {
    long to = from;
    long offset = baseOffset;
    int left = batches.remaining();
    for (int at = batches.position(); at < batches.limit(); ) {
      int sizeBytes = BatchHeader.sizeBytes(batches, at);
      stamp.putLong(0, offset);
      stamp.putInt(BatchHeader.LENGTH, batches.getInt(at + BatchHeader.LENGTH));
      stamp.putInt(BatchHeader.EPOCH, spec.epoch());
      int stamped = stamp.capacity();
      copy(stamp, 0, stamped, to, left);
      copy(batches, at + stamped, sizeBytes - stamped, to + stamped, left - stamped);
      offset += BatchHeader.lastOffsetDelta(batches, at) + 1L;
      to += sizeBytes;
      at += sizeBytes;
      left -= sizeBytes;
    }
  }

  /// Moves the end behind the batches. The caller holds the lock.
  private void note(ByteBuffer batches, long from, long baseOffset) {
    long to = from;
    long offset = baseOffset;
    long running = digest;
    for (int at = batches.position(); at < batches.limit(); ) {
      int sizeBytes = BatchHeader.sizeBytes(batches, at);
      if (indexedPosition < 0 || to - indexedPosition >= indexIntervalBytes) {
        index.add(offset, to, running, maxTimestamp);
        indexedPosition = to;
      }
      maxTimestamp = Math.max(maxTimestamp, BatchHeader.maxTimestamp(batches, at));
      int crc = BatchHeader.crc(batches, at);
      running = ChainDigest.next(running, offset, spec.epoch(), sizeBytes, crc);
      offset += BatchHeader.lastOffsetDelta(batches, at) + 1L;
      to += sizeBytes;
      at += sizeBytes;
      ends.add(offset, to, running);
    }
    digest = running;
    endOffset = offset;
    position = to;
  }

  private void copy(ByteBuffer source, int start, int sizeBytes, long to, int neededBytes) {
    int done = 0;
    while (done < sizeBytes) {
      TailChunk chunk = stored.cache.chunkToWrite(to + done, neededBytes - done);
      int at = (int) (to + done - chunk.position());
      int part = Math.min(sizeBytes - done, chunk.sizeBytes() - at);
      chunk.bytes.put(at, source, start + done, part);
      done += part;
    }
  }

  @Override
  public long endOffset() {
    return endOffset;
  }

  @Override
  public long durableEnd() {
    return durableEnd;
  }

  @Override
  public long sizeBytes() {
    return position;
  }

  @Override
  public long digest() {
    return digest;
  }

  @Override
  public CompletionStage<?> settle() {
    return spec.isSyncedLater() ? thread.settle() : CompletableFuture.completedFuture(null);
  }

  @Override
  public @Nullable Fence fence() {
    return fence;
  }

  @Override
  public synchronized @Nullable TailSlice unsyncedSlice(long fromOffset, int maxBytes) {
    if (state == State.CLOSED) {
      return null;
    }
    int from = ends.find(fromOffset);
    if (fromOffset < spec.baseOffset() || from == BatchEnds.NO_BOUNDARY) {
      throw new IllegalArgumentException(
          "offset "
              + fromOffset
              + " is no batch boundary of segment "
              + spec.id()
              + ", ["
              + spec.baseOffset()
              + ", "
              + endOffset
              + ")");
    }
    if (from == BatchEnds.FORGOTTEN) {
      return null;
    }
    long digestBefore = ends.digest(from);
    if (from == ends.last()) {
      return new TailSlice(
          new MemorySlice(List.of(), 0, 0, fromOffset), fromOffset, digestBefore, digestBefore);
    }
    long start = ends.position(from);
    TailChunk chunk = stored.cache.chunkAt(start);
    if (chunk == null) {
      return null;
    }
    // Within one chunk the bytes need no copy to be sent.
    long limit = Math.min(start + Math.max(0, maxBytes), chunk.endPosition());
    int to = Math.max(from + 1, ends.floorByPosition(limit));
    long end = ends.position(to);
    List<TailChunk> pinned = stored.cache.pin(start, end);
    if (pinned == null) {
      return null;
    }
    return new TailSlice(
        new MemorySlice(pinned, start, (int) (end - start), ends.offset(to)),
        fromOffset,
        digestBefore,
        ends.digest(to));
  }

  /// The digest at a boundary that is remembered. Any thread.
  synchronized OptionalLong digestAt(long offset) {
    int at = ends.find(offset);
    return at < 0 ? OptionalLong.empty() : OptionalLong.of(ends.digest(at));
  }

  /// How far it is durable. Any thread.
  record Durable(long end, long position, long digest) {}

  synchronized Durable durable() {
    return new Durable(durableEnd, durablePosition, durableDigest);
  }

  /// Whether the journal may speak of it.
  synchronized boolean isRecorded() {
    return wasRecorded || durablePosition > 0;
  }

  /// From now on somebody else hears of it.
  void listener(DurabilityListener now) {
    listener = now;
  }

  /// Takes no normal appends any more, and no recovery writes of lower attempts. Any thread; a
  /// lower attempt than the known one changes nothing.
  synchronized void fence(Fence now) {
    Fence known = fence;
    if (known == null || known.attempt() < now.attempt()) {
      fence = now;
      if (!isAppending) {
        promised = position;
      }
    }
  }

  /// Whether the file has everything appended, synced, and nothing is being appended.
  synchronized boolean isSettled() {
    return !isAppending && !isInGroup && isInFile();
  }

  private boolean isInFile() {
    return position == synced.position && position == writtenPosition;
  }

  /// Whether [StoreThread#settle] is all that is missing. Any thread.
  synchronized boolean canBeSettled() {
    return !isInGroup && position == durablePosition && !isInFile();
  }

  // The store's thread.

  /// Takes a snapshot for a group. False when there is nothing to do.
  synchronized boolean beginGroup() {
    if (isInGroup) {
      throw new IllegalStateException("segment " + spec.id() + " is in a group already");
    }
    isQueued = false;
    boolean mustWrite = isWriteDue;
    isWriteDue = false;
    boolean isIdle = position == durablePosition && (!mustWrite || position == writtenPosition);
    if (state == State.CLOSED || (state != State.WAKING && isIdle)) {
      return false;
    }
    groupPosition = position;
    groupEnd = endOffset;
    groupDigest = digest;
    isInGroup = true;
    isInJournalOnly = !mustWrite && mayStayInJournal();
    return true;
  }

  /// Whether the group's record holds all that the file lacks: the image of the last block does,
  /// unless something lies before that block.
  private boolean mayStayInJournal() {
    return thread.isWritingLater()
        && state == State.WARM
        && groupPosition % BLOCK_BYTES != 0
        && AlignedMemory.roundDown(groupPosition, BLOCK_BYTES) <= writtenPosition
        && fence == null
        && !spec.isSyncedLater();
  }

  /// Whether the last group left bytes in the journal that the file lacks.
  boolean isInJournalOnly() {
    return isInJournalOnly;
  }

  /// Has the next group write what only the journal has.
  ///
  /// @return whether the segment has to be queued for that
  synchronized boolean wantWrite() {
    isWriteDue = true;
    boolean mustQueue = !isQueued;
    isQueued = true;
    return mustQueue;
  }

  /// Whether the group's bytes may be reported before they are synced. Never those of a fenced
  /// segment, which a sealer counts on, nor the image of a block that is about to be written again.
  synchronized boolean mayBeSyncedLater() {
    return spec.isSyncedLater()
        && fence == null
        && state != State.WAKING
        && groupEnd - synced.end < UNSYNCED_RECORDS_MAX;
  }

  /// Whether a sync of the journal does not cover the writes to this file since its last one.
  synchronized boolean mustSyncApartFrom(StorageFile journal) {
    String domain = file().flushDomain();
    long syncedHere = Math.min(synced.position, writtenPosition);
    isSyncedByGroup =
        !isInJournalOnly
            && (!isFileSynced
                || (groupPosition > unwrittenFrom
                    && AlignedMemory.roundUp(syncedHere, BLOCK_BYTES) < unwrittenTo)
                || domain == null
                || !domain.equals(journal.flushDomain()));
    return isSyncedByGroup;
  }

  int recordBytes() {
    return TailRecord.HEADER_BYTES + (int) (groupPosition % BLOCK_BYTES);
  }

  void putRecord(ByteBuffer target) {
    // A group that only wakes the segment holds no new data: nothing of it can be in doubt.
    boolean isWaking = groupPosition == durablePosition;
    TailRecord.put(
        target,
        spec,
        isWaking,
        synced.end,
        synced.position,
        synced.digest,
        groupEnd,
        groupPosition,
        groupDigest,
        image(groupPosition));
  }

  private MemorySegment image(long upTo) {
    int sizeBytes = (int) (upTo % BLOCK_BYTES);
    if (sizeBytes == 0) {
      return MemorySegment.NULL;
    }
    long start = upTo - sizeBytes;
    TailChunk chunk = stored.cache.chunkAt(start);
    return chunk == null
        ? MemorySegment.NULL
        : chunk.memory.asSlice(start - chunk.position(), sizeBytes);
  }

  @Override
  public int carriedBytesMax() {
    return TailRecord.BYTES_MAX;
  }

  @Override
  public SparseIndex syncedIndex() {
    if (!stored.view().damaged().isEmpty()) {
      return new SparseIndex();
    }
    long upTo;
    synchronized (this) {
      upTo = synced.position;
    }
    return index.below(upTo);
  }

  /// Under the lock, since [#cool] gives the block's memory away: another segment's bytes in its
  /// place would be written over good records by the next opening. An idle segment needs no image,
  /// nothing writes its block, and what [#wake] brings back into memory may be half there.
  @Override
  public synchronized void putCarried(ByteBuffer target) {
    if (durablePosition == 0) {
      return;
    }
    TailRecord.put(
        target,
        spec,
        true,
        durableEnd,
        durablePosition,
        durableDigest,
        durableEnd,
        durablePosition,
        durableDigest,
        state == State.COLD ? MemorySegment.NULL : image(durablePosition));
  }

  StorageFile file() {
    StorageFile open = file;
    if (open == null) {
      throw new IllegalStateException("segment " + spec.id() + " has no open file");
    }
    return open;
  }

  /// Adds the group's bytes of each chunk that it touches.
  void addWrites(StoreThread target) {
    long from = AlignedMemory.roundDown(writtenPosition, BLOCK_BYTES);
    if (isInJournalOnly || groupPosition == writtenPosition) {
      return;
    }
    while (from < groupPosition) {
      TailChunk chunk = stored.cache.chunkAt(from);
      if (chunk == null) {
        throw new IllegalStateException(
            "segment " + spec.id() + " has no memory for position " + from);
      }
      long end = Math.min(groupPosition, chunk.endPosition());
      target.addSegmentWrite(
          file(), from, chunk.memory.asSlice(from - chunk.position(), end - from));
      from = end;
    }
  }

  /// Everything that is durable is synced.
  synchronized void becameSynced() {
    synced = new Durable(durableEnd, durablePosition, durableDigest);
    isFileSynced |= isSyncedByGroup;
  }

  /// The group is durable. Returns how many bytes became so.
  ///
  /// @param isSynced false when it is only written
  long endGroup(boolean isSynced) {
    long before;
    boolean isAwake;
    synchronized (this) {
      before = durablePosition;
      durablePosition = groupPosition;
      durableDigest = groupDigest;
      durableEnd = groupEnd;
      if (groupPosition > before) {
        producerStateAtBase = null;
      }
      if (!isInJournalOnly) {
        writtenPosition = groupPosition;
      }
      // While it still counts as in a group: a seal that closes the tail now must see this end.
      stored.extend(groupEnd, groupPosition, !isInJournalOnly);
      isInGroup = false;
      groupsSinceGrowth++;
      if (isSynced) {
        becameSynced();
      }
      isAwake = state == State.WAKING;
      if (isAwake) {
        state = State.WARM;
        isPreparing = false;
      }
      lastUseNanos = System.nanoTime();
    }
    if (groupPosition > before) {
      stored.cache.becameDurable(before, groupPosition);
      if (isDoubtOpen && groupEnd >= doubtEnd) {
        isDoubtOpen = false;
        onDoubtRewritten.run();
      }
      listener.onDurable(groupEnd);
    }
    if (isAwake) {
      listener.onSpace();
    }
    return groupPosition - before;
  }

  /// Bytes in flight became durable, or the housekeeping has news.
  void tellSpace() {
    isWaitingInflight = false;
    listener.onSpace();
  }

  void tellFailed(StoreException cause) {
    synchronized (this) {
      state = State.CLOSED;
    }
    listener.onFailed(cause);
  }

  // Housekeeping.

  synchronized State state() {
    return state;
  }

  synchronized long allocated() {
    return allocated;
  }

  /// How far the file must reach at least.
  synchronized long wanted() {
    return wanted;
  }

  synchronized @Nullable StorageFile openFile() {
    return file;
  }

  synchronized void opened(StorageFile opened) {
    file = opened;
    isFileSynced = false;
  }

  /// The file now reaches up to `newAllocated`. A new segment becomes usable.
  ///
  /// @param newUnwrittenFrom from where on its blocks have never been written; behind the end when
  ///   all have
  synchronized void prepared(long newAllocated, long newUnwrittenFrom) {
    if (newUnwrittenFrom < newAllocated) {
      boolean isPassed = unwrittenTo <= synced.position;
      unwrittenFrom = isPassed ? newUnwrittenFrom : Math.min(unwrittenFrom, newUnwrittenFrom);
      unwrittenTo = newAllocated;
    }
    groupsSinceGrowth = 0;
    grownAtPosition = durablePosition;
    allocated = newAllocated;
    hasNoSpace = false;
    isPreparing = false;
    if (state == State.NEW) {
      state = State.WARM;
    }
  }

  /// Since the file grew.
  synchronized long meanGroupBytes() {
    return (durablePosition - grownAtPosition) / Math.max(1, groupsSinceGrowth);
  }

  synchronized void foundNoSpace() {
    hasNoSpace = true;
  }

  /// Puts the last block back into memory, so that a group can write its image.
  ///
  /// @return false when the bytes are not those that were let go
  boolean wake(StorageFile opened, MemorySegment block) {
    int sizeBytes = (int) (durablePosition % BLOCK_BYTES);
    if (sizeBytes > 0) {
      ByteBuffer bytes = block.asByteBuffer();
      if (!isEndUnverified && crcOf(bytes.slice(0, sizeBytes)) != lastBlockCrc) {
        return false;
      }
      stored.cache.restore(durablePosition - sizeBytes, bytes, sizeBytes);
    }
    synchronized (this) {
      isEndUnverified = false;
      file = opened;
      isFileSynced = false;
      state = State.WAKING;
      isQueued = true;
    }
    thread.markDirty(this);
    return true;
  }

  /// Whether the end still has to be verified before the last block is taken into memory.
  synchronized boolean isEndUnverified() {
    return isEndUnverified;
  }

  /// What the verification of a resumed segment found.
  ///
  /// @param newAllocated how far the file reaches
  synchronized void endVerified(long newAllocated, long newMaxTimestamp) {
    allocated = newAllocated;
    unwrittenFrom = AlignedMemory.roundUp(durablePosition, BLOCK_BYTES);
    unwrittenTo = newAllocated;
    maxTimestamp = newMaxTimestamp;
    int entries = index.size();
    indexedPosition = entries == 0 ? -1 : index.get(entries - 1).position();
  }

  synchronized long lastUseNanos() {
    return lastUseNanos;
  }

  /// Lets go of file and memory if nothing needs them. Returns the file to close, or null.
  synchronized @Nullable StorageFile cool() {
    if (state != State.WARM
        || isQueued
        || isInGroup
        || isPreparing
        || !isInFile()
        || promised > position) {
      return null;
    }
    MemorySegment image = image(durablePosition);
    lastBlockCrc = image.byteSize() == 0 ? 0 : crcOf(image.asByteBuffer());
    StorageFile open = file;
    file = null;
    state = State.COLD;
    stored.cache.clear();
    stored.becameIdle();
    ends.reset(endOffset, position, digest);
    return open;
  }

  private static int crcOf(ByteBuffer bytes) {
    CRC32C crc = new CRC32C();
    crc.update(bytes);
    return (int) crc.getValue();
  }

  /// Takes no more appends. Returns whether the file has everything appended, synced.
  synchronized boolean close() {
    if (isAppending || isInGroup || !isInFile()) {
      return false;
    }
    state = State.CLOSED;
    return true;
  }

  synchronized @Nullable StorageFile takeFile() {
    StorageFile open = file;
    file = null;
    return open;
  }

  synchronized long durablePosition() {
    return durablePosition;
  }
}
