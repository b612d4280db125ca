package io.floe.model;

/// Tasks for a `ScheduledExecutorService`, which would keep a failure in a future that nothing
/// reads, and never run a periodic task again.
///
/// Source: ADR 45.
public final class ScheduledTasks {
  private ScheduledTasks() {}

  /// Gives the task's failures to its thread's uncaught exception handler, so that an `Error` ends
  /// the process of `floe start`. A periodic task stays scheduled.
  public static Runnable reportingFailures(Runnable task) {
    return () -> {
      try {
        task.run();
      } catch (RuntimeException | Error e) {
        Thread thread = Thread.currentThread();
        thread.getUncaughtExceptionHandler().uncaughtException(thread, e);
      }
    };
  }
}
