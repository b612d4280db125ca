package io.floe.actors.keys;

import io.floe.api.log.KeyIndexStatus;
import io.floe.api.log.PartitionLog;
import io.floe.model.NodeId;
import io.floe.model.metadata.PartitionRecord;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The background work of one partition's key index: following the log, merging, copying, and
/// deleting what a former replica no longer needs to keep.
///
/// Thread-safety: one thread calls [#tick]; any thread may read the status.
final class IndexUpkeep {
  private static final Logger LOG = LoggerFactory.getLogger(IndexUpkeep.class);
  private static final long SECOND_NANOS = TimeUnit.SECONDS.toNanos(1);

  /// What the indexes of a node share. Two threads merge, so that small merges pass a large one.
  /// One thread copies, so that the rate is the node's.
  record Shared(
      NodeId self,
      IndexPeers peers,
      Executor indexing,
      Executor merging,
      Executor copying,
      long copyBytesPerSecond) {}

  @FunctionalInterface
  private interface Work {
    void run() throws IOException;
  }

  /// Work that runs at most once at a time, and pauses after a failure.
  private final class Task {
    private final Executor threads;
    private final long retryNanos;
    private volatile boolean isRunning;
    private volatile long dueNanos = System.nanoTime();
    private volatile @Nullable String problem;
    private int failures;

    Task(Executor threads, long retryNanos) {
      this.threads = threads;
      this.retryNanos = retryNanos;
    }

    boolean start(Work work) {
      if (isRunning || System.nanoTime() - dueNanos < 0) {
        return false;
      }
      isRunning = true;
      threads.execute(() -> run(work));
      return true;
    }

    private void run(Work work) {
      try {
        work.run();
        problem = null;
        failures = 0;
      } catch (IOException | RuntimeException e) {
        dueNanos = System.nanoTime() + retryNanos;
        String cause = e instanceof IOException ? String.valueOf(e.getMessage()) : e.toString();
        // Failovers cause single failures, which are nobody's problem.
        problem = ++failures > 1 ? cause : null;
        if (problem != null && System.nanoTime() - warnedNanos > 600 * SECOND_NANOS) {
          warnedNanos = System.nanoTime();
          LOG.atWarn()
              .addKeyValue("partition", index.id())
              .addKeyValue("cause", cause)
              .setCause(e instanceof IOException ? null : e)
              .log("work on a key index fails; retrying");
        }
      } finally {
        isRunning = false;
      }
    }
  }

  final PartitionIndex index;

  private final Shared shared;
  private final Task following;
  private final Task copying;
  private final List<Task> merges;
  private volatile long caughtUpNanos = System.nanoTime();
  private volatile long warnedNanos = caughtUpNanos - 600 * SECOND_NANOS;
  private volatile boolean isObsolete;
  private long askedNanos = caughtUpNanos;

  /// The end of the log when the index last reached the one before.
  private long goal;

  IndexUpkeep(Shared shared, PartitionIndex index) {
    this.shared = shared;
    this.index = index;
    following = new Task(shared.indexing, SECOND_NANOS);
    copying = new Task(shared.copying, SECOND_NANOS);
    merges =
        List.of(
            new Task(shared.merging, 10 * SECOND_NANOS),
            new Task(shared.merging, 10 * SECOND_NANOS));
  }

  static boolean isReplica(NodeId node, PartitionRecord record) {
    return record.last().replicas().stream().anyMatch(replica -> replica.node().equals(node));
  }

  /// Starts the work that is due. Returns false once the index is to be deleted.
  boolean tick() {
    PartitionRecord record = index.record();
    if (record == null) {
      return false;
    }
    IndexView open = index.current();
    if (open == null) {
      following.start(this::follow);
      return true;
    }
    if (!isReplica(shared.self, record)) {
      return tickFormerReplica(open, record);
    }
    isObsolete = false;
    PartitionLog log = index.log();
    // An open transaction is not the index's lag.
    long end = log == null ? open.position() : log.lastStableOffset();
    if (open.position() >= Math.min(goal, end)) {
      caughtUpNanos = System.nanoTime();
      goal = end;
    }
    RemoteIndex older = open.older();
    if (older != null && older.hasFailed()) {
      following.start(
          () -> {
            index.replacePeer();
            follow();
          });
    } else if (open.position() < end || index.isFlushWanted()) {
      following.start(this::follow);
    } else {
      following.problem = null;
    }
    if (older != null && !older.hasFailed()) {
      copying.start(() -> index.copy(shared.copyBytesPerSecond));
    }
    tickMerges(open, record.logStartOffset());
    return true;
  }

  /// A borrowed index keeps its base, at which the copy must end.
  private void tickMerges(IndexView open, long logStart) {
    long keptFrom = open.older() == null ? logStart : 0;
    if (open.older() == null) {
      copying.problem = null;
    }
    if (open.local().needsMerge(keptFrom)) {
      var _ = merges.stream().anyMatch(task -> task.start(() -> open.local().merge(keptFrom)));
    } else {
      merges.forEach(task -> task.problem = null);
    }
  }

  private void follow() throws IOException {
    index.advance(Long.MAX_VALUE);
  }

  private boolean tickFormerReplica(IndexView open, PartitionRecord record) {
    caughtUpNanos = System.nanoTime();
    if (open.older() != null) {
      return false;
    }
    if (open.local().flushedEnd() < open.position()) {
      following.start(index::flush);
    } else if (caughtUpNanos - askedNanos > 5 * SECOND_NANOS
        && following.start(
            () -> isObsolete = shared.peers.areReplicasComplete(open.local(), record))) {
      askedNanos = caughtUpNanos;
    }
    return !isObsolete;
  }

  /// What the table takes, unless it is about to be written.
  long memoryBytes() {
    IndexView open = index.current();
    return open == null || index.isFlushWanted() ? 0 : open.local().memoryBytes();
  }

  KeyIndexStatus status() {
    IndexView open = index.current();
    PartitionLog log = index.log();
    return new KeyIndexStatus(
        log == null
            ? 0
            : Math.max(
                0, log.highWatermark() - (open == null ? log.logStartOffset() : open.position())),
        TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - caughtUpNanos),
        open == null ? 0 : open.local().runCount(),
        open == null ? 0 : open.local().diskBytes(),
        open != null && open.older() != null,
        index.conflicts.sum(),
        Stream.concat(Stream.of(following, copying), merges.stream())
            .map(task -> task.problem)
            .filter(Objects::nonNull)
            .findFirst()
            .orElse(null));
  }
}
