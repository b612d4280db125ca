package io.floe.client;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;

/// Starts the client's threads: virtual threads from JDK 21 on, daemon threads before.
///
/// The client avoids the JVM's common pool, because an application that blocks that pool would stop
/// a group member's heartbeats.
final class ClientThreads {
  /// The pause before a failed request is repeated, as Kafka's default `retry.backoff.ms`.
  static final Duration RETRY_BACKOFF = Duration.ofMillis(100);

  private static final ThreadFactory FACTORY = factory();

  private ClientThreads() {}

  /// Runs an action that may block.
  static void run(Runnable action) {
    start("floe-client-task", action);
  }

  /// Runs an action that may block, after a delay.
  static void runAfter(Duration delay, Runnable action) {
    CompletableFuture.delayedExecutor(delay.toMillis(), TimeUnit.MILLISECONDS, ClientThreads::run)
        .execute(action);
  }

  static Thread start(String name, Runnable action) {
    Thread thread = FACTORY.newThread(action);
    thread.setName(name);
    thread.setDaemon(true);
    thread.start();
    return thread;
  }

  private static ThreadFactory factory() {
    if (Runtime.version().feature() < 21) {
      return Thread::new;
    }
    try {
      Object builder = Thread.class.getMethod("ofVirtual").invoke(null);
      return (ThreadFactory)
          Class.forName("java.lang.Thread$Builder").getMethod("factory").invoke(builder);
    } catch (ReflectiveOperationException e) {
      throw new LinkageError("cannot create virtual threads", e);
    }
  }
}
