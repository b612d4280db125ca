package io.floe.gateway.group;

import io.floe.api.jobs.Jobs;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/// The thread on which a node's coordinators follow the metadata, one task at a time.
///
/// Thread-safety: any thread.
final class CoordinatorThread {
  private static final Logger LOG = LoggerFactory.getLogger(CoordinatorThread.class);
  private static final int QUEUE_MAX = 10_000;
  private static final long QUEUE_FULL_PAUSE_MILLIS = 100;

  private final Jobs jobs;
  private final Executor thread;
  private volatile boolean isClosed;

  CoordinatorThread(Jobs jobs) {
    this.jobs = jobs;
    thread = jobs.pool("groups", 1, QUEUE_MAX);
  }

  void run(Runnable task, long delayMillis) {
    if (delayMillis > 0) {
      var _ = jobs.after("groups", Duration.ofMillis(delayMillis), () -> run(task, 0));
      return;
    }
    try {
      thread.execute(() -> runUnlessClosed(task));
    } catch (RejectedExecutionException _) {
      run(task, QUEUE_FULL_PAUSE_MILLIS); // A closed node drops it.
    }
  }

  private void runUnlessClosed(Runnable task) {
    try {
      if (!isClosed) {
        task.run();
      }
    } catch (RuntimeException e) {
      // Kafka's coordinators refuse a task that is still running when they shut down.
      LOG.atLevel(isClosed ? Level.DEBUG : Level.ERROR)
          .setCause(e)
          .log("the group coordinator could not apply a metadata change");
    }
  }

  /// Starts no further task.
  void close() {
    isClosed = true;
  }
}
