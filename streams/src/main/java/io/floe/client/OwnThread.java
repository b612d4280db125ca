package io.floe.client;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/// Runs an action on a virtual thread of its own, where it may block. Not on the JVM's common pool:
/// an application that blocks that one would stop a member's heartbeats.
final class OwnThread {
  private OwnThread() {}

  static void run(Runnable action) {
    var _ = Thread.ofVirtual().name("floe-client-own").start(action);
  }

  static void runAfter(Duration pause, Runnable action) {
    CompletableFuture.delayedExecutor(pause.toMillis(), TimeUnit.MILLISECONDS, OwnThread::run)
        .execute(action);
  }
}
