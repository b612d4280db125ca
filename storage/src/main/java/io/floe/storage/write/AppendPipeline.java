package io.floe.storage.write;

import io.floe.model.SegmentId;
import io.floe.storage.JournalFormat;
import io.floe.storage.SegmentSpec;
import io.floe.storage.StoreException;
import io.floe.storage.StoreSettings;
import io.floe.storage.StoreStatistics;
import io.floe.storage.StoreTuning;
import io.floe.storage.format.TailJournal;
import io.floe.storage.format.TailRecord;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// The path from a segment's memory to the disk: [GroupCommit] makes appends durable in the
/// journal, and [WriteBack] brings them into the data files. The [StoreThread] runs both.
///
/// Errors: every returned future fails when the store fails or is closed.
///
/// Thread-safety: the last group of methods the store thread; the rest any thread.
public final class AppendPipeline {
  /// From this size on, writing a segment's bytes twice costs more than a sync of its file.
  private static final int BYPASS_BYTES = 128 << 10;

  /// The same while the store saves bandwidth. A smaller flush saves little: with its last block
  /// and the file system's own writes, it also writes nearly twice its bytes.
  private static final int SAVING_BYPASS_BYTES = 32 << 10;

  /// The same if the journal has its own volume, so that commits seldom wait for the other one.
  /// While that store saves bandwidth, it is [#BYPASS_BYTES].
  private static final int OWN_VOLUME_BYPASS_BYTES = 1 << 20;

  /// The part of a journal file that one record may take.
  private static final int RECORD_SHARE = 4;

  private static final long BUFFER_BYTES_MAX = 16 << 20;
  private static final long SHORTAGE_POLL_MILLIS = 50;

  private final StoreThread thread;
  private final TailJournal journal;
  private final Backlog backlog;
  private final VolumeWatch volume;
  private final FlushTransfers transfers;
  private final Flushes flushes;
  private final WriteBack writeBack;
  private final GroupCommit commit;
  private final Map<Long, CompletableFuture<Void>> pending = new ConcurrentHashMap<>();
  private final AtomicLong futures = new AtomicLong();
  private volatile JournalFormat format = JournalFormat.ENDS;
  private volatile boolean isClosing;

  // The store thread.
  private @Nullable CompletableFuture<Void> drained;
  private long lastBypassNanos = System.nanoTime() - DeferredSync.SYNC_DELAY_NANOS;

  public AppendPipeline(
      StoreThread thread,
      StoreSettings settings,
      StoreTuning tuning,
      TailJournal journal,
      HeldSegments held,
      Backlog backlog,
      SpaceReserve reserve,
      DataFiles files) {
    this.thread = thread;
    this.journal = journal;
    this.backlog = backlog;
    volume = new VolumeWatch(thread.device(), backlog);
    transfers =
        new FlushTransfers(
            thread.device(),
            // The other half is for [TransferQueue], and one operation for commit groups.
            Math.max(1, (thread.depth() - 1) / 2),
            Math.min(BUFFER_BYTES_MAX, settings.writeBackBytes() / 16),
            volume.bypasses,
            thread::failNow);
    flushes =
        new Flushes(
            transfers,
            volume::isCongested,
            files,
            settings.openFilesMax(),
            reserve,
            thread,
            () -> held.tails().forEach(SegmentTail::notifySpace));
    writeBack = new WriteBack(journal, backlog, flushes, files, tuning.writeBackNanos());
    commit =
        new GroupCommit(
            thread.device(), journal, held.unsealed(), backlog, writeBack, volume, thread::failNow);
  }

  public JournalFormat format() {
    return format;
  }

  /// Never lowers the format. `store.meta` must allow the new one.
  public CompletableFuture<Void> raiseFormat(JournalFormat wanted) {
    CompletableFuture<Void> done = newFuture();
    thread.execute(
        () -> {
          if (wanted == JournalFormat.WRITE_AHEAD) {
            commit.useWriteAhead();
          }
          // Last, so that no append is too large for the frame that takes it.
          if (wanted.compareTo(format) > 0) {
            format = wanted;
          }
          done.complete(null);
        });
    return done;
  }

  /// The most new bytes of a segment that a journal record may have.
  int recordBytesMax(SegmentSpec spec) {
    int ofFormat =
        switch (format) {
          case ENDS -> 0;
          // Earlier releases keep only the last three records of such a segment.
          case SMALL_APPENDS -> spec.isSyncedLater() ? 0 : TailRecord.APPENDED_BYTES_MAX;
          case WRITE_AHEAD -> bypassBytes() - 1;
        };
    return (int) Math.min(ofFormat, journal.capacityBytes() / RECORD_SHARE);
  }

  private int bypassBytes() {
    if (journal.isOnOtherDevice()) {
      return volume.isSaving() ? BYPASS_BYTES : OWN_VOLUME_BYPASS_BYTES;
    }
    return volume.isSaving() ? SAVING_BYPASS_BYTES : BYPASS_BYTES;
  }

  /// The bytes between two deferred syncs from which a segment is streaming; see [CommitState].
  long streamingBytesMin() {
    return format == JournalFormat.WRITE_AHEAD
        ? 2 * Math.min(BYPASS_BYTES, journal.capacityBytes() / RECORD_SHARE)
        : Long.MAX_VALUE;
  }

  public Backlog backlog() {
    return backlog;
  }

  /// Whether the store has failed or is closing.
  boolean refusesAppends() {
    return isClosing || thread.failure() != null;
  }

  /// Why data files cannot be written, or null if they can.
  public @Nullable StoreException shortage() {
    return flushes.shortage();
  }

  /// See [WriteBack#journalBytesMax].
  public void journalBytesMax(long bytes) {
    writeBack.journalBytesMax(bytes);
  }

  /// See [WriteBack#wantsLargerJournal].
  public boolean wantsLargerJournal() {
    return writeBack.wantsLargerJournal();
  }

  /// Completes when [#wantsLargerJournal] has taken the journal's new size into account.
  public CompletableFuture<Void> journalGrew() {
    CompletableFuture<Void> done = newFuture();
    thread.execute(
        () -> {
          writeBack.planJournal();
          done.complete(null);
        });
    return done;
  }

  public StoreStatistics statistics() {
    return new StoreStatistics(
        thread.device().writtenBytes(), backlog.inflightBytes(), commit.durations(), volume.load());
  }

  /// Queues a segment for the next commit group.
  void markDirty(SegmentTail tail) {
    commit.offer(tail);
    thread.wakeUpIfIdle();
  }

  /// Queues a segment whose new bytes bypass the journal.
  void markLarge(SegmentTail tail) {
    writeBack.offer(tail);
    thread.wakeUp();
  }

  /// Durably removes a segment from the journal.
  public CompletableFuture<Void> release(SegmentId segment) {
    CompletableFuture<Void> done = newFuture();
    commit.offerRelease(segment.value(), done);
    thread.wakeUp();
    return done;
  }

  /// Syncs every frame that is written.
  CompletableFuture<Void> syncJournal() {
    CompletableFuture<Void> done = newFuture();
    commit.requestSync(done);
    thread.wakeUp();
    return done;
  }

  /// Writes and syncs what is durable of a segment in its data file.
  public CompletableFuture<Void> flush(SegmentTail tail) {
    CompletableFuture<Void> done = newFuture();
    thread.execute(() -> writeBack.flush(tail, done));
    return done;
  }

  /// Closes the file of a closed segment, and drops the bytes that the file lacks.
  public CompletableFuture<Void> forget(SegmentTail tail) {
    CompletableFuture<Void> done = newFuture();
    thread.execute(() -> writeBack.forget(tail, done));
    return done;
  }

  /// Closes the file of an idle segment.
  public void closeFile(SegmentTail tail) {
    thread.execute(() -> flushes.closeFile(tail));
  }

  /// Refuses further appends, and completes when the data files have everything else. If the disk
  /// has no space for that, the store fails.
  public CompletableFuture<Void> drain() {
    isClosing = true;
    CompletableFuture<Void> done = newFuture();
    thread.execute(
        () -> {
          drained = done;
          writeBack.drain();
        });
    return done;
  }

  private CompletableFuture<Void> newFuture() {
    CompletableFuture<Void> done = new CompletableFuture<>();
    Long number = futures.incrementAndGet();
    pending.put(number, done);
    var _ = done.whenComplete((_, _) -> pending.remove(number));
    StoreException failure = thread.failure();
    if (failure != null) {
      done.completeExceptionally(failure);
    }
    return done;
  }

  /// Blocks until work has ended that may depend on write-back.
  ///
  /// @throws StoreException NO_SPACE while write-back lacks space, because the caller's thread may
  ///   have deletions queued that would make some
  public void await(CompletableFuture<?> work) throws StoreException {
    CompletableFuture<?> ended = work.exceptionally(_ -> null);
    while (!ended.isDone()) {
      ended.copy().completeOnTimeout(null, SHORTAGE_POLL_MILLIS, TimeUnit.MILLISECONDS).join();
      if (!ended.isDone()) {
        throwIfStuck();
      }
    }
    Disk.awaitValue(work);
  }

  void throwIfFailed() throws StoreException {
    thread.throwIfFailed();
  }

  /// Throws if the store has failed, or write-back lacks space.
  void throwIfStuck() throws StoreException {
    thread.throwIfFailed();
    StoreException shortage = flushes.shortage();
    if (shortage != null) {
      throw shortage;
    }
  }

  // The store thread.

  void start(boolean isStopping) {
    if (commit.isIdle()) {
      commit.start(isStopping);
    }
    if (writeBack.hasOffers()) {
      lastBypassNanos = System.nanoTime();
    }
    // The thread that opens files has ended by then.
    if (!isStopping) {
      // In rounds, a flush has more bytes and shares the file system's commit with the others.
      writeBack.start(volume.isCongested() && transfers.hasSyncedBypass());
    }
    if (drained != null) {
      endDraining(drained);
    }
  }

  private void endDraining(CompletableFuture<Void> done) {
    StoreException shortage = flushes.shortage();
    if (shortage != null) {
      thread.failNow(
          new StoreException(
              StoreException.Category.FAILED,
              shortage.getMessage() + "; the next start writes what the journal has",
              shortage));
    } else if (commit.isIdle() && !commit.hasQueued() && writeBack.isClean()) {
      done.complete(null);
    }
  }

  void onComplete(long operation, int result) {
    if (operation == GroupCommit.OPERATION) {
      commit.onComplete(result);
    } else {
      transfers.onComplete(operation, result);
    }
  }

  void advance() {
    commit.advance(thread.failure() != null);
    if (thread.failure() == null) {
      writeBack.advance();
      volume.poll(System.nanoTime(), writeBack.isHurried());
    }
  }

  void fail(StoreException cause) {
    List.copyOf(pending.values()).forEach(each -> each.completeExceptionally(cause));
  }

  boolean isGroupRunning() {
    return !commit.isIdle();
  }

  boolean isFlushInFlight() {
    return transfers.inFlight() > 0;
  }

  /// Whether a large append may arrive while the thread waits, and should not wait with it.
  boolean expectsBypass() {
    return System.nanoTime() - lastBypassNanos < 10_000_000;
  }

  int lastGroupSegments() {
    return commit.lastGroupSegments();
  }

  /// Whether [#start] would begin a group or a bypass.
  boolean hasWork(boolean isStopping) {
    return (commit.isIdle() && commit.hasWork(isStopping))
        || (!isStopping && writeBack.hasOffers());
  }

  /// How long [#start] has nothing else to do unless an operation completes.
  long nanosUntilDue(long maxNanos, boolean isStopping) {
    return commit.nanosUntilDue(isStopping ? maxNanos : writeBack.nanosUntilDue(maxNanos));
  }
}
