package io.floe.storage;

import io.floe.storage.io.Errno;
import io.floe.storage.io.ResubmittingTransfers;
import io.floe.storage.io.StorageFile;
import io.floe.storage.io.StorageIo;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.agrona.collections.Long2ObjectHashMap;
import org.agrona.concurrent.ManyToOneConcurrentLinkedQueue;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The one thread of a store that transfers: it commits groups and carries out the transfers that
/// others ask for.
///
/// # Life of a group
///
/// 1. *Drain*: every segment that was appended to since the last group says how far it is staged.
/// 2. *Write*: in parallel, the touched blocks of each segment, from its chunks or, where appends
///    go on, from a copy ([WriteStaging]), and one frame of the tail journal with a record for
///    each. A segment of which the file lacks nothing but a part of its last block is not written:
///    its record has that block. Its file gets it when the block is full, or a moment later, or
///    when somebody needs the file ([#settle]).
/// 3. *Sync*: when all writes were reaped, one sync of the journal, and in parallel one of each
///    touched file that it does not cover (see [StorageFile#flushDomain()]).
/// 4. *Durable*: when all syncs were reaped, each segment's listener hears its new end.
///
/// A group of which every segment may be synced later skips the third step. Whatever is synced
/// next, a group or nothing but the files, covers it: within [#SYNC_LATER_NANOS], before the
/// journal changes files, and when somebody asks ([#settle]).
///
/// Groups do not overlap: when a group's frame is written, every earlier group is written, and
/// every one up to the last sync is synced. Recovery relies on it (what can be half there is the
/// last group of the journal and, after the machine went down, what was not synced), and so does
/// the rule that a block has one write in flight. Appends that come meanwhile are the next group,
/// so the busier the store, the larger its groups. Writers that wait for their acks all come back
/// at once, just after a group; the first of them would get a group of its own and the others would
/// wait for two. So a group that follows another one closely waits a moment until as many bytes are
/// there as that one had.
///
/// Errors: interrupted and short transfers are resubmitted ([ResubmittingTransfers]). A write of a
/// group that fails all the same, or any failed sync, fails the store: nothing is submitted
/// afterwards, every listener hears it, and only a new opening helps.
///
/// Thread-safety: methods say whose they are.
final class StoreThread implements Runnable {
  private static final Logger LOG = LoggerFactory.getLogger(StoreThread.class);

  /// How long an idle thread waits when nobody wakes it: for ever would do, too.
  private static final long WAIT_NANOS = 1_000_000_000L;

  /// How long written bytes wait for a sync at most, until it begins.
  static final long SYNC_LATER_NANOS = 1_000_000_000L;

  /// Segments of which one group writes such bytes at most: appends wait for it.
  private static final int WRITTEN_LATER_MAX = 128;

  private static final long GROUP_OPERATION = 1L << 62;

  private static final long GATHER_NANOS_MAX = 100_000;
  private static final long GATHER_SHARE = 4;

  private enum Phase {
    IDLE,
    WRITING,
    SYNCING
  }

  /// A segment that the tail journal speaks of and whose record is carried to the next file.
  interface Journaled {
    SegmentSpec spec();

    /// A copy of the index of what is synced; empty when it could not be trusted.
    SparseIndex syncedIndex();

    /// Most bytes that its carried record takes.
    int carriedBytesMax();

    /// Puts the record of what is durable; nothing if there is none yet.
    void putCarried(ByteBuffer target);
  }

  private record Transfer(
      Kind kind,
      StorageFile file,
      long position,
      MemorySegment memory,
      CompletableFuture<Integer> done) {
    enum Kind {
      WRITE,
      READ,
      SYNC
    }
  }

  private record Release(long segment, CompletableFuture<Void> done) {}

  private final StorageIo io;
  private final long inflightBytesMax;
  private final ManyToOneConcurrentLinkedQueue<SegmentTail> dirty =
      new ManyToOneConcurrentLinkedQueue<>();
  private final ManyToOneConcurrentLinkedQueue<SegmentTail> waiting =
      new ManyToOneConcurrentLinkedQueue<>();
  private final ManyToOneConcurrentLinkedQueue<Transfer> transfers =
      new ManyToOneConcurrentLinkedQueue<>();
  private final ManyToOneConcurrentLinkedQueue<Release> releases =
      new ManyToOneConcurrentLinkedQueue<>();
  private final ManyToOneConcurrentLinkedQueue<CompletableFuture<Void>> toSettle =
      new ManyToOneConcurrentLinkedQueue<>();
  private final ManyToOneConcurrentLinkedQueue<Runnable> tasks =
      new ManyToOneConcurrentLinkedQueue<>();
  private final AtomicLong inflightBytes = new AtomicLong();
  private final CompletableFuture<Void> ended = new CompletableFuture<>();
  private final Long2ObjectHashMap<Transfer> running = new Long2ObjectHashMap<>();
  private final ResubmittingTransfers device;
  private final WriteStaging staging = new WriteStaging();

  private volatile boolean isParked;
  private volatile boolean isParkedIdle;
  private volatile boolean isStopping;
  private volatile @Nullable StoreException failure;

  /// Written by the store's thread only.
  private volatile long committedBytes;

  private @Nullable TailJournal journal;
  private Iterable<? extends Journaled> unsealed = List.of();
  private Runnable onFailure = () -> {};
  private Runnable onCleanEnd = () -> {};
  private long writeLaterNanos;

  private Phase phase = Phase.IDLE;
  private final List<SegmentTail> group = new ArrayList<>();
  private final List<Release> groupReleases = new ArrayList<>();
  private long groupRecordBytes;
  private final List<StorageFile> groupFiles = new ArrayList<>();
  private final List<Transfer> groupWrites = new ArrayList<>();

  /// Whether the running group ends with a sync.
  private boolean isGroupSynced;

  /// Whether what runs is a sync of earlier groups, without one of its own.
  private boolean isSettling;

  /// Segments with bytes that are written and not synced, and since when there are any.
  private final Set<SegmentTail> unsynced = new LinkedHashSet<>();

  private long unsyncedSinceNanos;

  /// Segments whose last block is in the journal and not in the file, oldest first, and since when
  /// there are any.
  private final Set<SegmentTail> unwritten = new LinkedHashSet<>();

  private long unwrittenSinceNanos;

  /// Who waits for the sync that runs.
  private final List<CompletableFuture<Void>> settling = new ArrayList<>();

  private int groupNext;
  private int groupInFlight;
  private int inFlight;
  private long frameBytes;
  private long groupStartNanos;
  private long gatherUntilNanos = System.nanoTime();
  private long lastGroupBytes;
  private long nextTransfer;

  StoreThread(StorageIo io, long inflightBytesMax) {
    this.io = io;
    this.device = new ResubmittingTransfers(io, this::onComplete);
    this.inflightBytesMax = inflightBytesMax;
  }

  /// Gives the thread what a recovered store has. Before that it only transfers. Any thread, once,
  /// before the first append.
  ///
  /// @param writeLaterNanos see [StoreTuning]
  /// @param onCleanEnd run when everything is synced and nothing comes any more, before the I/O is
  ///   closed
  void adopt(
      TailJournal journal,
      Iterable<? extends Journaled> unsealed,
      long writeLaterNanos,
      Runnable onFailure,
      Runnable onCleanEnd) {
    execute(
        () -> {
          this.journal = journal;
          this.unsealed = unsealed;
          this.writeLaterNanos = writeLaterNanos;
          this.onFailure = onFailure;
          this.onCleanEnd = onCleanEnd;
        });
  }

  // Any thread.

  @Nullable StoreException failure() {
    return failure;
  }

  /// Queues a segment for the next group.
  void markDirty(SegmentTail tail) {
    dirty.offer(tail);
    // The queue's write must be seen before the flag is read, else both sides may sleep.
    VarHandle.fullFence();
    if (isParkedIdle) {
      isParkedIdle = false;
      io.wake();
    }
  }

  /// Counts appended bytes.
  void appended(int sizeBytes) {
    inflightBytes.addAndGet(sizeBytes);
  }

  /// How many bytes of records were committed since the store was opened.
  long committedBytes() {
    return committedBytes;
  }

  /// Whether so many more bytes may be in flight; a batch larger than the bound goes alone.
  boolean admits(int sizeBytes) {
    long now = inflightBytes.get();
    return now == 0 || now + sizeBytes <= inflightBytesMax;
  }

  /// Asks to be told when bytes in flight became durable.
  void awaitInflight(SegmentTail tail) {
    waiting.offer(tail);
  }

  CompletableFuture<Integer> write(StorageFile file, long position, MemorySegment source) {
    return transfer(
        new Transfer(Transfer.Kind.WRITE, file, position, source, new CompletableFuture<>()));
  }

  CompletableFuture<Integer> read(StorageFile file, long position, MemorySegment target) {
    return transfer(
        new Transfer(Transfer.Kind.READ, file, position, target, new CompletableFuture<>()));
  }

  CompletableFuture<Integer> sync(StorageFile file) {
    return transfer(
        new Transfer(Transfer.Kind.SYNC, file, 0, MemorySegment.NULL, new CompletableFuture<>()));
  }

  private CompletableFuture<Integer> transfer(Transfer transfer) {
    transfers.offer(transfer);
    wakeUp();
    refuseAfterTheEnd();
    return transfer.done;
  }

  /// Records durably that the journal speaks no longer of a segment.
  CompletableFuture<Void> release(long segment) {
    Release release = new Release(segment, new CompletableFuture<>());
    releases.offer(release);
    wakeUp();
    refuseAfterTheEnd();
    return release.done;
  }

  /// Syncs everything that was reported durable before the call.
  CompletableFuture<Void> settle() {
    CompletableFuture<Void> done = new CompletableFuture<>();
    toSettle.offer(done);
    wakeUp();
    refuseAfterTheEnd();
    return done;
  }

  /// Runs something on the store's thread.
  void execute(Runnable task) {
    tasks.offer(task);
    wakeUp();
  }

  /// Finishes what is queued and in flight, closes the I/O and ends.
  CompletableFuture<Void> stop() {
    isStopping = true;
    wakeUp();
    return ended;
  }

  private void wakeUp() {
    VarHandle.fullFence();
    if (isParked) {
      io.wake();
    }
  }

  /// Fails the store. Any thread.
  void fail(StoreException cause) {
    execute(() -> failNow(cause));
  }

  // The store's thread.

  @Override
  public void run() {
    try {
      while (!isDone()) {
        runTasks();
        startTransfers();
        if (phase == Phase.IDLE) {
          startGroup();
        }
        submitGroup();
        await();
        advance();
      }
      if (failure == null) {
        onCleanEnd.run();
      }
      io.close();
      if (failure == null) {
        // Whoever still appends would wait for ever.
        failure = causeOfTheEnd();
        onFailure.run();
      }
    } catch (RuntimeException | Error e) {
      LOG.atError().setCause(e).log("store thread failed");
      failNow(
          new StoreException(StoreException.Category.FAILED, "the store's thread failed: " + e, e));
      drainFailed();
      if (e instanceof Error error) {
        throw error;
      }
    } finally {
      ended.complete(null);
      StoreException cause = causeOfTheEnd();
      running.values().forEach(each -> each.done.completeExceptionally(cause));
      running.clear();
      refuseAfterTheEnd();
    }
  }

  private StoreException causeOfTheEnd() {
    StoreException failed = failure;
    return failed != null
        ? failed
        : new StoreException(StoreException.Category.FAILED, "the store is closed");
  }

  /// Nobody carries out any more what is queued, and somebody may wait for it. Any thread, after it
  /// queued something: the store's may have looked for the last time before that.
  private void refuseAfterTheEnd() {
    if (ended.isDone()) {
      // Not under the lock: whoever hears it may hold locks of its own, or queue more.
      StoreException cause = causeOfTheEnd();
      takeQueued().forEach(each -> each.completeExceptionally(cause));
    }
  }

  /// The queues know one reader. It was the store's thread; after its end it is whoever is in here.
  private synchronized List<CompletableFuture<?>> takeQueued() {
    List<CompletableFuture<?>> queued = new ArrayList<>();
    Transfer transfer;
    while ((transfer = transfers.poll()) != null) {
      queued.add(transfer.done);
    }
    Release release;
    while ((release = releases.poll()) != null) {
      queued.add(release.done);
    }
    CompletableFuture<Void> waiter;
    while ((waiter = toSettle.poll()) != null) {
      queued.add(waiter);
    }
    return queued;
  }

  private boolean isDone() {
    return isStopping
        && phase == Phase.IDLE
        && inFlight == 0
        && transfers.isEmpty()
        && tasks.isEmpty()
        && (failure != null || !hasGroup());
  }

  /// Whether there is something to commit or to sync now.
  private boolean hasGroup() {
    return !dirty.isEmpty()
        || !releases.isEmpty()
        || isGroupDrained()
        || isSettlingDue()
        || isWritingDue();
  }

  /// Whether a group has been taken from the queues and not begun: it waits for a sync.
  private boolean isGroupDrained() {
    return !group.isEmpty() || !groupReleases.isEmpty();
  }

  private boolean isSettlingDue() {
    return !toSettle.isEmpty()
        || (!unsynced.isEmpty()
            && (isStopping || System.nanoTime() - unsyncedSinceNanos >= SYNC_LATER_NANOS));
  }

  private boolean isWritingDue() {
    return !unwritten.isEmpty()
        && (isStopping
            || !toSettle.isEmpty()
            || System.nanoTime() - unwrittenSinceNanos >= writeLaterNanos);
  }

  /// Queues segments whose last block is in the journal only.
  private void queueUnwritten() {
    int left = isStopping || !toSettle.isEmpty() ? Integer.MAX_VALUE : WRITTEN_LATER_MAX;
    Iterator<SegmentTail> oldest = unwritten.iterator();
    while (left > 0 && oldest.hasNext()) {
      SegmentTail tail = oldest.next();
      oldest.remove();
      if (tail.wantWrite()) {
        dirty.offer(tail);
      }
      left--;
    }
  }

  /// Whether a group may leave a last block to the journal. The store's thread.
  boolean isWritingLater() {
    return writeLaterNanos > 0;
  }

  private void runTasks() {
    Runnable task;
    while ((task = tasks.poll()) != null) {
      task.run();
    }
  }

  private void startTransfers() {
    // Half of the depth belongs to groups: growing a file must not keep a commit waiting.
    int limit = Math.max(1, io.depth() / 2);
    while (running.size() < limit && inFlight < io.depth()) {
      Transfer transfer = transfers.poll();
      if (transfer == null) {
        return;
      }
      StoreException failed = failure;
      if (failed != null && transfer.kind != Transfer.Kind.READ) {
        transfer.done.completeExceptionally(failed);
        continue;
      }
      long operation = nextTransfer++;
      running.put(operation, transfer);
      submit(transfer, operation);
    }
  }

  private void submit(Transfer transfer, long operation) {
    inFlight++;
    switch (transfer.kind) {
      case WRITE -> device.write(transfer.file, transfer.position, transfer.memory, operation);
      case READ -> device.read(transfer.file, transfer.position, transfer.memory, operation);
      case SYNC -> device.sync(transfer.file, operation);
    }
  }

  private void startGroup() {
    TailJournal journal = this.journal;
    // Also those that came after the failure: somebody waits for each.
    drainFailed();
    if (failure != null || journal == null || !hasGroup()) {
      return;
    }
    if (!isGroupDrained() && isWritingDue()) {
      queueUnwritten();
    }
    if (!isGroupDrained() && (!dirty.isEmpty() || !releases.isEmpty())) {
      gather();
      drain();
    }
    if (!isGroupDrained()) {
      if (isSettlingDue()) {
        startSettling(journal);
      }
      return;
    }
    long recordBytes = groupRecordBytes;
    if (!journal.fits(recordBytes)) {
      if (!unsynced.isEmpty()) {
        // The next file knows only last blocks: those that unsynced writes may spoil must be safe.
        startSettling(journal);
        return;
      }
      journal.switchFiles();
    }
    isGroupSynced = mustSync(journal);
    ByteBuffer records = journal.begin(recordBytes);
    if (journal.isFirst()) {
      for (Journaled each : unsealed) {
        records = journal.room(each.carriedBytesMax() + recordBytes);
        each.putCarried(records);
      }
    }
    for (Release each : groupReleases) {
      TailRecord.putReleased(records, each.segment);
    }
    StorageFile journalFile = journal.activeFile();
    for (SegmentTail each : group) {
      each.putRecord(records);
      each.addWrites(this);
      if (isGroupSynced && !unsynced.contains(each)) {
        addSync(each, journalFile);
      }
    }
    if (isGroupSynced) {
      beginSync(journalFile);
    }
    MemorySegment frame = journal.seal();
    frameBytes = frame.byteSize();
    addWrite(journalFile, journal.framePosition(), frame);
    groupNext = 0;
    phase = Phase.WRITING;
  }

  private void drain() {
    groupStartNanos = System.nanoTime();
    groupRecordBytes = 0;
    SegmentTail tail;
    while ((tail = dirty.poll()) != null) {
      group.add(tail);
    }
    // Only now: from here on appends queue their segment again, and it must not come twice.
    group.removeIf(each -> !each.beginGroup());
    for (SegmentTail each : group) {
      groupRecordBytes += each.recordBytes();
    }
    Release release;
    while ((release = releases.poll()) != null) {
      groupReleases.add(release);
      groupRecordBytes += TailRecord.RELEASED_BYTES;
    }
  }

  /// The first frame of a journal file takes the place of all before it, and a release that of a
  /// segment's records: both must be there for good.
  private boolean mustSync(TailJournal journal) {
    if (journal.isFirst() || !groupReleases.isEmpty() || isSettlingDue()) {
      return true;
    }
    for (SegmentTail each : group) {
      if (!each.mayBeSyncedLater()) {
        return true;
      }
    }
    return false;
  }

  private void addSync(SegmentTail tail, StorageFile journalFile) {
    if (tail.mustSyncApartFrom(journalFile)) {
      groupFiles.add(tail.file());
    }
  }

  /// The files that earlier groups left unsynced, and the journal.
  private void beginSync(StorageFile journalFile) {
    for (SegmentTail each : unsynced) {
      addSync(each, journalFile);
    }
    groupFiles.add(journalFile);
    CompletableFuture<Void> waiter;
    // Else they came after this group was made up, and wait for the next one to write the rest.
    while (unwritten.isEmpty() && (waiter = toSettle.poll()) != null) {
      settling.add(waiter);
    }
  }

  private void startSettling(TailJournal journal) {
    isSettling = true;
    beginSync(journal.activeFile());
    groupNext = 0;
    phase = Phase.SYNCING;
  }

  /// What was written before the last sync began is synced.
  private void endSync() {
    if (journal != null) {
      journal.synced();
    }
    unsynced.forEach(SegmentTail::becameSynced);
    unsynced.clear();
    settling.forEach(each -> each.complete(null));
    settling.clear();
  }

  private void finishSettling() {
    isSettling = false;
    endSync();
    groupFiles.clear();
    phase = Phase.IDLE;
  }

  /// Waits for the writers that the last group has woken, a quarter of that group's time at most.
  @SuppressWarnings("ThreadPriorityCheck") // A hint is all that is wanted: they need a core.
  private void gather() {
    while (inflightBytes.get() < lastGroupBytes && System.nanoTime() - gatherUntilNanos < 0) {
      Thread.yield();
    }
  }

  /// Adds a segment's bytes to the group; called back by [SegmentTail#addWrites].
  ///
  /// @param position at a block boundary
  /// @param bytes may end inside a block, the rest of which the writer goes on filling
  void addSegmentWrite(StorageFile file, long position, MemorySegment bytes) {
    long inPlaceBytes = bytes.byteSize() - staging.bytesToCopy(bytes.byteSize());
    if (inPlaceBytes > 0) {
      addWrite(file, position, bytes.asSlice(0, inPlaceBytes));
    }
    if (inPlaceBytes < bytes.byteSize()) {
      addWrite(file, position + inPlaceBytes, staging.copyOf(bytes.asSlice(inPlaceBytes)));
    }
  }

  private void addWrite(StorageFile file, long position, MemorySegment source) {
    groupWrites.add(new Transfer(Transfer.Kind.WRITE, file, position, source, NOBODY));
  }

  private static final CompletableFuture<Integer> NOBODY = new CompletableFuture<>();

  private void submitGroup() {
    if (failure != null) {
      return;
    }
    if (phase == Phase.WRITING) {
      while (groupNext < groupWrites.size() && inFlight < io.depth()) {
        submit(groupWrites.get(groupNext), GROUP_OPERATION | groupNext);
        groupNext++;
        groupInFlight++;
      }
    } else if (phase == Phase.SYNCING) {
      while (groupNext < groupFiles.size() && inFlight < io.depth()) {
        inFlight++;
        device.sync(groupFiles.get(groupNext), GROUP_OPERATION | groupNext);
        groupNext++;
        groupInFlight++;
      }
    }
  }

  private void await() {
    boolean mayStart = phase == Phase.IDLE && failure == null && journal != null;
    isParkedIdle = mayStart;
    isParked = true;
    boolean hasWork =
        !tasks.isEmpty()
            || (!transfers.isEmpty() && running.isEmpty())
            || (mayStart && hasGroup())
            || isDone();
    device.reap(hasWork ? 0 : waitNanos(), Math.max(1, groupInFlight));
    isParked = false;
    isParkedIdle = false;
  }

  private long waitNanos() {
    if (phase != Phase.IDLE || failure != null) {
      // Whatever is due cannot begin now.
      return WAIT_NANOS;
    }
    long now = System.nanoTime();
    long toSync = unsynced.isEmpty() ? WAIT_NANOS : unsyncedSinceNanos + SYNC_LATER_NANOS - now;
    long toWrite = unwritten.isEmpty() ? WAIT_NANOS : unwrittenSinceNanos + writeLaterNanos - now;
    return Math.clamp(Math.min(toSync, toWrite), 0, WAIT_NANOS);
  }

  private void onComplete(long operation, int result) {
    inFlight--;
    if ((operation & GROUP_OPERATION) == 0) {
      Transfer transfer = running.remove(operation);
      if (transfer != null) {
        onTransferred(transfer, result);
      }
      return;
    }
    groupInFlight--;
    int number = (int) operation;
    if (phase == Phase.SYNCING) {
      if (result < 0) {
        failNow(failed("sync", groupFiles.get(number), 0, result));
      }
      return;
    }
    Transfer write = groupWrites.get(number);
    if (result != write.memory.byteSize()) {
      failNow(failed("write", write.file, write.position, result));
    }
  }

  private void onTransferred(Transfer transfer, int result) {
    if (transfer.kind == Transfer.Kind.SYNC && result < 0) {
      // A sync that failed may have dropped dirty pages: it must never be tried again.
      failNow(failed("sync", transfer.file, 0, result));
    }
    transfer.done.complete(result);
  }

  private static StoreException failed(String what, StorageFile file, long position, int result) {
    return new StoreException(
        StoreException.Category.FAILED,
        what
            + " of "
            + file.path()
            + (position > 0 ? " at position " + position : "")
            + " failed: "
            + (result >= 0 ? "short, " : "")
            + Errno.describe(result)
            + "; the store takes nothing until it is opened again");
  }

  private void advance() {
    if (phase == Phase.IDLE || groupInFlight > 0) {
      return;
    }
    if (failure != null) {
      endGroup();
      return;
    }
    if (phase == Phase.WRITING && groupNext == groupWrites.size()) {
      if (!isGroupSynced) {
        finishGroup();
        return;
      }
      phase = Phase.SYNCING;
      groupNext = 0;
      submitGroup();
    } else if (phase == Phase.SYNCING && groupNext == groupFiles.size()) {
      if (isSettling) {
        finishSettling();
      } else {
        finishGroup();
      }
    }
  }

  private void finishGroup() {
    if (journal != null) {
      journal.written(frameBytes);
    }
    if (isGroupSynced) {
      endSync();
    } else {
      if (unsynced.isEmpty()) {
        unsyncedSinceNanos = System.nanoTime();
      }
      unsynced.addAll(group);
    }
    long durableBytes = 0;
    for (SegmentTail tail : group) {
      noteUnwritten(tail);
      durableBytes += tail.endGroup(isGroupSynced);
    }
    inflightBytes.addAndGet(-durableBytes);
    long committed = committedBytes;
    committedBytes = committed + durableBytes;
    lastGroupBytes = durableBytes;
    long now = System.nanoTime();
    gatherUntilNanos = now + Math.min((now - groupStartNanos) / GATHER_SHARE, GATHER_NANOS_MAX);
    for (Release release : groupReleases) {
      release.done.complete(null);
    }
    groupReleases.clear();
    endGroup();
    // Only half full again, so that a waiter does not come back for one batch each time.
    if (inflightBytes.get() <= inflightBytesMax / 2) {
      SegmentTail tail;
      while ((tail = waiting.poll()) != null) {
        tail.tellSpace();
      }
    }
  }

  private void noteUnwritten(SegmentTail tail) {
    if (!tail.isInJournalOnly()) {
      unwritten.remove(tail);
    } else {
      if (unwritten.isEmpty()) {
        unwrittenSinceNanos = System.nanoTime();
      }
      unwritten.add(tail);
    }
  }

  private void endGroup() {
    group.clear();
    groupWrites.clear();
    staging.reset();
    groupFiles.clear();
    phase = Phase.IDLE;
  }

  private void failNow(StoreException cause) {
    if (failure != null) {
      return;
    }
    failure = cause;
    device.abandonWrites();
    LOG.atError().addKeyValue("cause", cause.getMessage()).log("store failed");
    onFailure.run();
    drainFailed();
  }

  private void drainFailed() {
    StoreException cause = failure;
    if (cause == null) {
      return;
    }
    for (Release release : groupReleases) {
      release.done.completeExceptionally(cause);
    }
    groupReleases.clear();
    settling.forEach(each -> each.completeExceptionally(cause));
    settling.clear();
    CompletableFuture<Void> waiter;
    while ((waiter = toSettle.poll()) != null) {
      waiter.completeExceptionally(cause);
    }
    Release release;
    while ((release = releases.poll()) != null) {
      release.done.completeExceptionally(cause);
    }
  }
}
