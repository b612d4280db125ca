package io.floe.gateway.network;

import java.util.PriorityQueue;

/// The actions that a network thread must run at a certain time.
///
/// Thread-safety: confined to that thread.
final class Timers {
  private record Timer(long dueNanos, Runnable action) {}

  private final PriorityQueue<Timer> queue =
      new PriorityQueue<>((a, b) -> Long.signum(a.dueNanos() - b.dueNanos()));

  void add(long dueNanos, Runnable action) {
    queue.add(new Timer(dueNanos, action));
  }

  /// How long the thread may sleep, rounded up.
  long sleepMillis(long millisMax) {
    Timer first = queue.peek();
    return first == null
        ? millisMax
        : Math.clamp(Math.ceilDiv(first.dueNanos() - System.nanoTime(), 1_000_000), 0, millisMax);
  }

  void runDue() {
    while (!queue.isEmpty() && System.nanoTime() - queue.element().dueNanos() >= 0) {
      queue.remove().action().run();
    }
  }
}
