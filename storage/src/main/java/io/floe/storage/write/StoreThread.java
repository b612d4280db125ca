package io.floe.storage.write;

import io.floe.model.InlineTasks;
import io.floe.storage.StoreException;
import io.floe.storage.StoreStatistics;
import io.floe.storage.format.TailJournal;
import io.floe.storage.io.Errno;
import io.floe.storage.io.ResubmittingTransfers;
import io.floe.storage.io.StorageFile;
import io.floe.storage.io.StorageIo;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.VarHandle;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.agrona.concurrent.ManyToOneConcurrentLinkedQueue;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The only thread of a store that submits I/O. Its loop drives [GroupCommit] and [TransferQueue].
///
/// Errors: interrupted and short transfers are resubmitted ([ResubmittingTransfers]), and so is a
/// commit group's write that the [SpaceReserve] can make room for. Any other failed write of a
/// commit group, or any failed sync, fails the store: it writes nothing more, every listener is
/// notified, and it must be reopened.
///
/// Thread-safety: [#run] is the thread; any thread may call the other non-private methods.
public final class StoreThread implements Runnable {
  private static final Logger LOG = LoggerFactory.getLogger(StoreThread.class);

  /// The longest wait for a completion. The value does not matter: new work wakes the thread.
  private static final long WAIT_NANOS = 1_000_000_000L;

  /// How long a commit group waits for space, if something else took what the reserve freed.
  private static final long SPACE_WAIT_NANOS = 30_000_000_000L;

  /// The same while the store closes.
  private static final long CLOSING_SPACE_WAIT_NANOS = 2_000_000_000L;

  private final StorageIo io;
  private final ResubmittingTransfers device;
  private final TransferQueue transfers;
  private final DeferredSync deferred = new DeferredSync();
  private final GroupCommit commit;
  private final WorkPoller poller = new WorkPoller(System::nanoTime, this::hasNewWork);
  private final ManyToOneConcurrentLinkedQueue<Runnable> tasks =
      new ManyToOneConcurrentLinkedQueue<>();
  private final CompletableFuture<Void> ended = new CompletableFuture<>();

  private volatile boolean isParked;
  private volatile boolean isParkedIdle;
  private volatile boolean isParkedSyncing;
  private volatile boolean isStopping;
  private volatile @Nullable StoreException failure;

  private @Nullable SpaceReserve reserve;
  private Runnable onFailure = () -> {};
  private Runnable onCleanEnd = () -> {};

  public StoreThread(StorageIo io, long inflightBytesMax) {
    this.io = io;
    this.device = new ResubmittingTransfers(io, this::onComplete, this::shouldWaitForSpace);
    this.transfers = new TransferQueue(device, io.depth(), this::failNow);
    this.commit = new GroupCommit(device, deferred, inflightBytesMax, this::failNow);
  }

  /// Enables commit groups. Call it once, after recovery and before the first append.
  ///
  /// @param writeLaterNanos see [StoreTuning]
  /// @param onCleanEnd runs when the store is closing and everything is synced
  public void adopt(
      TailJournal journal,
      Iterable<? extends Journaled> unsealed,
      long writeLaterNanos,
      SpaceReserve reserve,
      Runnable onFailure,
      Runnable onCleanEnd) {
    execute(
        () -> {
          commit.adopt(journal, unsealed);
          deferred.writeDelayNanos(writeLaterNanos);
          this.reserve = reserve;
          this.onFailure = onFailure;
          this.onCleanEnd = onCleanEnd;
        });
  }

  public @Nullable StoreException failure() {
    return failure;
  }

  public void throwIfFailed() throws StoreException {
    StoreException cause = failure;
    if (cause != null) {
      throw cause;
    }
  }

  /// Queues a segment for the next group.
  void markDirty(SegmentTail tail) {
    commit.offer(tail);
    // The offer must be visible before the flag is read, or both sides may sleep.
    VarHandle.fullFence();
    if (isParkedIdle) {
      isParkedIdle = false;
      io.wake();
    }
  }

  /// Offers a segment's newest blocks to [EarlyWrites].
  void markLarge(SegmentTail tail) {
    commit.offerLarge(tail);
    VarHandle.fullFence();
    if (isParkedSyncing) {
      isParkedSyncing = false;
      io.wake();
    }
  }

  /// See [io.floe.storage.SegmentStore#journalSmallAppends].
  public void journalSmallAppends() {
    deferred.journalAppends();
  }

  /// Counts appended bytes as in flight.
  void appended(int sizeBytes) {
    commit.appended(sizeBytes);
  }

  /// Whether so many more bytes may be in flight. A batch above the limit goes alone.
  boolean admits(int sizeBytes) {
    return commit.admits(sizeBytes);
  }

  /// Notifies the tail when enough of the bytes in flight have become durable.
  void awaitInflight(SegmentTail tail) {
    commit.awaitInflight(tail);
  }

  /// Record bytes committed since the store was opened.
  public long committedBytes() {
    return commit.committedBytes();
  }

  public StoreStatistics statistics() {
    return new StoreStatistics(
        device.writtenBytes(), commit.inflightBytes(), commit.syncDurations());
  }

  public CompletableFuture<Integer> write(StorageFile file, long position, MemorySegment source) {
    return transfer(TransferQueue.Kind.WRITE, file, position, source);
  }

  CompletableFuture<Integer> read(StorageFile file, long position, MemorySegment target) {
    return transfer(TransferQueue.Kind.READ, file, position, target);
  }

  CompletableFuture<Integer> sync(StorageFile file) {
    return transfer(TransferQueue.Kind.SYNC, file, 0, MemorySegment.NULL);
  }

  private CompletableFuture<Integer> transfer(
      TransferQueue.Kind kind, StorageFile file, long position, MemorySegment memory) {
    CompletableFuture<Integer> done = new CompletableFuture<>();
    transfers.offer(new TransferQueue.Transfer(kind, file, position, memory, done));
    onQueued();
    return done;
  }

  /// Durably removes a segment from the tail journal.
  public CompletableFuture<Void> release(long segment) {
    CompletableFuture<Void> done = new CompletableFuture<>();
    commit.offerRelease(segment, done);
    onQueued();
    return done;
  }

  /// Writes and syncs everything that was reported durable before the call.
  public CompletableFuture<Void> settle() {
    CompletableFuture<Void> done = new CompletableFuture<>();
    deferred.request(done);
    onQueued();
    return done;
  }

  private void onQueued() {
    wakeUp();
    rejectIfEnded();
  }

  /// Runs a task on the store thread.
  public void execute(Runnable task) {
    tasks.offer(task);
    wakeUp();
  }

  /// Finishes what is queued and in flight, closes the I/O and ends.
  public CompletableFuture<Void> stop() {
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

  /// Fails the store.
  public void fail(StoreException cause) {
    execute(() -> failNow(cause));
  }

  @Override
  public void run() {
    try {
      while (!isDone()) {
        runTasks();
        transfers.submit(io.depth() - commit.inFlight(), failure);
        startOrContinueGroup();
        await();
        advanceGroup();
      }
      if (failure == null) {
        onCleanEnd.run();
      }
      io.close();
      if (failure == null) {
        // A writer that still appends would wait for ever.
        failure = endCause();
        onFailure.run();
      }
    } catch (RuntimeException | Error e) {
      LOG.atError().setCause(e).log("store thread failed");
      failNow(
          new StoreException(StoreException.Category.FAILED, "the store thread failed: " + e, e));
      failWaiters();
      if (e instanceof Error error) {
        throw error;
      }
    } finally {
      ended.complete(null);
      transfers.failRunning(endCause());
      rejectIfEnded();
    }
  }

  private boolean isDone() {
    return isStopping
        && commit.isIdle()
        && commit.inFlight() + transfers.inFlight() == 0
        && !transfers.hasQueued()
        && tasks.isEmpty()
        && (failure != null || !commit.hasWork(true));
  }

  private void runTasks() {
    Runnable task;
    while ((task = tasks.poll()) != null) {
      task.run();
    }
  }

  private void startOrContinueGroup() {
    if (failure == null) {
      if (commit.isIdle()) {
        commit.start(isStopping);
      }
      commit.submit(io.depth() - transfers.inFlight());
    } else if (commit.isIdle()) {
      // Requests keep arriving after the failure, and each has a caller waiting.
      failWaiters();
    }
  }

  /// Also runs the actors that a finished group woke.
  private void advanceGroup() {
    InlineTasks inline = InlineTasks.ofThisThread();
    inline.collect();
    try {
      commit.advance(failure != null, io.depth() - transfers.inFlight());
    } finally {
      inline.run();
    }
  }

  private void await() {
    boolean mayStart = commit.canStart() && failure == null;
    if (mayStart && transfers.inFlight() == 0) {
      poller.poll(commit.lastGroupSegments());
    }
    if (commit.expectsEarlyWrites() && failure == null) {
      // Hands the syncs to the kernel. Waiting for a lone one could not be interrupted.
      device.reap(0, 1);
      if (commit.isPhaseComplete()) {
        return;
      }
      isParkedSyncing = true;
    }
    isParkedIdle = mayStart;
    isParked = true;
    boolean hasWork =
        !tasks.isEmpty()
            || (transfers.hasQueued() && transfers.inFlight() == 0)
            || (mayStart && commit.hasWork(isStopping))
            || (failure == null && commit.hasEarlyWrites())
            || isDone();
    device.reap(hasWork ? 0 : waitNanos(), commit.completionsWanted());
    isParkedSyncing = false;
    isParked = false;
    isParkedIdle = false;
  }

  private boolean hasNewWork() {
    return isStopping || !tasks.isEmpty() || transfers.hasQueued() || commit.hasWork(false);
  }

  private long waitNanos() {
    return commit.isIdle() && failure == null ? deferred.nanosUntilDue(WAIT_NANOS) : WAIT_NANOS;
  }

  private void onComplete(long operation, int result) {
    if ((operation & GroupCommit.OPERATION_FLAG) == 0) {
      transfers.onComplete(operation, result);
    } else {
      commit.onComplete(operation, result);
    }
  }

  /// Other writers handle a full disk themselves.
  private boolean shouldWaitForSpace(long operation, long waitedNanos) {
    return (operation & GroupCommit.OPERATION_FLAG) != 0
        && reserve != null
        && reserve.tryMakeRoom()
        && waitedNanos < (isStopping ? CLOSING_SPACE_WAIT_NANOS : SPACE_WAIT_NANOS);
  }

  /// Describes a failed write or sync that fails the store.
  static StoreException fatal(String what, StorageFile file, long position, int result) {
    return new StoreException(
        StoreException.Category.FAILED,
        what
            + " of "
            + file.path()
            + (position > 0 ? " at position " + position : "")
            + " failed: "
            + (result >= 0 ? "short, " : "")
            + Errno.describe(result)
            + "; the store accepts no writes until it is reopened");
  }

  private void failNow(StoreException cause) {
    if (failure != null) {
      return;
    }
    failure = cause;
    device.abandonWrites();
    LOG.atError().addKeyValue("cause", cause.getMessage()).log("store failed");
    onFailure.run();
    failWaiters();
  }

  private void failWaiters() {
    StoreException cause = failure;
    if (cause != null) {
      commit.failReleases(cause);
      deferred.fail(cause);
    }
  }

  private StoreException endCause() {
    StoreException failed = failure;
    return failed != null
        ? failed
        : new StoreException(StoreException.Category.FAILED, "the store is closed");
  }

  /// Fails what is queued if the thread has ended. Every caller that queues a request calls this,
  /// because the thread may have drained the queues for the last time just before.
  private void rejectIfEnded() {
    if (ended.isDone()) {
      // Outside the lock: a callback may take locks of its own or queue more.
      StoreException cause = endCause();
      takeQueued().forEach(each -> each.completeExceptionally(cause));
    }
  }

  /// Synchronized because the queues allow one consumer, and the store thread is gone.
  private synchronized List<CompletableFuture<?>> takeQueued() {
    List<CompletableFuture<?>> queued = new ArrayList<>();
    transfers.drainQueued(queued::add);
    commit.drainQueued(queued::add);
    deferred.drainQueued(queued::add);
    return queued;
  }
}
