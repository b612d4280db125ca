package io.floe.storage.write;

import io.floe.storage.format.TailJournal;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedSet;
import java.util.concurrent.CompletableFuture;
import org.agrona.concurrent.ManyToOneConcurrentLinkedQueue;

/// Decides when each data file is flushed, and knows which generations of the journal the files
/// still depend on. No commit group waits for it, except when the journal is full.
///
/// Large appends, and segments that a caller waits for, are flushed at once. The other dirty
/// segments form a queue, and the oldest are flushed when
///
/// - the checkpoint wants them (see [DirtySegments]);
/// - the journaled bytes near their limit; or
/// - they have been dirty for [StoreTuning#writeBackNanos()].
///
/// Thread-safety: the first group of methods any thread; the rest the store thread. Source: ADR 55,
/// and `Journal.tla`.
final class WriteBack {
  /// A segment with this many journaled bytes gains nothing from waiting for more.
  private static final int SEGMENT_BYTES_MAX = 1 << 20;

  /// The queue is flushed in rounds of up to this size, which share the syncs that create files.
  private static final int ROUND_SEGMENTS = 64;

  private final TailJournal journal;
  private final Backlog backlog;
  private final Flushes flushes;
  private final DataFiles files;
  private final ManyToOneConcurrentLinkedQueue<SegmentTail> offered =
      new ManyToOneConcurrentLinkedQueue<>();

  /// Segments with bytes that no running flush will sync.
  private final DirtySegments<SegmentTail> dirty;

  /// Those of them that acknowledged unsynced writes of their file.
  private final UnsyncedFiles<SegmentTail> unsynced =
      new UnsyncedFiles<>(DeferredSync.SYNC_DELAY_NANOS, System.nanoTime());

  private final SequencedSet<SegmentTail> toBypass = new LinkedHashSet<>();
  private final SequencedSet<SegmentTail> toWriteBack = new LinkedHashSet<>();

  /// The callers who wait for each segment's next flush.
  private final Map<SegmentTail, List<CompletableFuture<Void>>> waiters = new HashMap<>();

  /// Segments to forget as soon as their flush has ended.
  private final Map<SegmentTail, CompletableFuture<Void>> leaving = new HashMap<>();

  /// Flushes that no acknowledgement waits for.
  private int writeBacks;

  /// Commit groups wait until this generation is free.
  private long hurriedGeneration = -1;

  private boolean isDraining;
  private volatile long journalBytesMax;
  private volatile boolean wantsLargerJournal;

  WriteBack(
      TailJournal journal, Backlog backlog, Flushes flushes, DataFiles files, long writeBackNanos) {
    this.journal = journal;
    this.backlog = backlog;
    this.flushes = flushes;
    this.files = files;
    this.dirty =
        new DirtySegments<>(
            writeBackNanos,
            tail -> tail.committer.journaledBytes(),
            journal.generation(),
            System.nanoTime());
  }

  // Any thread.

  /// Notes a segment whose new bytes bypass the journal.
  void offer(SegmentTail tail) {
    offered.offer(tail);
  }

  /// Says how far the journal's files can grow.
  void journalBytesMax(long bytes) {
    journalBytesMax = bytes;
  }

  /// Whether the active file is nearly full, and the checkpoint counts on a larger one.
  boolean wantsLargerJournal() {
    return wantsLargerJournal;
  }

  // The store thread.

  /// The journal has switched files.
  void generationBegan() {
    dirty.generationBegan(journal.generation());
  }

  /// A commit group has ended with records of the segment.
  void committed(SegmentTail tail, long nowNanos) {
    if (tail.committer.isDirty()) {
      dirty.add(tail, nowNanos);
    }
    queueIfWanted(tail);
  }

  private void queueIfWanted(SegmentTail tail) {
    if (tail.committer.wantsBypass()) {
      toBypass.add(tail);
    }
    if (tail.committer.journaledBytes() >= SEGMENT_BYTES_MAX
        || (!waiters.isEmpty() && waiters.containsKey(tail))) {
      toWriteBack.add(tail);
    }
  }

  /// Completes `done` when everything of the segment that is durable now is synced in its file.
  void flush(SegmentTail tail, CompletableFuture<Void> done) {
    waiters.computeIfAbsent(tail, _ -> new ArrayList<>()).add(done);
    toWriteBack.add(tail);
  }

  /// Drops a closed segment with its unwritten bytes. Completes `done` when nothing writes its file
  /// any more.
  void forget(SegmentTail tail, CompletableFuture<Void> done) {
    CompletableFuture<Void> earlier = leaving.put(tail, done);
    if (earlier != null) {
      var _ = done.thenRun(() -> earlier.complete(null));
    }
    tryForget(tail);
  }

  /// Flushes everything from now on, because the store is closing.
  void drain() {
    isDraining = true;
  }

  boolean isClean() {
    return dirty.isEmpty() && flushes.running().isEmpty() && toBypass.isEmpty() && !hasOffers();
  }

  boolean hasOffers() {
    return !offered.isEmpty();
  }

  /// Whether a data file depends on this generation of the journal or an older one.
  boolean needs(long generation) {
    if (dirty.needs(generation)) {
      return true;
    }
    for (Flush flush : flushes.running()) {
      if (flush.generation <= generation) {
        return true;
      }
    }
    return false;
  }

  /// Frees the generations up to this one as fast as it can.
  void hurry(long generation) {
    hurriedGeneration = generation;
  }

  /// The journal has room again, so the checkpoint returns to its pace.
  void stopHurrying() {
    hurriedGeneration = -1;
  }

  /// Starts the flushes that are due and have room.
  ///
  /// @param holdsBypasses whether bypasses wait for the next round
  void start(boolean holdsBypasses) {
    SegmentTail tail;
    while ((tail = offered.poll()) != null) {
      toBypass.add(tail);
    }
    // A bypass would depend on the active generation.
    while (!holdsBypasses
        && !toBypass.isEmpty()
        && flushes.hasRoom()
        && hurriedGeneration < journal.generation()) {
      startBypass(toBypass.removeFirst());
    }
    while (!toWriteBack.isEmpty() && hasRoomForWriteBack()) {
      startWriteBack(toWriteBack.removeFirst());
    }
    while (nanosUntilSyncIsDue(1) == 0) {
      startWriteBack(unsynced.next(System.nanoTime()));
    }
    if (nanosUntilRoundIsDue(1) == 0) {
      startRound();
    }
    // No commit waits behind write-back to another volume.
    flushes.submit(isHurried() || journal.isOnOtherDevice());
    planJournal();
  }

  /// Decides whether the journal should grow now.
  void planJournal() {
    boolean isWanted =
        JournalSizes.isGrowthDue(
                journal.capacityBytes(), journal.framePosition(), plannedJournalBytes())
            && needs(journal.generation() - 1);
    if (isWanted != wantsLargerJournal) {
      wantsLargerJournal = isWanted;
      if (isWanted) {
        files.wakeUp();
      }
    }
  }

  private void startBypass(SegmentTail tail) {
    if (flushes.isRunning(tail) || leaving.containsKey(tail)) {
      return;
    }
    boolean mustSync = isDraining || waiters.containsKey(tail);
    Flush flush = tail.committer.beginBypass(journal.generation(), mustSync);
    if (flush != null) {
      run(flush);
    }
  }

  private boolean hasRoomForWriteBack() {
    return flushes.hasRoom() && writeBacks < ROUND_SEGMENTS;
  }

  private void startWriteBack(SegmentTail tail) {
    if (flushes.isRunning(tail)) {
      if (unsynced.remove(tail)) {
        flushAgain(tail);
      }
    } else if (tail.committer.isDirty()) {
      run(tail.committer.beginWriteBack());
    } else {
      becameClean(tail);
    }
  }

  /// Has the running flush followed by one that syncs, also if that is a bypass.
  private void flushAgain(SegmentTail tail) {
    waiters.computeIfAbsent(tail, _ -> new ArrayList<>());
  }

  private void becameClean(SegmentTail tail) {
    dirty.remove(tail);
    unsynced.remove(tail);
    takeWaiters(tail).forEach(each -> each.complete(null));
  }

  private List<CompletableFuture<Void>> takeWaiters(SegmentTail tail) {
    return Objects.requireNonNullElse(waiters.remove(tail), List.of());
  }

  private void startRound() {
    List<SegmentTail> oldest =
        isHurried()
            ? dirty.oldest(ROUND_SEGMENTS)
            : dirty.nextRound(ROUND_SEGMENTS, journalFilled(), System.nanoTime());
    for (int i = 0; i < oldest.size() && hasRoomForWriteBack(); i++) {
      SegmentTail tail = oldest.get(i);
      if (i == 0 && flushes.isRunning(tail)) {
        flushAgain(tail);
        return;
      }
      startWriteBack(tail);
    }
  }

  private long nanosUntilRoundIsDue(long maxNanos) {
    if (dirty.isEmpty() || !flushes.hasRoom() || writeBacks > ROUND_SEGMENTS / 2) {
      return maxNanos;
    }
    if (flushes.isRunning(dirty.oldest()) && waiters.containsKey(dirty.oldest())) {
      // The round begins when that flush has ended.
      return maxNanos;
    }
    return isHurried() ? 0 : dirty.nanosUntilDue(journalFilled(), System.nanoTime(), maxNanos);
  }

  /// Whether appends wait for write-back, or soon will.
  boolean isHurried() {
    return isDraining || dirty.needs(hurriedGeneration) || backlog.isWriteBackDue();
  }

  private double journalFilled() {
    return (double) journal.framePosition() / (double) plannedJournalBytes();
  }

  private long plannedJournalBytes() {
    return JournalSizes.plannedBytes(
        journal.capacityBytes(), dirty.inherited(), journalBytesMax, journal.isOnOtherDevice());
  }

  private long nanosUntilSyncIsDue(long maxNanos) {
    return flushes.hasRoom() ? unsynced.nanosUntilDue(System.nanoTime(), maxNanos) : maxNanos;
  }

  /// How long [#start] has nothing to do unless an operation completes, at most `maxNanos`.
  long nanosUntilDue(long maxNanos) {
    return flushes.nanosUntilRetry(nanosUntilSyncIsDue(nanosUntilRoundIsDue(maxNanos)));
  }

  private void run(Flush flush) {
    SegmentTail tail = flush.tail;
    flush.generation = journal.generation();
    if (flush.isSynced) {
      flush.generation = dirty.remove(tail);
      unsynced.remove(tail);
      flush.waiters = takeWaiters(tail);
    } else {
      long now = System.nanoTime();
      dirty.add(tail, now);
      unsynced.add(tail, now);
    }
    count(flush, 1);
    flushes.start(flush);
  }

  private void count(Flush flush, int change) {
    if (!flush.isBypass) {
      writeBacks += change;
    }
  }

  /// Publishes the flushes that have ended.
  void advance() {
    Flush flush;
    while ((flush = flushes.pollDone()) != null) {
      SegmentTail tail = flush.tail;
      count(flush, -1);
      tail.committer.endFlush(flush);
      flush.waiters.forEach(each -> each.complete(null));
      if (!tail.committer.isDirty()) {
        becameClean(tail);
      }
      queueIfWanted(tail);
      backlog.notifyIfShrunk();
    }
    if (!leaving.isEmpty()) {
      List.copyOf(leaving.keySet()).forEach(this::tryForget);
    }
  }

  private void tryForget(SegmentTail tail) {
    Flush abandoned = flushes.abandon(tail);
    if (abandoned != null) {
      count(abandoned, -1);
      abandoned.waiters.forEach(each -> each.cancel(false));
    }
    if (!flushes.isRunning(tail)) {
      takeWaiters(tail).forEach(each -> each.cancel(false));
      becameClean(tail);
      toBypass.remove(tail);
      toWriteBack.remove(tail);
      flushes.closeFile(tail);
      tail.committer.discard();
      backlog.notifyIfShrunk();
      Objects.requireNonNull(leaving.remove(tail)).complete(null);
    }
  }
}
