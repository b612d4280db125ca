package io.floe.gateway.kafka.fetch;

import io.floe.api.log.LogRead;
import io.floe.api.log.PartitionLog;
import io.floe.gateway.kafka.fetch.FetchTargets.Target;
import io.floe.gateway.kafka.protocol.Call;
import io.floe.gateway.kafka.protocol.LeaderWaits;
import io.floe.gateway.kafka.protocol.Vacancy;
import io.floe.gateway.kafka.session.FetchPart;
import io.floe.model.transaction.Isolation;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.kafka.common.requests.FetchRequest;
import org.jspecify.annotations.Nullable;

/// A fetch that waits, without a thread, until `min_bytes` are readable, a partition has an error,
/// or `max_wait_ms` has passed. With `read_committed`, only bytes below the last stable offset
/// count. A partition that is between leaders is no error for as long as [LeaderWaits] waits for
/// it.
///
/// Thread-safety: any thread.
final class DelayedFetch {
  /// After this many consecutive wakes without new bytes, only the timer completes the fetch. The
  /// partition is waking it for a reason that does not concern a fetch.
  private static final int IDLE_WAKES_MAX = 8;

  private final Call<FetchRequest> call;
  private final List<FetchPart> parts;
  private final Isolation isolation;
  private final int bytesMax;
  private final int bytesMin;
  private final FetchTargets targets;
  private final LeaderWaits leaderWaits;
  private final Executor executor;
  private final Set<DelayedFetch> registry;
  private final Runnable onReady;
  private final AtomicBoolean isWoken = new AtomicBoolean();

  private final List<PartitionLog.Wait> waits = new ArrayList<>();
  private @Nullable Future<?> timeout;
  private @Nullable CompletableFuture<Void> leaderWait;
  private long lastReadable = -1;
  private int idleWakes;
  private volatile boolean isExpired;
  private volatile boolean isAclChanged;
  private boolean isOver;

  /// @param executor runs the checks after a wake
  /// @param registry contains this fetch while it waits
  /// @param onReady runs once, in the request's turn, unless the connection closes first
  DelayedFetch(
      Call<FetchRequest> call,
      List<FetchPart> parts,
      int bytesMax,
      FetchTargets targets,
      LeaderWaits leaderWaits,
      Executor executor,
      Set<DelayedFetch> registry,
      Runnable onReady) {
    this.call = call;
    this.parts = parts;
    this.isolation = ReadLimits.isolation(call.request().data().isolationLevel());
    this.bytesMax = bytesMax;
    this.bytesMin = Math.min(call.request().data().minBytes(), bytesMax);
    this.targets = targets;
    this.leaderWaits = leaderWaits;
    this.executor = executor;
    this.registry = registry;
    this.onReady = onReady;
  }

  void start(ScheduledExecutorService timer, long waitMillis) {
    isExpired = waitMillis <= 0;
    if (tryFinish()) {
      return;
    }
    call.exchange().onAbandoned(this::cancel);
    synchronized (this) {
      // A wake may already have finished the fetch, and nothing would unregister it again.
      if (!isOver) {
        registry.add(this);
        timeout = timer.schedule(this::expire, waitMillis, TimeUnit.MILLISECONDS);
      }
    }
  }

  /// Finishes the fetch with whatever is readable.
  void expire() {
    isExpired = true;
    wake();
  }

  /// Checks the parts again after a change of the ACLs. A denied part finishes the fetch.
  void reauthorize() {
    isAclChanged = true;
    wake();
  }

  private void wake() {
    if (isWoken.compareAndSet(false, true)) {
      call.runOn(
          executor,
          () -> {
            isWoken.set(false);
            var _ = tryFinish();
          });
    }
  }

  private synchronized void cancel() {
    isOver = true;
    cleanUp();
  }

  private void cleanUp() {
    waits.forEach(PartitionLog.Wait::close);
    waits.clear();
    if (timeout != null) {
      timeout.cancel(false);
    }
    if (leaderWait != null) {
      leaderWait.cancel(false);
    }
    registry.remove(this);
  }

  /// Finishes if there is enough to read or no reason to wait; otherwise registers new waits.
  private boolean tryFinish() {
    try {
      return finishOrWait();
    } catch (RuntimeException | Error e) {
      // The request fails: its waits and its timer must not outlive it.
      cancel();
      throw e;
    }
  }

  private boolean finishOrWait() {
    long readable;
    synchronized (this) {
      if (isOver) {
        return true;
      }
      waits.forEach(PartitionLog.Wait::close);
      waits.clear();
      readable = isExpired ? bytesMax : readableOrWait();
      if (readable < bytesMin) {
        return false;
      }
      isOver = true;
      cleanUp();
    }
    call.inTurn(onReady);
    return true;
  }

  /// The readable bytes, or `Long.MAX_VALUE` if the response must not be delayed.
  private long readableOrWait() {
    long readable = 0;
    List<Runnable> waitFors = new ArrayList<>(parts.size());
    List<Vacancy> vacancies = new ArrayList<>();
    for (FetchPart part : parts) {
      long offset = part.offset();
      PartitionLog log;
      switch (targets.of(call, part)) {
        case Target.Writer writer -> {
          log = writer.log();
          // After a forced seal, the log end offset can be far below the high watermark.
          if (offset > Math.max(log.highWatermark(), log.logEndOffset())) {
            return Long.MAX_VALUE;
          }
        }
        // A follower may be about to catch up with the offset that the client saw elsewhere.
        case Target.Follower follower -> {
          log = follower.log();
          if (follower.isStuck() && offset >= ReadLimits.end(log, isolation)) {
            return Long.MAX_VALUE;
          }
        }
        case Target.Refused refused -> {
          Vacancy vacancy = refused.hint() == null ? null : refused.hint().vacancy();
          if (vacancy == null || !leaderWaits.isWorthWaiting(vacancy)) {
            return Long.MAX_VALUE;
          }
          vacancies.add(vacancy);
          continue;
        }
        case Target.Redirect _ -> {
          return Long.MAX_VALUE;
        }
      }
      long end = ReadLimits.end(log, isolation);
      if (offset < log.logStartOffset()) {
        return Long.MAX_VALUE;
      }
      long seen = offset;
      if (offset < end) {
        long bytes =
            ReadLimits.readableBytes(log, isolation, offset, Math.min(part.bytesMax(), bytesMax));
        if (bytes > 0 || isWorthReading(log, offset)) {
          // The first batch is always sent, so there is at least one byte, whatever the limits.
          readable += Math.max(1, bytes);
          seen = end;
        }
      }
      if (readable >= bytesMin) {
        return readable;
      }
      long beyond = seen;
      waitFors.add(() -> waits.add(ReadLimits.awaitBeyond(log, isolation, beyond, this::wake)));
    }
    if (parts.isEmpty() || (!vacancies.isEmpty() && !isAwaitingLeaders(vacancies))) {
      return Long.MAX_VALUE;
    }
    idleWakes = readable == lastReadable && !isAclChanged ? idleWakes + 1 : 0;
    isAclChanged = false;
    lastReadable = readable;
    if (idleWakes <= IDLE_WAKES_MAX) {
      waitFors.forEach(Runnable::run);
    }
    return readable;
  }

  /// A fetch waits for leaders only once.
  private boolean isAwaitingLeaders(List<Vacancy> vacancies) {
    if (leaderWait == null) {
      leaderWait = leaderWaits.await(vacancies);
      var _ = leaderWait.thenRun(this::wake);
    }
    return !leaderWait.isDone();
  }

  /// Whether a read below the end returns something although the index shows no bytes, as within
  /// one index interval or in the gap of a forced seal. Records that are durable only on other
  /// nodes do not count: the client would spin on empty responses.
  private boolean isWorthReading(PartitionLog log, long offset) {
    AtomicBoolean isReadable = new AtomicBoolean();
    ReadLimits.awaitBeyond(log, isolation, offset, () -> isReadable.set(true)).close();
    if (isReadable.get()) {
      return true;
    }
    // Nothing is readable, so this does not touch the disk.
    CompletableFuture<LogRead> read = log.read(offset, 0, isolation);
    var _ = read.thenAccept(LogRead::discard);
    return !read.isDone() || !(read.join() instanceof LogRead.AtEnd(long end)) || end > offset;
  }
}
