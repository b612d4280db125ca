package io.floe.storage.write;

import io.floe.storage.CommitDurations;
import io.floe.storage.StoreException;
import io.floe.storage.format.TailJournal;
import io.floe.storage.format.TailRecord;
import io.floe.storage.io.ResubmittingTransfers;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.agrona.concurrent.ManyToOneConcurrentLinkedQueue;

/// Makes the appends of all segments durable together, one commit group at a time. A group is one
/// write and one sync of the journal, however many segments it has.
///
/// 1. *Drain.* Every segment with news puts its records into a frame; see [CommitState].
/// 2. *Write* the frame.
/// 3. *Sync* the journal, unless the group may put that off ([DeferredSync]).
/// 4. *Publish* each segment's new end to its listener.
///
/// Groups never overlap. Recovery relies on this: only the last frame, and after a machine crash
/// the unsynced ones, can be incomplete. Appends that arrive meanwhile form the next group, so
/// groups grow with the load.
///
/// When the journal's file is full, the other one is reused, but only once [WriteBack] no longer
/// needs it. Until then, or until the files have grown, appends wait and only releases are
/// committed.
///
/// Thread-safety: the first group of methods any thread; the rest the store thread.
final class GroupCommit {
  /// The number of the one operation that a group has in flight.
  static final long OPERATION = 1L << 62;

  private static final long GATHER_NANOS_MAX = 100_000;
  private static final long GATHER_SHARE = 4;

  /// A frame takes no further segment beyond this size.
  private static final int FRAME_BYTES = 4 << 20;

  private enum Phase {
    IDLE,
    WRITING,
    SYNCING
  }

  private record Release(long segment, CompletableFuture<Void> done) {}

  private final ResubmittingTransfers device;
  private final Backlog backlog;
  private final WriteBack writeBack;
  private final VolumeWatch volume;
  private final Consumer<StoreException> failStore;
  private final DeferredSync deferred = new DeferredSync();
  private final ManyToOneConcurrentLinkedQueue<SegmentTail> dirty =
      new ManyToOneConcurrentLinkedQueue<>();
  private final ManyToOneConcurrentLinkedQueue<Release> releases =
      new ManyToOneConcurrentLinkedQueue<>();
  private final CommitDurations durations = new CommitDurations();
  private final TailJournal journal;
  private final Collection<Journaled> unsealed;

  private boolean isWriteAhead;
  private Phase phase = Phase.IDLE;
  private boolean isInFlight;

  /// Whether something did not fit into the active file.
  private boolean isFull;

  /// The size of the files when the last frame was made.
  private long drainedCapacityBytes;

  private final List<SegmentTail> group = new ArrayList<>();
  private final List<Release> groupReleases = new ArrayList<>();
  private boolean isGroupSynced;

  /// 0 while only earlier groups are being synced.
  private long frameBytes;

  private long groupStartNanos;
  private long phaseStartNanos;
  private long gatherUntilNanos = System.nanoTime();
  private long lastGroupBytes;
  private int lastGroupSegments;

  GroupCommit(
      ResubmittingTransfers device,
      TailJournal journal,
      Collection<Journaled> unsealed,
      Backlog backlog,
      WriteBack writeBack,
      VolumeWatch volume,
      Consumer<StoreException> failStore) {
    this.device = device;
    this.journal = journal;
    this.unsealed = unsealed;
    this.backlog = backlog;
    this.writeBack = writeBack;
    this.volume = volume;
    this.failStore = failStore;
  }

  // Any thread.

  void offer(SegmentTail tail) {
    tail.committer.queuedNanos = System.nanoTime();
    dirty.offer(tail);
  }

  void offerRelease(long segment, CompletableFuture<Void> done) {
    releases.offer(new Release(segment, done));
  }

  void requestSync(CompletableFuture<Void> done) {
    deferred.request(done);
  }

  CommitDurations durations() {
    return durations;
  }

  // The store thread.

  void useWriteAhead() {
    isWriteAhead = true;
  }

  boolean isIdle() {
    return phase == Phase.IDLE;
  }

  /// How many segments the last finished group had.
  int lastGroupSegments() {
    return lastGroupSegments;
  }

  long nanosUntilDue(long maxNanos) {
    return isIdle() ? deferred.nanosUntilDue(maxNanos) : maxNanos;
  }

  /// Whether there is something to commit or to sync now.
  boolean hasWork(boolean isStopping) {
    return hasFrame() || deferred.isDue(isStopping);
  }

  boolean hasQueued() {
    return !dirty.isEmpty() || !releases.isEmpty();
  }

  private boolean hasFrame() {
    return isFull
        ? !writeBack.needs(lastGenerationToFree())
            || hasGrown()
            || (!releases.isEmpty() && journal.roomBytes() > 0)
        : hasQueued();
  }

  private boolean hasGrown() {
    return journal.capacityBytes() > drainedCapacityBytes;
  }

  /// Earlier releases read only the newest generation, so for them the active one must be free too.
  private long lastGenerationToFree() {
    return isWriteAhead ? journal.generation() - 1 : journal.generation();
  }

  /// Starts the next group, or a deferred sync that is due. No group may be running.
  void start(boolean isStopping) {
    if (isFull && !writeBack.needs(lastGenerationToFree())) {
      if (deferred.hasUnsynced()) {
        // The next generation relies on the images in this one.
        startSyncing();
        return;
      }
      journal.switchFiles();
      writeBack.generationBegan();
      isFull = false;
    } else if (isFull && hasGrown()) {
      isFull = false;
      writeBack.stopHurrying();
    }
    if (hasFrame() && drain()) {
      isGroupSynced |= deferred.isDue(isStopping);
      MemorySegment frame = journal.seal();
      frameBytes = frame.byteSize();
      phase = Phase.WRITING;
      isInFlight = true;
      phaseStartNanos = System.nanoTime();
      device.write(journal.activeFile(), journal.framePosition(), frame, OPERATION);
    } else if (deferred.isDue(isStopping)) {
      startSyncing();
    }
    if (isFull) {
      writeBack.hurry(lastGenerationToFree());
    }
  }

  /// Waits, at most a quarter of the last group's duration, for as many bytes as that group had.
  /// Writers that wait for their acknowledgements all return just after a group. Otherwise the
  /// first would get a group of its own, and the others would wait for two.
  @SuppressWarnings("ThreadPriorityCheck") // Only a hint is needed: the writers need a core.
  private void gather() {
    while (backlog.inflightBytes() < lastGroupBytes && System.nanoTime() - gatherUntilNanos < 0) {
      Thread.yield();
    }
  }

  /// Puts what is queued and fits into a frame. Returns false if there is nothing to write.
  private boolean drain() {
    gather();
    groupStartNanos = System.nanoTime();
    drainedCapacityBytes = journal.capacityBytes();
    ByteBuffer records = journal.begin(0);
    if (journal.isFirst()) {
      for (Journaled each : unsealed) {
        records = journal.room(TailRecord.HEADER_BYTES);
        each.putCarried(records);
      }
    }
    Release release;
    while ((release = releases.peek()) != null) {
      if (records.position() + TailRecord.RELEASED_BYTES > journal.roomBytes()) {
        isFull = true;
        break;
      }
      records = journal.room(TailRecord.RELEASED_BYTES);
      TailRecord.putReleased(records, release.segment);
      groupReleases.add(releases.poll());
    }
    // A first frame replaces earlier ends, and a release replaces a segment's records.
    isGroupSynced = journal.isFirst() || !groupReleases.isEmpty();
    drainSegments(records);
    return isGroupSynced || !group.isEmpty();
  }

  private void drainSegments(ByteBuffer frame) {
    long roomBytes = journal.roomBytes() - JournalSizes.bytesForReleases(journal.capacityBytes());
    ByteBuffer records = frame;
    SegmentTail tail;
    // A segment that was appended to since it joined this group waits for the next one.
    while (!isFull
        && records.position() < FRAME_BYTES
        && (tail = dirty.peek()) != null
        && !tail.committer.isInGroup()) {
      long leftBytes = Math.max(0, roomBytes - records.position());
      long queuedNanos = tail.committer.queuedNanos;
      int sizeBytes = tail.committer.beginGroup(journal.generation(), leftBytes);
      if (sizeBytes > leftBytes) {
        isFull = true;
        return;
      }
      dirty.poll();
      if (sizeBytes > 0) {
        records = journal.room(sizeBytes);
        tail.committer.putRecords(records, isWriteAhead);
        isGroupSynced |= !tail.committer.mayBeSyncedLater(journal.generation(), groupStartNanos);
        if (group.isEmpty()) {
          durations.queued().record(groupStartNanos - queuedNanos);
        }
        group.add(tail);
      }
    }
  }

  private void startSyncing() {
    deferred.beginSync();
    phase = Phase.SYNCING;
    isInFlight = true;
    phaseStartNanos = System.nanoTime();
    device.sync(journal.activeFile(), OPERATION);
  }

  void onComplete(int result) {
    isInFlight = false;
    if (phase == Phase.WRITING && result != frameBytes) {
      failStore.accept(
          StoreThread.fatal("write", journal.activeFile(), journal.framePosition(), result));
    } else if (phase == Phase.SYNCING && result < 0) {
      failStore.accept(StoreThread.fatal("sync", journal.activeFile(), 0, result));
    }
  }

  /// Enters the next phase if the operation of this one has completed.
  void advance(boolean hasFailed) {
    if (phase == Phase.IDLE || isInFlight) {
      return;
    }
    if (phase == Phase.WRITING) {
      long writeNanos = System.nanoTime() - phaseStartNanos;
      durations.written().record(writeNanos);
      volume.journalWrites.record(writeNanos);
    }
    if (hasFailed) {
      group.clear();
      phase = Phase.IDLE;
    } else if (phase == Phase.WRITING && isGroupSynced) {
      startSyncing();
    } else {
      finish(phase == Phase.SYNCING);
    }
  }

  private void finish(boolean isSynced) {
    phase = Phase.IDLE;
    if (frameBytes > 0) {
      journal.written(frameBytes);
    }
    if (isSynced) {
      long syncNanos = System.nanoTime() - phaseStartNanos;
      durations.synced().record(syncNanos);
      volume.journalSyncs.record(syncNanos);
      journal.synced();
      deferred.endSync();
    } else {
      deferred.defer(group);
    }
    if (frameBytes > 0) {
      publish(isSynced);
      frameBytes = 0;
    }
  }

  private void publish(boolean isSynced) {
    long committedBefore = backlog.committedBytes();
    long now = System.nanoTime();
    for (SegmentTail tail : group) {
      tail.committer.endGroup(journal.generation(), isSynced, now);
      writeBack.committed(tail, now);
    }
    // Bytes that bypass the journal are no reason to wait for a fuller frame.
    lastGroupBytes = Math.min(frameBytes, backlog.committedBytes() - committedBefore);
    lastGroupSegments = group.size();
    group.clear();
    gatherUntilNanos = now + Math.min((now - groupStartNanos) / GATHER_SHARE, GATHER_NANOS_MAX);
    groupReleases.forEach(release -> release.done.complete(null));
    groupReleases.clear();
    backlog.notifyIfShrunk();
  }
}
