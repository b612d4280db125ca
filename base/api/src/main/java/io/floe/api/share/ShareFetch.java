package io.floe.api.share;

import io.floe.api.log.PartitionLog;
import io.floe.model.PartitionId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// One request for records from a session's partitions. It waits, without a thread, until it has
/// acquired some or its time is up. Every attempt goes through the session, so a right that is
/// revoked during the wait takes effect.
///
/// Thread-safety: any thread.
public final class ShareFetch {
  /// The partitions that are read at once. Each may exceed its part of the bytes by one batch.
  private static final int PARTITIONS_MAX = 16;

  /// The wait while the member's own locks hold up records, if it cannot acknowledge meanwhile.
  private static final long HELD_UP_WAIT_MILLIS = 10;

  /// The wait for other partitions after an error, which also keeps a client from spinning.
  private static final long FAILED_WAIT_MILLIS = 50;

  /// What a member asks for.
  ///
  /// @param partitions the first ones that have records are served, so the caller rotates them
  /// @param recordsMax of all partitions together; with 0 nothing is acquired
  /// @param completesBatch whether `recordsMax` may be exceeded up to the end of a stored batch
  /// @param delaysAcknowledgements whether the client sends none while this request waits
  public record Request(
      List<PartitionId> partitions,
      int recordsMax,
      boolean completesBatch,
      int bytesMax,
      long waitMillis,
      boolean delaysAcknowledgements) {}

  /// The partitions that have records or have failed; others are left out.
  ///
  /// @param failures [ShareException] or `AccessDeniedException`, unless the node has a bug
  public record Result(
      Map<PartitionId, AcquiredRecords> records, Map<PartitionId, Throwable> failures) {
    public long sizeBytes() {
      return records.values().stream().mapToLong(each -> each.batches().remaining()).sum();
    }
  }

  private final ShareSession session;
  private final Request request;
  private final ScheduledExecutorService timer;
  private final long startNanos = System.nanoTime();
  private final CompletableFuture<Result> result = new CompletableFuture<>();
  private final Map<PartitionId, AcquiredRecords> records = new ConcurrentHashMap<>();
  private final Map<PartitionId, Throwable> failures = new ConcurrentHashMap<>();
  private volatile @Nullable Round round;
  private volatile boolean isExpired;

  private ShareFetch(ShareSession session, Request request, ScheduledExecutorService timer) {
    this.session = session;
    this.request = request;
    this.timer = timer;
  }

  /// Starts a fetch.
  ///
  /// @param timer ends waits and repeats attempts; it should remove cancelled tasks
  public static ShareFetch start(
      ShareSession session, Request request, ScheduledExecutorService timer) {
    ShareFetch fetch = new ShareFetch(session, request, timer);
    if (request.recordsMax() <= 0 || request.bytesMax() <= 0) {
      fetch.complete();
    } else {
      fetch.guarded(fetch::beginRound);
    }
    return fetch;
  }

  public CompletionStage<Result> result() {
    return result;
  }

  /// Ends the wait. The result may still hold records whose acquisition had begun.
  public void expire() {
    isExpired = true;
    Round current = round;
    if (current != null) {
      current.end();
    }
  }

  private void guarded(Runnable step) {
    try {
      step.run();
    } catch (RuntimeException e) {
      // A wait that stayed registered would lock records that no response carries.
      Round current = round;
      if (current != null) {
        current.close();
      }
      result.completeExceptionally(e);
    }
  }

  private void beginRound() {
    if (isExpired) {
      complete();
      return;
    }
    Round next = new Round();
    round = next;
    next.begin();
  }

  private long remainingMillis() {
    long waitMillis = request.waitMillis();
    if (!failures.isEmpty()) {
      waitMillis = Math.min(waitMillis, FAILED_WAIT_MILLIS);
    }
    return isExpired ? 0 : waitMillis - (System.nanoTime() - startNanos) / 1_000_000;
  }

  private void acquire(List<PartitionId> ready) {
    int count = ready.size();
    CompletableFuture<?>[] reads = new CompletableFuture<?>[count];
    for (int i = 0; i < count; i++) {
      PartitionId partition = ready.get(i);
      int recordsMax = request.recordsMax() / count + (i < request.recordsMax() % count ? 1 : 0);
      int bytesMax = Math.max(1, request.bytesMax() / count);
      reads[i] =
          acquire(partition, recordsMax, bytesMax)
              .handle((acquired, failure) -> note(partition, acquired, failure))
              .toCompletableFuture();
    }
    var unused = CompletableFuture.allOf(reads).thenRun(() -> guarded(this::afterAcquiring));
  }

  /// Fails only this partition if the session throws, because others may have locked records.
  private CompletionStage<AcquiredRecords> acquire(
      PartitionId partition, int recordsMax, int bytesMax) {
    try {
      return session.acquire(partition, recordsMax, request.completesBatch(), bytesMax);
    } catch (RuntimeException e) {
      return CompletableFuture.failedStage(e);
    }
  }

  private boolean note(
      PartitionId partition, @Nullable AcquiredRecords acquired, @Nullable Throwable failure) {
    if (failure != null) {
      Throwable cause = failure instanceof CompletionException ? failure.getCause() : null;
      failures.put(partition, cause == null ? failure : cause);
    } else if (acquired != null && !acquired.isEmpty()) {
      records.put(partition, acquired);
    }
    return true;
  }

  private void afterAcquiring() {
    if (!records.isEmpty() || remainingMillis() <= 0) {
      complete();
    } else {
      // On another thread, so that attempts that end at once do not nest.
      timer.execute(() -> guarded(this::beginRound));
    }
  }

  private void complete() {
    result.complete(new Result(records, failures));
  }

  /// One wait for any of the partitions.
  private final class Round {
    private final List<PartitionId> ready = new ArrayList<>();
    private final List<PartitionLog.Wait> waits = new ArrayList<>();
    private @Nullable Future<?> timeout;
    private boolean isWaiting;
    private boolean isOver;

    void begin() {
      int readyMax = Math.min(PARTITIONS_MAX, request.recordsMax());
      for (PartitionId partition : request.partitions()) {
        if (!failures.containsKey(partition) && readyCount() < readyMax) {
          waits.add(session.await(partition, () -> onReady(partition, readyMax)));
        }
      }
      long waitMillis = readyCount() > 0 ? 0 : remainingMillis();
      if (waitMillis > HELD_UP_WAIT_MILLIS
          && request.delaysAcknowledgements()
          && request.partitions().stream().anyMatch(session::holdsUp)) {
        waitMillis = HELD_UP_WAIT_MILLIS;
      }
      synchronized (this) {
        isWaiting = true;
        if (ready.isEmpty() && waitMillis > 0 && !isExpired) {
          timeout = timer.schedule(this::end, waitMillis, TimeUnit.MILLISECONDS);
          return;
        }
      }
      end();
    }

    private synchronized int readyCount() {
      return ready.size();
    }

    private void onReady(PartitionId partition, int readyMax) {
      synchronized (this) {
        if (isOver || ready.size() >= readyMax) {
          return;
        }
        ready.add(partition);
      }
      end();
    }

    /// Does nothing while [#begin] still registers the waits.
    void end() {
      synchronized (this) {
        if (isOver || !isWaiting) {
          return;
        }
        isOver = true;
      }
      close();
      guarded(ready.isEmpty() ? ShareFetch.this::complete : () -> acquire(ready));
    }

    void close() {
      synchronized (this) {
        isOver = true;
        if (timeout != null) {
          timeout.cancel(false);
        }
      }
      waits.forEach(PartitionLog.Wait::close);
      waits.clear();
    }
  }
}
