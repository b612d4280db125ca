package io.floe.actors.compaction;

import io.floe.consensus.replication.core.repair.RateMeter;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;

/// Throttles the thread of a pass, and stops it when the pass is cancelled or the disk runs short.
/// The thread is never interrupted, because that would close the store's file channels.
///
/// Thread-safety: [#cancel] and [#activity] from any thread, the others from that of the pass.
final class WorkPace {
  private static final long POLL_MILLIS = 20;
  private static final long SPACE_CHECK_BYTES = 8L << 20;

  /// Unwinds the work. The message is the problem to report.
  static final class Stopped extends RuntimeException {
    private static final long serialVersionUID = 1;

    Stopped(String problem) {
      super(problem, null, false, false);
    }
  }

  private final RateMeter rate;
  private final LongSupplier spareBytes;
  private final AtomicLong activity = new AtomicLong();
  private volatile boolean isCancelled;
  private long uncheckedBytes;

  WorkPace(RateMeter rate, LongSupplier spareBytes) {
    this.rate = rate;
    this.spareBytes = spareBytes;
  }

  void cancel() {
    isCancelled = true;
  }

  /// Grows while the work makes progress.
  long activity() {
    return activity.get();
  }

  /// Notes progress without I/O.
  void worked() {
    activity.incrementAndGet();
    stopIfCancelled();
  }

  /// Notes bytes that were read or written, and waits until earlier ones are paid for.
  void transferred(int sizeBytes) {
    worked();
    long now = System.nanoTime();
    long until = now + rate.pauseNanos(rate.ticket(), now);
    rate.charge(sizeBytes, now);
    for (long left = until - now; left > 0; left = until - System.nanoTime()) {
      LockSupport.parkNanos(Math.min(left, POLL_MILLIS * 1_000_000));
      worked();
    }
  }

  /// As [#transferred], for bytes that may take disk space. Producers and other nodes' passes use
  /// the disk too, so what was free at the start proves nothing.
  void stored(int sizeBytes) {
    uncheckedBytes += sizeBytes;
    if (uncheckedBytes >= SPACE_CHECK_BYTES) {
      uncheckedBytes = 0;
      if (spareBytes.getAsLong() < 0) {
        throw new Stopped("the leader's free disk space fell below floe.compaction.disk-reserve");
      }
    }
    transferred(sizeBytes);
  }

  <T> T await(CompletionStage<T> stage) {
    CompletableFuture<T> future = stage.toCompletableFuture();
    while (true) {
      try {
        return future.get(POLL_MILLIS, TimeUnit.MILLISECONDS);
      } catch (TimeoutException e) {
        stopIfCancelled();
      } catch (ExecutionException e) {
        Throwable cause = Objects.requireNonNullElse(e.getCause(), e);
        throw new Stopped(Objects.requireNonNullElse(cause.getMessage(), cause.toString()));
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new Stopped("interrupted");
      }
    }
  }

  private void stopIfCancelled() {
    if (isCancelled) {
      throw new Stopped("cancelled");
    }
  }
}
