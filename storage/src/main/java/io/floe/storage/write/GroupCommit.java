package io.floe.storage.write;

import io.floe.model.metrics.DurationHistogram;
import io.floe.storage.StoreException;
import io.floe.storage.format.TailJournal;
import io.floe.storage.format.TailRecord;
import io.floe.storage.io.ResubmittingTransfers;
import io.floe.storage.io.StorageFile;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.agrona.concurrent.ManyToOneConcurrentLinkedQueue;
import org.jspecify.annotations.Nullable;

/// Makes the appends of all segments durable together, one commit group at a time.
///
/// 1. *Drain.* Every segment with new bytes records how far the group takes it.
/// 2. *Write*, in parallel, the touched blocks of each segment and one frame of the tail journal
///    with a record for each segment. A block that appends still change is written from a copy
///    ([WriteStaging]).
/// 3. *Sync*, once all writes have completed, the journal and each touched file that the journal's
///    sync does not cover ([StorageFile#flushDomain()]).
/// 4. *Publish*, once all syncs have completed, each segment's new end to its listener.
///
/// A group may put off some writes, or its sync: see [DeferredSync]. It may also find large appends
/// written already: see [EarlyWrites].
///
/// Groups never overlap. When a frame is written, every earlier group is written, and synced up to
/// the last sync. Recovery relies on this: only the last group, and after a machine crash the
/// unsynced ones, can be incomplete. It also keeps at most one write per block in flight. Appends
/// that arrive meanwhile form the next group, so groups grow with the load.
///
/// Thread-safety: the first group of methods any thread; the rest the store thread.
final class GroupCommit {
  /// Set in the number of every operation that a group submits.
  static final long OPERATION_FLAG = 1L << 62;

  private static final long GATHER_NANOS_MAX = 100_000;
  private static final long GATHER_SHARE = 4;

  /// The part of a journal file that the small appends of one frame may take.
  private static final long JOURNALED_SHARE = 4;

  /// What the running writes and syncs are for.
  private enum Purpose {
    GROUP,
    /// The files catch up with earlier groups, and the journal gets no frame.
    EARLIER_GROUPS
  }

  private enum Phase {
    IDLE,
    WRITING,
    SYNCING
  }

  private record Release(long segment, CompletableFuture<Void> done) {}

  private final GroupIo io;
  private final EarlyWrites early;
  private final DeferredSync deferred;
  private final long inflightBytesMax;

  private final ManyToOneConcurrentLinkedQueue<SegmentTail> dirty =
      new ManyToOneConcurrentLinkedQueue<>();
  private final ManyToOneConcurrentLinkedQueue<SegmentTail> throttled =
      new ManyToOneConcurrentLinkedQueue<>();
  private final ManyToOneConcurrentLinkedQueue<Release> releases =
      new ManyToOneConcurrentLinkedQueue<>();
  private final AtomicLong inflightBytes = new AtomicLong();
  private final DurationHistogram syncDurations = new DurationHistogram();
  private volatile long committedBytes;

  private @Nullable TailJournal journal;
  private Iterable<? extends Journaled> unsealed = List.of();

  private Phase phase = Phase.IDLE;
  private final List<SegmentTail> group = new ArrayList<>();
  private final List<Release> groupReleases = new ArrayList<>();
  private final Set<SegmentTail> writtenBack = new LinkedHashSet<>();
  private long groupRecordBytes;
  private boolean isGroupSynced;

  private Purpose purpose = Purpose.GROUP;
  private boolean hasLargeAppend;
  private long frameBytes;
  private long groupStartNanos;
  private long syncStartNanos;
  private long gatherUntilNanos = System.nanoTime();
  private long lastGroupBytes;
  private int lastGroupSegments;

  GroupCommit(
      ResubmittingTransfers device,
      DeferredSync deferred,
      long inflightBytesMax,
      Consumer<StoreException> failStore) {
    this.io = new GroupIo(device, failStore);
    this.early = new EarlyWrites(device, failStore);
    this.deferred = deferred;
    this.inflightBytesMax = inflightBytesMax;
  }

  // Any thread.

  void offer(SegmentTail tail) {
    dirty.offer(tail);
  }

  void offerLarge(SegmentTail tail) {
    early.offer(tail);
  }

  void offerRelease(long segment, CompletableFuture<Void> done) {
    releases.offer(new Release(segment, done));
  }

  void appended(int sizeBytes) {
    inflightBytes.addAndGet(sizeBytes);
  }

  boolean admits(int sizeBytes) {
    long now = inflightBytes.get();
    return now == 0 || now + sizeBytes <= inflightBytesMax;
  }

  void awaitInflight(SegmentTail tail) {
    throttled.offer(tail);
  }

  long committedBytes() {
    return committedBytes;
  }

  long inflightBytes() {
    return inflightBytes.get();
  }

  DurationHistogram syncDurations() {
    return syncDurations;
  }

  // The store thread.

  void adopt(TailJournal journal, Iterable<? extends Journaled> unsealed) {
    this.journal = journal;
    this.unsealed = unsealed;
  }

  boolean isIdle() {
    return phase == Phase.IDLE;
  }

  boolean canStart() {
    return phase == Phase.IDLE && journal != null;
  }

  /// How many segments the last finished group had.
  int lastGroupSegments() {
    return lastGroupSegments;
  }

  int inFlight() {
    return io.inFlight() + early.inFlight();
  }

  /// Whether large appends should wake the thread, because they can be written now. It is expected
  /// only after a group that had one, so small appends keep the cheapest way of waiting.
  boolean expectsEarlyWrites() {
    return hasLargeAppend && mayWriteEarly();
  }

  boolean hasEarlyWrites() {
    return mayWriteEarly() && early.hasOffers();
  }

  private boolean mayWriteEarly() {
    return phase == Phase.SYNCING && purpose == Purpose.GROUP;
  }

  /// Whether no operation of the current phase is in flight.
  boolean isPhaseComplete() {
    return io.inFlight() == 0;
  }

  /// How many completions are worth waking up for.
  int completionsWanted() {
    return expectsEarlyWrites()
        ? 1
        : Math.max(1, phase == Phase.WRITING ? inFlight() : io.inFlight());
  }

  /// Whether there is something to commit or to sync now.
  boolean hasWork(boolean isStopping) {
    return !dirty.isEmpty()
        || !releases.isEmpty()
        || isDrained()
        || deferred.isSyncDue(isStopping)
        || deferred.isWriteDue(isStopping);
  }

  /// Whether a group has been taken from the queues. While idle, such a group waits for a sync.
  private boolean isDrained() {
    return !group.isEmpty() || !groupReleases.isEmpty();
  }

  /// Forms the next group, or starts a deferred sync that is due. No group may be running.
  void start(boolean isStopping) {
    TailJournal journal = this.journal;
    if (journal == null || !hasWork(isStopping)) {
      return;
    }
    if (!isDrained() && deferred.isWriteDue(isStopping)) {
      deferred.queueWrites(dirty, isStopping);
    }
    if (!isDrained() && (!dirty.isEmpty() || !releases.isEmpty())) {
      gather();
      drain(journal);
    }
    if (!isDrained()) {
      if (deferred.isSyncDue(isStopping)) {
        startSettling(journal);
      }
      return;
    }
    if (!journal.fits(groupRecordBytes)) {
      // The next file carries only last blocks. Everything before them must be synced in its file.
      deferred.takeJournaled(writtenBack);
      // Those that are due for a write have left the deferred ones.
      group.stream().filter(SegmentTail::needsWriteBack).forEach(writtenBack::add);
      if (!deferred.unsynced().isEmpty() || !writtenBack.isEmpty()) {
        startSettling(journal);
        return;
      }
      journal.switchFiles();
    }
    isGroupSynced = mustSync(journal, isStopping);
    startWriting(journal);
  }

  private void startWriting(TailJournal journal) {
    ByteBuffer records = journal.begin(groupRecordBytes);
    if (journal.isFirst()) {
      for (Journaled each : unsealed) {
        records = journal.room(each.carriedBytesMax() + groupRecordBytes);
        each.putCarried(records);
      }
    }
    for (Release each : groupReleases) {
      TailRecord.putReleased(records, each.segment);
    }
    StorageFile journalFile = journal.activeFile();
    for (SegmentTail each : group) {
      each.putRecord(records);
      each.addWrites(io);
      if (isGroupSynced && !deferred.unsynced().contains(each)) {
        addSync(each, journalFile);
      }
    }
    if (isGroupSynced) {
      beginSync(journalFile);
    }
    MemorySegment frame = journal.seal();
    frameBytes = frame.byteSize();
    io.addWrite(journalFile, journal.framePosition(), frame);
    purpose = Purpose.GROUP;
    phase = Phase.WRITING;
  }

  /// Waits, at most a quarter of the last group's duration, for as many bytes as that group had.
  /// Writers that wait for their acknowledgements all return just after a group. Otherwise the
  /// first would get a group of its own, and the others would wait for two.
  @SuppressWarnings("ThreadPriorityCheck") // Only a hint is needed: the writers need a core.
  private void gather() {
    while (inflightBytes.get() < lastGroupBytes && System.nanoTime() - gatherUntilNanos < 0) {
      Thread.yield();
    }
  }

  private void drain(TailJournal journal) {
    groupStartNanos = System.nanoTime();
    groupRecordBytes = 0;
    hasLargeAppend = early.endOffers();
    SegmentTail tail;
    while ((tail = dirty.poll()) != null) {
      group.add(tail);
    }
    // After the queue is drained: from here on appends queue a segment again, for the next group.
    long journaledMax =
        deferred.mayJournalAppends() ? journal.capacityBytes() / JOURNALED_SHARE : 0;
    group.removeIf(each -> !begin(each, journaledMax));
    Release release;
    while ((release = releases.poll()) != null) {
      groupReleases.add(release);
      groupRecordBytes += TailRecord.RELEASED_BYTES;
    }
  }

  private boolean begin(SegmentTail tail, long journaledBytesMax) {
    if (!tail.beginGroup(deferred.mayDeferWrites(), journaledBytesMax - groupRecordBytes)) {
      return false;
    }
    groupRecordBytes += tail.recordBytes();
    return true;
  }

  /// The first frame of a journal file replaces all earlier frames, and a release replaces a
  /// segment's records, so both must be synced.
  private boolean mustSync(TailJournal journal, boolean isStopping) {
    if (journal.isFirst() || !groupReleases.isEmpty() || deferred.isSyncDue(isStopping)) {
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
      io.addSync(tail.file());
    }
  }

  /// Adds the files that earlier groups left unsynced, and the journal.
  private void beginSync(StorageFile journalFile) {
    for (SegmentTail each : deferred.unsynced()) {
      addSync(each, journalFile);
    }
    io.addSync(journalFile);
    deferred.beginSync();
  }

  private void startSettling(TailJournal journal) {
    purpose = Purpose.EARLIER_GROUPS;
    for (SegmentTail each : writtenBack) {
      each.addWriteBack(io, journal.activeFile());
    }
    beginSync(journal.activeFile());
    phase = Phase.WRITING;
    if (writtenBack.isEmpty()) {
      startSyncing();
    }
  }

  private void startSyncing() {
    io.startSyncing();
    phase = Phase.SYNCING;
    syncStartNanos = System.nanoTime();
  }

  /// Submits the operations of the current phase until `inFlightMax` of them run.
  void submit(int inFlightMax) {
    io.submit(inFlightMax - early.inFlight());
    if (mayWriteEarly()) {
      // Half of the queue stays free for syncs.
      early.submit(inFlightMax / 2 - io.inFlight());
    }
  }

  void onComplete(long operation, int result) {
    if ((operation & EarlyWrites.OPERATION_FLAG) != 0) {
      early.onComplete(operation, result);
    } else {
      io.onComplete(operation, result);
    }
  }

  /// Enters the next phase if every operation of this one has completed.
  void advance(boolean hasFailed, int inFlightMax) {
    if (phase == Phase.IDLE || io.inFlight() > 0) {
      return;
    }
    if (hasFailed) {
      reset();
    } else if (phase == Phase.WRITING && io.isComplete() && early.inFlight() == 0) {
      if (isGroupSynced || purpose == Purpose.EARLIER_GROUPS) {
        startSyncing();
        submit(inFlightMax);
      } else {
        finishGroup();
      }
    } else if (phase == Phase.SYNCING && io.isComplete()) {
      if (purpose == Purpose.EARLIER_GROUPS) {
        finishSettling();
      } else {
        finishGroup();
      }
    }
  }

  private void endSync() {
    syncDurations.record(System.nanoTime() - syncStartNanos);
    if (journal != null) {
      journal.synced();
    }
    deferred.endSync();
  }

  private void finishSettling() {
    writtenBack.forEach(SegmentTail::endWriteBack);
    writtenBack.clear();
    endSync();
    io.reset();
    phase = Phase.IDLE;
  }

  private void finishGroup() {
    if (journal != null) {
      journal.written(frameBytes);
    }
    if (isGroupSynced) {
      endSync();
    } else {
      deferred.deferSync(group);
    }
    long durableBytes = 0;
    for (SegmentTail tail : group) {
      deferred.trackWrite(tail);
      durableBytes += tail.endGroup(isGroupSynced);
    }
    inflightBytes.addAndGet(-durableBytes);
    long committed = committedBytes;
    committedBytes = committed + durableBytes;
    lastGroupBytes = durableBytes;
    lastGroupSegments = group.size();
    long now = System.nanoTime();
    gatherUntilNanos = now + Math.min((now - groupStartNanos) / GATHER_SHARE, GATHER_NANOS_MAX);
    for (Release release : groupReleases) {
      release.done.complete(null);
    }
    groupReleases.clear();
    reset();
    // Not before half is free, or a throttled writer would be woken for each single batch.
    if (inflightBytes.get() <= inflightBytesMax / 2) {
      SegmentTail tail;
      while ((tail = throttled.poll()) != null) {
        tail.notifySpace();
      }
    }
  }

  private void reset() {
    group.clear();
    writtenBack.clear();
    io.reset();
    phase = Phase.IDLE;
  }

  void failReleases(StoreException cause) {
    groupReleases.forEach(each -> each.done.completeExceptionally(cause));
    groupReleases.clear();
    drainQueued(each -> each.completeExceptionally(cause));
  }

  void drainQueued(Consumer<CompletableFuture<?>> target) {
    Release release;
    while ((release = releases.poll()) != null) {
      target.accept(release.done);
    }
  }
}
