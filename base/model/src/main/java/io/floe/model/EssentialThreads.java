package io.floe.model;

/// The uncaught exception handler of threads that nothing restarts or watches, and without which a
/// node would run on silently broken.
public final class EssentialThreads {
  private EssentialThreads() {}

  /// Passes the failure on as an `Error`, for which `floe start` ends its process.
  public static void escalate(Thread thread, Throwable failure) {
    thread
        .getThreadGroup()
        .uncaughtException(
            thread, new Error("the node cannot work without thread " + thread.getName(), failure));
  }
}
