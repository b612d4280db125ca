package io.floe.storage.write;

import io.floe.model.InlineTasks;
import io.floe.storage.StoreException;
import io.floe.storage.io.Errno;
import io.floe.storage.io.ResubmittingTransfers;
import io.floe.storage.io.StorageFile;
import io.floe.storage.io.StorageIo;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.VarHandle;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.agrona.concurrent.ManyToOneConcurrentLinkedQueue;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The only thread of a store that submits I/O. Its loop drives the [AppendPipeline] and the
/// [TransferQueue].
///
/// Errors: interrupted and short transfers are resubmitted ([ResubmittingTransfers]), and so is a
/// write of the journal that the [SpaceReserve] can make room for. Any other failed write of the
/// journal, or any failed sync, fails the store: it writes nothing more, every listener is
/// notified, and it must be reopened.
///
/// Thread-safety: [#run] is the thread; any thread may call the other non-private methods, except
/// where they say otherwise.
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
  private final WorkPoller poller = new WorkPoller(System::nanoTime, this::hasNewWork);
  private final ManyToOneConcurrentLinkedQueue<Runnable> tasks =
      new ManyToOneConcurrentLinkedQueue<>();
  private final CompletableFuture<Void> ended = new CompletableFuture<>();

  private volatile boolean isParked;
  private volatile boolean isParkedIdle;
  private volatile boolean isStopping;
  private volatile @Nullable StoreException failure;

  /// Null during recovery.
  private volatile @Nullable AppendPipeline pipeline;

  private @Nullable SpaceReserve reserve;
  private Runnable onFailure = () -> {};
  private Runnable onCleanEnd = () -> {};

  public StoreThread(StorageIo io) {
    this.io = io;
    this.device = new ResubmittingTransfers(io, this::onComplete, this::shouldWaitForSpace);
    this.transfers = new TransferQueue(device, io.depth(), this::failNow);
  }

  /// Enables appends. Call it once, after recovery and before the first append.
  ///
  /// @param onCleanEnd runs when the store is closing and everything is synced
  public void adopt(
      AppendPipeline appends, SpaceReserve reserve, Runnable onFailure, Runnable onCleanEnd) {
    execute(
        () -> {
          this.pipeline = appends;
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

  /// Only the store thread may submit to it.
  ResubmittingTransfers device() {
    return device;
  }

  int depth() {
    return io.depth();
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
    wakeUp();
    rejectIfEnded();
    return done;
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

  void wakeUp() {
    // The work must be visible before the flag is read, or both sides may sleep.
    VarHandle.fullFence();
    if (isParked) {
      isParked = false;
      io.wake();
    }
  }

  /// As [#wakeUp], for work that must wait for the running commit group anyway.
  void wakeUpIfIdle() {
    VarHandle.fullFence();
    if (isParkedIdle) {
      isParkedIdle = false;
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
        transfers.submit(failure);
        AppendPipeline appends = pipeline;
        if (appends != null && failure == null) {
          appends.start(isStopping);
        }
        await(appends);
        if (appends != null) {
          advance(appends);
        }
      }
      if (failure == null) {
        onCleanEnd.run();
      }
      io.close();
      if (failure == null) {
        // A writer that still appends would wait for ever.
        setFailure(endCause());
      }
    } catch (RuntimeException | Error e) {
      LOG.atError().setCause(e).log("store thread failed");
      failNow(
          new StoreException(StoreException.Category.FAILED, "the store thread failed: " + e, e));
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
    AppendPipeline appends = pipeline;
    return isStopping
        && transfers.inFlight() == 0
        && !transfers.hasQueued()
        && tasks.isEmpty()
        && (appends == null
            || !(appends.isGroupRunning() || appends.isFlushInFlight() || hasWork(appends)));
  }

  private boolean hasWork(AppendPipeline appends) {
    return failure == null && appends.hasWork(isStopping);
  }

  private void runTasks() {
    Runnable task;
    while ((task = tasks.poll()) != null) {
      task.run();
    }
  }

  /// Also runs the actors that a finished group woke.
  private static void advance(AppendPipeline appends) {
    InlineTasks inline = InlineTasks.ofThisThread();
    inline.collect();
    try {
      appends.advance();
    } finally {
      inline.run();
    }
  }

  private void await(@Nullable AppendPipeline appends) {
    long waitNanos = WAIT_NANOS;
    if (appends != null && failure == null) {
      boolean isBesideGroups = appends.isFlushInFlight() || transfers.inFlight() > 0;
      if (!appends.isGroupRunning() && !isBesideGroups) {
        poller.poll(appends.lastGroupSegments());
      } else if ((isBesideGroups || appends.expectsBypass()) && device.reap(0) > 0) {
        // That handed the syncs to the kernel. Waiting for a lone one could not be interrupted.
        return;
      }
      isParkedIdle = !appends.isGroupRunning();
      waitNanos = appends.nanosUntilDue(WAIT_NANOS, isStopping);
    }
    isParked = true;
    boolean hasWork =
        !tasks.isEmpty()
            || (transfers.hasQueued() && transfers.hasRoom())
            || (appends != null && hasWork(appends))
            || isDone();
    device.reap(hasWork ? 0 : waitNanos);
    isParked = false;
    isParkedIdle = false;
  }

  private boolean hasNewWork() {
    AppendPipeline appends = pipeline;
    return isStopping
        || !tasks.isEmpty()
        || transfers.hasQueued()
        || (appends != null && hasWork(appends));
  }

  private void onComplete(long operation, int result) {
    if (operation < FlushTransfers.OPERATION_FLAG) {
      transfers.onComplete(operation, result);
    } else {
      Objects.requireNonNull(pipeline).onComplete(operation, result);
    }
  }

  /// Other writers handle a full disk themselves.
  private boolean shouldWaitForSpace(long operation, long waitedNanos) {
    if (operation != GroupCommit.OPERATION || reserve == null || reserve.overwritesInPlace()) {
      return false;
    }
    reserve.makeRoom();
    boolean isClosing = Objects.requireNonNull(pipeline).refusesAppends();
    return waitedNanos < (isClosing ? CLOSING_SPACE_WAIT_NANOS : SPACE_WAIT_NANOS);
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

  /// Store thread only.
  void failNow(StoreException cause) {
    if (failure == null) {
      device.abandonWrites();
      LOG.atError().addKeyValue("cause", cause.getMessage()).log("store failed");
      setFailure(cause);
    }
  }

  private void setFailure(StoreException cause) {
    failure = cause;
    onFailure.run();
    AppendPipeline appends = pipeline;
    if (appends != null) {
      appends.fail(cause);
    }
  }

  private StoreException endCause() {
    StoreException failed = failure;
    return failed != null
        ? failed
        : new StoreException(StoreException.Category.FAILED, "the store is closed");
  }

  /// Fails what is queued if the thread has ended. Every caller that queues a transfer calls this,
  /// because the thread may have drained the queue for the last time just before.
  private void rejectIfEnded() {
    if (ended.isDone()) {
      // Outside the lock: a callback may take locks of its own or queue more.
      StoreException cause = endCause();
      takeQueued().forEach(each -> each.completeExceptionally(cause));
    }
  }

  /// Synchronized because the queue allows one consumer, and the store thread is gone.
  private synchronized List<CompletableFuture<?>> takeQueued() {
    List<CompletableFuture<?>> queued = new ArrayList<>();
    transfers.drainQueued(queued::add);
    return queued;
  }
}
