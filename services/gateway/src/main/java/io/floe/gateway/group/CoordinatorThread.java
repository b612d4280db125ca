package io.floe.gateway.group;

import io.floe.model.ScheduledTasks;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The thread on which a node's coordinators follow the metadata.
///
/// Thread-safety: any thread.
final class CoordinatorThread {
  private static final Logger LOG = LoggerFactory.getLogger(CoordinatorThread.class);

  private final ScheduledThreadPoolExecutor thread =
      new ScheduledThreadPoolExecutor(1, daemons("floe-groups-"));

  static ThreadFactory daemons(String prefix) {
    return Thread.ofPlatform().daemon().name(prefix, 0).factory();
  }

  void run(Runnable task, long delayMillis) {
    try {
      var _ =
          thread.schedule(
              ScheduledTasks.reportingFailures(
                  () -> {
                    try {
                      task.run();
                    } catch (RuntimeException e) {
                      LOG.atError()
                          .setCause(e)
                          .log("the group coordinator could not apply a metadata change");
                    }
                  }),
              delayMillis,
              TimeUnit.MILLISECONDS);
    } catch (RejectedExecutionException e) {
      // Closed.
    }
  }

  void close() {
    thread.shutdownNow();
  }
}
