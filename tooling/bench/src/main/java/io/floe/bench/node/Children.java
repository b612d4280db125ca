package io.floe.bench.node;

import io.floe.multijvm.net.RunRegistry;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/// The processes that this one started: they end with it, or after a SIGKILL with the next run.
///
/// Thread-safety: any thread.
final class Children {
  private static final Set<ProcessHandle> RUNNING = ConcurrentHashMap.newKeySet();
  private static final int END_SECONDS = 10;

  static {
    Runtime.getRuntime()
        .addShutdownHook(
            new Thread(() -> RUNNING.forEach(ProcessHandle::destroyForcibly), "children-end"));
  }

  private Children() {}

  static void add(ProcessHandle child) {
    RUNNING.add(child);
    RunRegistry.current().started(child.pid());
    var _ = child.onExit().thenRun(() -> RUNNING.remove(child));
  }

  /// SIGTERM, time to obey, SIGKILL. An interrupt cuts the time short.
  static void end(ProcessHandle child, int timeoutSeconds) {
    child.destroy();
    try {
      if (!hasEnded(child, timeoutSeconds)) {
        child.destroyForcibly();
        hasEnded(child, END_SECONDS);
      }
    } catch (InterruptedException e) {
      child.destroyForcibly();
      Thread.currentThread().interrupt();
    }
  }

  private static boolean hasEnded(ProcessHandle child, int seconds) throws InterruptedException {
    try {
      child.onExit().get(seconds, TimeUnit.SECONDS);
      return true;
    } catch (TimeoutException e) {
      return false;
    } catch (ExecutionException e) {
      throw new IllegalStateException(e);
    }
  }
}
