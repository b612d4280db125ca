package io.floe.gateway.share;

import io.floe.api.group.Groups;
import io.floe.api.log.PartitionLog;
import io.floe.api.share.AcquiredRecords;
import io.floe.api.share.Backlog;
import io.floe.api.share.QueueStatus;
import io.floe.api.share.ShareError;
import io.floe.api.share.ShareException;
import io.floe.gateway.share.Problem.Kind;
import io.floe.model.metadata.FeatureLevel;
import io.floe.model.metadata.OffsetGaps;
import io.floe.model.share.AcknowledgeResult;
import io.floe.model.share.Acknowledgement;
import io.floe.model.share.AcquiredRange;
import io.floe.model.share.DeadLetter;
import io.floe.model.share.Delivery;
import io.floe.model.share.LockOwner;
import io.floe.model.share.RecordState;
import io.floe.model.share.ScannedRecords;
import io.floe.model.share.ShareOutcome;
import io.floe.model.share.SharePartitionCore;
import io.floe.model.share.ShareRules;
import io.floe.model.share.ShareState;
import io.floe.model.share.ShareStatus;
import io.floe.model.transaction.Isolation;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;

/// Runs a [SharePartitionCore] for one epoch of a partition's leader: loads its state, reads the
/// log for it, and carries out its writes, dead letters and timers. Once closed it stays closed,
/// and another instance takes its place.
///
/// Every change goes through [#update], which applies it under the monitor and then starts, outside
/// the monitor, whatever has become due.
///
/// Thread-safety: any thread; nothing blocks.
final class SharePartition {
  private static final int DEAD_LETTERS_MAX = 500;
  private static final long ACKNOWLEDGE_TIMEOUT_MILLIS = (Groups.CALL_TIMEOUT_SECONDS - 2) * 1_000L;

  /// A log may announce records that it cannot return yet. After so many such scans, the next
  /// waits.
  private static final int EMPTY_SCANS_MAX = 8;

  private static final long EMPTY_SCAN_PAUSE_MILLIS = 10;

  /// A read may wait for another node or the object store. By now a default lock has expired.
  private static final Duration READ_TIMEOUT = Duration.ofSeconds(30);

  private static final long UNLOAD_IDLE_MILLIS = 5_000;
  private static final long PROBE_IDLE_MILLIS = 60_000;
  private static final LockOwner PROBE = new LockOwner(0, "");

  private final ShareKey key;
  private final String topic;
  private final PartitionLog log;
  private final int epoch;
  private final ShareRuntime runtime;
  private final ObjLongConsumer<ShareOutcome> counter;
  private final ShareReader reader;
  private final Waiters waiters = new Waiters(this, this::hasNews, this::mayWake);
  private final Problems problems = new Problems();
  private final Set<LockOwner> members = new LinkedHashSet<>();
  private final ArrayDeque<Unconfirmed> unconfirmed = new ArrayDeque<>();
  private QueueConfig config;
  private @Nullable SharePartitionCore core;
  private int stateEpoch;
  private volatile @Nullable ShareException closed;
  private boolean isLoading;
  private @Nullable CompletableFuture<Integer> scan;
  private int emptyScans;

  /// False while the log is known to have nothing at the scan offset.
  private boolean isLogAhead = true;

  private PartitionLog.@Nullable Wait logWait;
  private boolean mayHaveDeadLetters;
  private boolean isWritingDeadLetters;

  /// Above 0 while the dead letters after an unreadable record are written.
  private long deadLettersFrom;

  private boolean hasFailedDeliveries;
  private @Nullable Future<?> timer;
  private long timerMillis = SharePartitionCore.NEVER;
  private long usedMillis = ShareRuntime.nowMillis();

  private record Unconfirmed(long write, long sinceMillis, CompletableFuture<Void> result) {}

  SharePartition(
      ShareKey key,
      String topic,
      PartitionLog log,
      ShareRuntime runtime,
      ObjLongConsumer<ShareOutcome> counter) {
    this.key = key;
    this.topic = topic;
    this.log = log;
    this.runtime = runtime;
    this.counter = counter;
    epoch = log.epoch();
    reader = new ShareReader(log, runtime.readers(), READ_TIMEOUT);
    config = runtime.configs().apply(key.groupId());
  }

  ShareKey key() {
    return key;
  }

  String topic() {
    return topic;
  }

  /// Why this instance has ended, or null.
  @Nullable ShareException closed() {
    return closed;
  }

  synchronized boolean wasLoaded() {
    return core != null;
  }

  /// Whether this instance belongs to the present leadership.
  boolean runsOn(@Nullable PartitionLog current) {
    return log.equals(current) && log.epoch() == epoch;
  }

  // ---- sessions

  /// Lets a session acquire after the next committed write, also if it has joined before.
  void join(LockOwner member) {
    update(
        _ -> {
          members.add(member);
          if (core != null) {
            core.join(member);
            core.verifyAgain(member);
          }
        });
  }

  void leave(LockOwner member) {
    update(
        _ -> {
          members.remove(member);
          usedMillis = ShareRuntime.nowMillis();
          if (core != null) {
            core.leave(member, usedMillis);
          }
        });
    waiters.wakeAll(member);
  }

  PartitionLog.Wait await(LockOwner member, Runnable wake) {
    return waiters.add(member, wake);
  }

  private boolean hasNews() {
    return closed != null
        || (core != null
            && !problems.isPaused(Kind.READ)
            && (core.eligibleCount(1) > 0 || (isLogAhead && scan == null && core.hasRoom())));
  }

  private boolean mayWake(LockOwner member) {
    return closed != null || (core != null && core.isVerified(member));
  }

  synchronized boolean isHeldUpBy(LockOwner member) {
    return closed == null && core != null && core.isHeldUpBy(member);
  }

  // ---- acquiring

  CompletableFuture<AcquiredRecords> acquire(
      LockOwner member, int recordsMax, boolean completesBatch, int bytesMax) {
    return fillWindow(member, recordsMax, bytesMax)
        .thenCompose(_ -> deliver(member, recordsMax, completesBatch, bytesMax));
  }

  CompletableFuture<Backlog> backlog(LockOwner member, int recordsMax, int bytesMax) {
    return fillWindow(member, recordsMax, bytesMax)
        .thenApply(
            _ -> {
              int records;
              long offset;
              long endOffset;
              synchronized (this) {
                if (core == null || !mayAcquire(member)) {
                  return Backlog.NONE;
                }
                records = core.eligibleCount(recordsMax);
                offset = core.firstEligibleOffset();
                endOffset = records < recordsMax && core.hasRoom() ? core.scanOffset() : -1;
              }
              return records == 0
                  ? Backlog.NONE
                  : new Backlog(records, bytesBelow(offset, endOffset, bytesMax));
            });
  }

  /// Leaves out what was appended since the last scan. The count of records lacks those, so a fetch
  /// would end its wait for bytes that it then does not acquire.
  ///
  /// @param endOffset -1 to count the whole log, because a limit of records is reached
  private long bytesBelow(long offset, long endOffset, int bytesMax) {
    long bytes = log.readableBytes(offset, bytesMax);
    return endOffset < 0 || bytes >= bytesMax
        ? bytes
        : Math.max(0, bytes - log.readableBytes(endOffset, bytesMax));
  }

  /// Scans until the window has enough records or can get no more, or so many bytes are scanned. A
  /// single read ends at a segment's end, and its size is only an estimate.
  private CompletableFuture<Void> fillWindow(LockOwner member, int recordsMax, long bytesMax) {
    CompletableFuture<Integer> scanned = scanFor(member, recordsMax);
    return scanned == null
        ? CompletableFuture.completedFuture(null)
        : scanned.thenCompose(
            bytes ->
                bytes == 0 || bytes >= bytesMax
                    ? CompletableFuture.completedFuture(null)
                    : fillWindow(member, recordsMax, bytesMax - bytes));
  }

  /// Starts or joins a scan, unless the window has enough records or can get no more.
  ///
  /// @return the bytes that were read; 0 after a failure
  private @Nullable CompletableFuture<Integer> scanFor(LockOwner member, int recordsMax) {
    long endOffset = log.highWatermark();
    CompletableFuture<Integer> done;
    ScannedRecords records;
    Isolation isolation;
    synchronized (this) {
      if (core == null
          || !mayAcquire(member)
          || !isLogAhead
          || !core.hasRoom()
          || core.eligibleCount(recordsMax) >= recordsMax) {
        return null;
      }
      if (scan != null) {
        return scan;
      }
      done = new CompletableFuture<>();
      scan = done;
      records = core.beginScan(endOffset);
      isolation = config.isolation();
    }
    var _ =
        reader
            .scan(records, isolation)
            .whenComplete(
                (bytes, failure) ->
                    onScanned(
                        records,
                        isolation,
                        failure,
                        () -> done.complete(failure == null ? bytes : 0)));
    return done;
  }

  private boolean mayAcquire(LockOwner member) {
    return closed == null && mayWake(member) && !problems.isPaused(Kind.READ);
  }

  private void onScanned(
      ScannedRecords records, Isolation isolation, @Nullable Throwable failure, Runnable done) {
    long logStart = log.logStartOffset();
    long logEnd =
        isolation == Isolation.READ_COMMITTED ? log.lastStableOffset() : log.highWatermark();
    update(
        actions -> {
          long now = ShareRuntime.nowMillis();
          SharePartitionCore loaded = loaded();
          scan = null;
          loaded.admit(records, now);
          loaded.logStartsAt(logStart, gaps());
          long offset = loaded.scanOffset();
          boolean isEmpty = offset == records.fromOffset();
          emptyScans = isEmpty ? emptyScans + 1 : 0;
          // Records before the damage are delivered first.
          if (failure != null && isEmpty && loaded.eligibleCount(1) == 0) {
            problems.failed(Kind.READ, Problem.describe(failure), now);
          } else if (failure == null && (isEmpty || offset >= logEnd)) {
            problems.succeeded(Kind.READ);
            isLogAhead = false;
            actions.add(() -> awaitLog(offset, isolation));
            if (emptyScans > EMPTY_SCANS_MAX) {
              problems.pause(Kind.READ, now + EMPTY_SCAN_PAUSE_MILLIS);
              emptyScans = 0;
            }
          }
          actions.add(done);
        });
    done.run();
  }

  private void awaitLog(long offset, Isolation isolation) {
    // The log may call with its own lock held, and a woken fetch calls the log.
    Runnable wake = () -> runtime.run(() -> update(_ -> isLogAhead = true), 0);
    PartitionLog.Wait wait =
        isolation == Isolation.READ_COMMITTED
            ? log.awaitStableBeyond(offset, wake)
            : log.awaitBeyond(offset, wake);
    synchronized (this) {
      if (closed == null) {
        // Two registrations can only race if the first has fired, and then the log is ahead.
        logWait = wait;
        return;
      }
    }
    wait.close();
  }

  private CompletableFuture<AcquiredRecords> deliver(
      LockOwner member, int recordsMax, boolean completesBatch, int bytesMax) {
    Delivery delivery;
    synchronized (this) {
      delivery =
          core != null && mayAcquire(member)
              ? core.acquire(member, recordsMax, completesBatch, bytesMax, ShareRuntime.nowMillis())
              : null;
    }
    if (delivery == null) {
      return CompletableFuture.completedFuture(AcquiredRecords.NONE);
    }
    CompletableFuture<@Nullable Throwable> read =
        reader.fill(delivery).handle((_, failure) -> failure);
    return read.thenCombine(
        log.confirmLeadership().exceptionally(_ -> false),
        (failure, isLeader) -> settle(delivery, failure, isLeader));
  }

  private AcquiredRecords settle(Delivery delivery, @Nullable Throwable failure, boolean isLeader) {
    List<AcquiredRange> ranges = new ArrayList<>();
    update(
        _ -> {
          long now = ShareRuntime.nowMillis();
          ranges.addAll(loaded().settle(delivery, isLeader, now));
          if (failure != null) {
            problems.failed(Kind.READ, Problem.describe(failure), now);
          } else {
            problems.succeeded(Kind.READ);
          }
        });
    if (!isLeader) {
      // Members take this error for the loss of their locks, which would otherwise have to expire.
      ShareException deposed = reloaded("the replicas did not confirm this node as the leader");
      close(deposed);
      throw deposed;
    }
    if (ranges.isEmpty()) {
      return AcquiredRecords.NONE;
    }
    AcquiredRecords acquired = new AcquiredRecords(ranges, delivery.batches());
    log.countDelivered(acquired.batches().remaining());
    return acquired;
  }

  // ---- acknowledging

  CompletableFuture<Void> acknowledge(LockOwner member, List<Acknowledgement> acknowledgements) {
    CompletableFuture<Void> result = new CompletableFuture<>();
    boolean isOpen =
        update(
            actions -> {
              long now = ShareRuntime.nowMillis();
              AcknowledgeResult outcome =
                  core == null
                      ? new AcknowledgeResult.NotHeld("the member holds no lock in the partition")
                      : core.acknowledge(member, acknowledgements, now);
              switch (outcome) {
                case AcknowledgeResult.Applied(long write) when loaded().isCommitted(write) ->
                    actions.add(() -> result.complete(null));
                case AcknowledgeResult.Applied(long write) ->
                    unconfirmed.add(new Unconfirmed(write, now, result));
                case AcknowledgeResult.Malformed(String message) ->
                    actions.add(fail(result, ShareError.INVALID_REQUEST, message));
                case AcknowledgeResult.NotHeld(String message) ->
                    actions.add(fail(result, ShareError.LOCK_NOT_HELD, message));
              }
            });
    return isOpen ? result : CompletableFuture.failedFuture(Objects.requireNonNull(closed));
  }

  private static Runnable fail(CompletableFuture<Void> result, ShareError error, String message) {
    return () -> result.completeExceptionally(new ShareException(error, message));
  }

  // ---- driving the core

  private SharePartitionCore loaded() {
    return Objects.requireNonNull(core);
  }

  /// Applies a change, which may add actions that must run outside the monitor.
  ///
  /// @return false if the instance was closed, and nothing was done
  private boolean update(Consumer<List<Runnable>> change) {
    List<Runnable> actions = new ArrayList<>();
    synchronized (this) {
      if (closed != null) {
        return false;
      }
      change.accept(actions);
      if (closed == null) {
        advance(actions);
      }
    }
    actions.forEach(Runnable::run);
    waiters.wake();
    return true;
  }

  private void advance(List<Runnable> actions) {
    long deadlineMillis = SharePartitionCore.NEVER;
    if (core == null) {
      if (!isLoading && !members.isEmpty() && !problems.isPaused(Kind.STATE)) {
        isLoading = true;
        QueueConfig loadedWith = config;
        actions.add(() -> load(loadedWith));
      }
    } else {
      ShareState state = problems.isPaused(Kind.STATE) ? null : core.beginWrite();
      if (state != null) {
        int writtenEpoch = stateEpoch;
        actions.addFirst(() -> write(writtenEpoch, state));
      }
      beginDeadLetters(core, actions);
      deadlineMillis = core.nextDeadlineMillis();
    }
    deadlineMillis = Math.min(deadlineMillis, problems.nextDeadlineMillis());
    if (deadlineMillis < timerMillis) {
      cancelTimer();
      timerMillis = deadlineMillis;
      timer = runtime.schedule(this::onTimer, deadlineMillis - ShareRuntime.nowMillis());
    }
  }

  private void cancelTimer() {
    if (timer != null) {
      timer.cancel(false);
    }
    timerMillis = SharePartitionCore.NEVER;
  }

  private void onTimer() {
    update(
        _ -> {
          long now = ShareRuntime.nowMillis();
          cancelTimer();
          problems.tick(now);
          if (core != null) {
            core.tick(now);
          }
        });
  }

  private void load(QueueConfig loadedWith) {
    var _ =
        runtime
            .store()
            .read(key, epoch)
            .thenCompose(stored -> withStart(stored, loadedWith))
            .whenComplete(
                (stored, failure) ->
                    update(
                        actions -> {
                          isLoading = false;
                          if (failure == null) {
                            onLoaded(stored);
                          } else {
                            onStoreFailure(failure, actions);
                          }
                        }));
  }

  /// The first session's write stores the start before a record is delivered.
  private CompletionStage<StateStore.Stored> withStart(
      StateStore.Stored stored, QueueConfig loadedWith) {
    return stored.state().startOffset() >= 0
        ? CompletableFuture.completedFuture(stored)
        : reader
            .startOffset(loadedWith.startAge())
            .thenApply(
                start ->
                    new StateStore.Stored(new ShareState(start, List.of()), stored.stateEpoch()));
  }

  private void onLoaded(StateStore.Stored stored) {
    problems.succeeded(Kind.STATE);
    stateEpoch = stored.stateEpoch();
    core =
        new SharePartitionCore(stored.state(), config.policyFor(topic), ShareRules.SAFE, counter);
    followFeatureLevel(core);
    members.forEach(core::join);
  }

  private void followFeatureLevel(SharePartitionCore loaded) {
    if (runtime.metadata().get().featureLevel().isAtLeast(FeatureLevel.RELEASE_0_4)) {
      loaded.liftSpanLimit();
    }
  }

  private OffsetGaps gaps() {
    return OffsetGaps.of(runtime.metadata().get().partition(key.partition()));
  }

  private void onStoreFailure(Throwable failure, List<Runnable> actions) {
    if (Problem.cause(failure) instanceof ShareException refusal) {
      close(refusal, actions);
    } else {
      problems.failed(
          Kind.STATE,
          "the group's state is unavailable: " + Problem.describe(failure),
          ShareRuntime.nowMillis());
    }
  }

  private void write(int writtenEpoch, ShareState state) {
    var _ =
        runtime
            .store()
            .write(key, epoch, writtenEpoch, state)
            .whenComplete(
                (_, failure) ->
                    update(
                        actions -> {
                          if (failure == null) {
                            onCommitted(state, actions);
                          } else {
                            loaded().writeFailed();
                            onStoreFailure(failure, actions);
                          }
                        }));
  }

  private void onCommitted(ShareState state, List<Runnable> actions) {
    loaded().writeCommitted();
    problems.succeeded(Kind.STATE);
    hasFailedDeliveries = false;
    for (ShareState.Range range : state.ranges()) {
      hasFailedDeliveries |= range.state() == RecordState.AVAILABLE;
      mayHaveDeadLetters |= range.state() == RecordState.ARCHIVING;
    }
    while (!unconfirmed.isEmpty() && loaded().isCommitted(unconfirmed.element().write())) {
      CompletableFuture<Void> result = unconfirmed.remove().result();
      actions.add(() -> result.complete(null));
    }
  }

  private void beginDeadLetters(SharePartitionCore loaded, List<Runnable> actions) {
    if (!mayHaveDeadLetters || isWritingDeadLetters || problems.isPaused(Kind.DEAD_LETTERS)) {
      return;
    }
    List<DeadLetter> letters = loaded.deadLetters(deadLettersFrom, DEAD_LETTERS_MAX);
    if (letters.isEmpty()) {
      mayHaveDeadLetters = deadLettersFrom > 0;
      endDeadLetterPass();
      return;
    }
    isWritingDeadLetters = true;
    QueueConfig current = config;
    actions.add(() -> writeDeadLetters(current, letters));
  }

  private void writeDeadLetters(QueueConfig current, List<DeadLetter> letters) {
    var _ =
        runtime
            .deadLetters()
            .write(key, topic, reader, current, letters)
            .whenComplete(
                (written, failure) ->
                    update(
                        _ -> {
                          isWritingDeadLetters = false;
                          if (failure == null) {
                            onDeadLettersWritten(written);
                          } else {
                            problems.failed(
                                Kind.DEAD_LETTERS,
                                Problem.describe(failure),
                                ShareRuntime.nowMillis());
                          }
                        }));
  }

  private void onDeadLettersWritten(DeadLetters.Written written) {
    loaded().deadLettered(written.letters());
    ShareReader.Unreadable unreadable = written.unreadable();
    if (unreadable == null) {
      endDeadLetterPass();
    } else {
      deadLettersFrom = unreadable.nextOffset();
      problems.report(Kind.DEAD_LETTERS, Problem.describe(unreadable), ShareRuntime.nowMillis());
    }
  }

  /// The problem lasts while records were passed over, and those are tried again after a pause.
  private void endDeadLetterPass() {
    if (deadLettersFrom == 0) {
      problems.succeeded(Kind.DEAD_LETTERS);
    } else {
      deadLettersFrom = 0;
      problems.pause(Kind.DEAD_LETTERS, ShareRuntime.nowMillis() + Kind.DEAD_LETTERS.pauseMillis);
    }
  }

  // ---- housekeeping

  /// Follows the group's configs and the log start, and closes the instance if it is not used.
  void maintain() {
    QueueConfig current = runtime.configs().apply(key.groupId());
    long logStart = log.logStartOffset();
    update(
        actions -> {
          long now = ShareRuntime.nowMillis();
          while (!unconfirmed.isEmpty()
              && now - unconfirmed.element().sinceMillis() > ACKNOWLEDGE_TIMEOUT_MILLIS) {
            actions.add(unknown(unconfirmed.remove(), "the group's coordinator did not answer"));
          }
          if (!configure(current)) {
            close(reloaded("the group's order or isolation level has changed"), actions);
          } else if (isUnused(now)) {
            close(reloaded("the share partition was not in use"), actions);
          } else if (core != null) {
            followFeatureLevel(core);
            core.logStartsAt(logStart, gaps());
          }
        });
  }

  private boolean configure(QueueConfig current) {
    QueueConfig before = config;
    config = current;
    return core == null
        || current.equals(before)
        || (current.isolation() == before.isolation() && core.configure(current.policyFor(topic)));
  }

  /// A load restarts the delays, so a worker that comes back for less than a delay would never get
  /// those records. A partition with failed deliveries therefore stays until a write shows that its
  /// group was reset or deleted.
  private boolean isUnused(long nowMillis) {
    if (!members.isEmpty() || nowMillis - usedMillis < UNLOAD_IDLE_MILLIS) {
      return false;
    }
    if (core == null || (core.isIdle() && !hasFailedDeliveries)) {
      return true;
    }
    if (nowMillis - usedMillis >= PROBE_IDLE_MILLIS) {
      usedMillis = nowMillis;
      core.join(PROBE);
      core.leave(PROBE, nowMillis);
    }
    return false;
  }

  private static ShareException reloaded(String reason) {
    return new ShareException(ShareError.NOT_LEADER, reason);
  }

  void close(ShareException cause) {
    update(actions -> close(cause, actions));
  }

  private void close(ShareException cause, List<Runnable> actions) {
    closed = cause;
    cancelTimer();
    if (logWait != null) {
      actions.add(logWait::close);
    }
    unconfirmed.forEach(each -> actions.add(unknown(each, String.valueOf(cause.getMessage()))));
    unconfirmed.clear();
  }

  private static Runnable unknown(Unconfirmed acknowledgement, String reason) {
    return fail(
        acknowledgement.result(),
        ShareError.OUTCOME_UNKNOWN,
        "the acknowledgement may or may not take effect: " + reason);
  }

  synchronized List<Problem> problems() {
    return problems.all();
  }

  /// Null until the state is loaded.
  synchronized @Nullable ShareStatus status() {
    return core == null ? null : core.status(ShareRuntime.nowMillis());
  }

  /// The keys of records, cut short. Blocks. Keys that cannot be read are missing.
  Map<Long, byte[]> keys(List<Long> offsets) {
    Map<Long, byte[]> keys = new ConcurrentHashMap<>();
    try {
      var _ =
          reader.forEach(
              offsets,
              (record, _) -> {
                byte[] bytes = new byte[Math.clamp(record.keySize(), 0, QueueStatus.KEY_BYTES_MAX)];
                record.buffer().get(record.contentPosition(), bytes);
                keys.put(record.offset(), bytes);
                return true;
              });
    } catch (ShareReader.Unreadable _) {
      // The offsets alone still tell which records block.
    }
    return keys;
  }
}
