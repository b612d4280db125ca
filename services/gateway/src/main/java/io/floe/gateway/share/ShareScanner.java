package io.floe.gateway.share;

import io.floe.api.log.PartitionLog;
import io.floe.gateway.share.Problem.Kind;
import io.floe.model.share.LockOwner;
import io.floe.model.share.ScannedRecords;
import io.floe.model.share.SharePartitionCore;
import io.floe.model.transaction.Isolation;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// Fills the window of a [SharePartition] from the log, one scan at a time, and waits for the log
/// to grow once it has reached the end.
///
/// Thread-safety: the partition's monitor guards the state. Call only [#fillWindow] without it.
final class ShareScanner {
  /// A log may announce records that it cannot return yet. After so many such scans, the next
  /// waits.
  private static final int EMPTY_SCANS_MAX = 8;

  private static final long EMPTY_SCAN_PAUSE_MILLIS = 10;

  private final SharePartition partition;
  private final PartitionLog log;
  private final ShareReader reader;
  private final Problems problems;
  private final ShareRuntime runtime;
  private @Nullable CompletableFuture<Integer> scan;
  private int emptyScans;

  /// False while the log is known to have nothing at the scan offset.
  private boolean isLogAhead = true;

  private PartitionLog.@Nullable Wait logWait;

  ShareScanner(
      SharePartition partition,
      PartitionLog log,
      ShareReader reader,
      Problems problems,
      ShareRuntime runtime) {
    this.partition = partition;
    this.log = log;
    this.reader = reader;
    this.problems = problems;
    this.runtime = runtime;
  }

  /// Whether the log may have more records, and no scan is running.
  boolean isDue() {
    return isLogAhead && scan == null;
  }

  /// Scans until the window has enough records or can get no more, or so many bytes are scanned. A
  /// single read ends at a segment's end, and its size is only an estimate.
  CompletableFuture<Void> fillWindow(LockOwner member, int recordsMax, long bytesMax) {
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
    synchronized (partition) {
      if (!partition.mayAcquire(member)) {
        return null;
      }
      SharePartitionCore core = partition.loaded();
      if (!isLogAhead || !core.hasRoom() || core.eligibleCount(recordsMax) >= recordsMax) {
        return null;
      }
      if (scan != null) {
        return scan;
      }
      done = new CompletableFuture<>();
      scan = done;
      records = core.beginScan(endOffset);
      isolation = partition.config().isolation();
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

  private void onScanned(
      ScannedRecords records, Isolation isolation, @Nullable Throwable failure, Runnable done) {
    long logStart = log.logStartOffset();
    long logEnd =
        isolation == Isolation.READ_COMMITTED ? log.lastStableOffset() : log.highWatermark();
    partition.update(
        actions -> {
          long now = ShareRuntime.nowMillis();
          SharePartitionCore loaded = partition.loaded();
          scan = null;
          loaded.admit(records, now);
          loaded.logStartsAt(logStart, partition.gaps());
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
    Runnable wake = () -> runtime.runSoon(() -> partition.update(_ -> isLogAhead = true));
    PartitionLog.Wait wait =
        isolation == Isolation.READ_COMMITTED
            ? log.awaitStableBeyond(offset, wake)
            : log.awaitBeyond(offset, wake);
    synchronized (partition) {
      if (partition.closed() == null) {
        // Two registrations can only race if the first has fired, and then the log is ahead.
        logWait = wait;
        return;
      }
    }
    wait.close();
  }

  void close(List<Runnable> actions) {
    if (logWait != null) {
      actions.add(logWait::close);
    }
  }
}
