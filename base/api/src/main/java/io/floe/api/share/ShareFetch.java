package io.floe.api.share;

import io.floe.api.log.PartitionLog;
import io.floe.model.PartitionId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// One request for records from a session's partitions. It waits, without a thread, until it has
/// acquired some or its time is up. Every attempt goes through the session, so a right that is
/// revoked during the wait takes effect.
///
/// As in Kafka, each partition in turn gets as much of the limit of records as it can fill, those
/// partitions share the bytes evenly, and nothing is locked while too few bytes are waiting.
///
/// Thread-safety: any thread.
public final class ShareFetch {
  /// The partitions that are read at once. Each may exceed its part of the bytes by one batch.
  private static final int PARTITIONS_MAX = 16;

  /// The wait while the member's own locks hold up records, if it cannot acknowledge meanwhile.
  private static final long HELD_UP_WAIT_MILLIS = 10;

  /// The wait for other partitions after an error, which also keeps a client from spinning.
  private static final long FAILED_WAIT_MILLIS = 50;

  /// Between two looks at records that have fewer bytes than the request waits for. A partition
  /// that has records wakes a fetch at once, so it cannot signal that it has more.
  private static final long TOO_FEW_BYTES_PAUSE_MILLIS = 20;

  /// What a member asks for.
  ///
  /// @param partitions the first ones that have records are served, so the caller rotates them
  /// @param recordsMax of all partitions together; with 0 nothing is acquired
  /// @param completesBatch whether `recordsMax` may be exceeded up to the end of a stored batch
  /// @param bytesMin fewer are acquired only when the wait ends
  /// @param delaysAcknowledgements whether the client sends none while this request waits
  public record Request(
      List<PartitionId> partitions,
      int recordsMax,
      boolean completesBatch,
      int bytesMin,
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

  private boolean isHeldUp() {
    return request.delaysAcknowledgements()
        && request.partitions().stream().anyMatch(session::holdsUp);
  }

  private void serve(List<PartitionId> ready) {
    if (ready.size() == 1 && request.bytesMin() <= 1) {
      acquire(Map.of(ready.get(0), request.recordsMax()));
      return;
    }
    Map<PartitionId, Backlog> backlogs = new ConcurrentHashMap<>();
    forEach(
        ready,
        partition -> session.backlog(partition, request.recordsMax(), request.bytesMax()),
        backlogs::put,
        () -> divide(ready, backlogs));
  }

  private void divide(List<PartitionId> ready, Map<PartitionId, Backlog> backlogs) {
    Map<PartitionId, Integer> shares = new LinkedHashMap<>();
    int recordsLeft = request.recordsMax();
    long bytes = 0;
    for (PartitionId partition : ready) {
      Backlog backlog = backlogs.getOrDefault(partition, Backlog.NONE);
      int share = Math.min(recordsLeft, backlog.records());
      if (share > 0) {
        shares.put(partition, share);
      }
      recordsLeft -= share;
      bytes += backlog.bytes();
    }
    long waitMillis = remainingMillis();
    if (shares.isEmpty() || isExpired) {
      afterAcquiring();
    } else if (request.bytesMin() > 1
        && bytes < Math.min(request.bytesMin(), request.bytesMax())
        && waitMillis > 0
        && !isHeldUp()) {
      var unused =
          timer.schedule(
              () -> guarded(this::beginRound),
              Math.min(waitMillis, TOO_FEW_BYTES_PAUSE_MILLIS),
              TimeUnit.MILLISECONDS);
    } else {
      acquire(shares);
    }
  }

  /// @param shares the most records of each partition
  private void acquire(Map<PartitionId, Integer> shares) {
    int bytesMax = Math.max(1, request.bytesMax() / shares.size());
    forEach(
        shares.keySet(),
        partition ->
            session.acquire(
                partition, shares.getOrDefault(partition, 0), request.completesBatch(), bytesMax),
        (partition, acquired) -> {
          if (!acquired.isEmpty()) {
            records.put(partition, acquired);
          }
        },
        this::afterAcquiring);
  }

  /// Calls the session for all partitions at once. A call that throws fails only its partition,
  /// because others may have locked records.
  private <T> void forEach(
      Collection<PartitionId> partitions,
      Function<PartitionId, CompletionStage<T>> call,
      BiConsumer<PartitionId, T> onResult,
      Runnable then) {
    List<CompletableFuture<?>> calls = new ArrayList<>();
    for (PartitionId partition : partitions) {
      calls.add(
          CompletableFuture.completedFuture(partition)
              .thenCompose(call)
              .thenAccept(result -> onResult.accept(partition, result))
              .whenComplete((done, failure) -> note(partition, failure)));
    }
    var unused =
        CompletableFuture.allOf(calls.toArray(CompletableFuture<?>[]::new))
            .whenComplete((done, failure) -> guarded(then));
  }

  private void note(PartitionId partition, @Nullable Throwable failure) {
    if (failure != null) {
      Throwable cause = failure instanceof CompletionException ? failure.getCause() : null;
      failures.put(partition, cause == null ? failure : cause);
    }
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
      if (waitMillis > HELD_UP_WAIT_MILLIS && isHeldUp()) {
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
      guarded(ready.isEmpty() ? ShareFetch.this::complete : () -> serve(ready));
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
