package io.floe.gateway.share;

import io.floe.model.ScheduledTasks;
import io.floe.model.metadata.MetadataState;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// What the share partitions of a node have in common.
///
/// @param configs the present configs of a group
/// @param readers threads that may wait for the disk
record ShareRuntime(
    Supplier<MetadataState> metadata,
    StateStore store,
    DeadLetters deadLetters,
    Function<String, QueueConfig> configs,
    Executor readers,
    ScheduledExecutorService timer) {
  private static final long ORIGIN_NANOS = System.nanoTime();

  /// The monotonic clock of locks and delays.
  static long nowMillis() {
    return (System.nanoTime() - ORIGIN_NANOS) / 1_000_000;
  }

  /// As [#schedule], for a task that is never cancelled.
  void run(Runnable task, long delayMillis) {
    var _ = schedule(task, delayMillis);
  }

  /// Null if the node is stopping, and the task never runs.
  @Nullable Future<?> schedule(Runnable task, long delayMillis) {
    try {
      return timer.schedule(
          ScheduledTasks.reportingFailures(task), delayMillis, TimeUnit.MILLISECONDS);
    } catch (RejectedExecutionException _) {
      return null;
    }
  }
}
