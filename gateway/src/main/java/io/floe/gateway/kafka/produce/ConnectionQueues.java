package io.floe.gateway.kafka.produce;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;

/// Runs each connection's tasks one after another, in the order in which they were added, on a
/// shared executor. Connections take turns, so one with much work cannot starve the others.
///
/// The queues have no bound of their own. Each task belongs to a request in flight, and the network
/// layer stops reading when requests in flight reach their limits in number or in bytes.
///
/// Thread-safety: any thread, but one thread at a time for one connection.
public final class ConnectionQueues {
  /// How long a connection keeps a thread before it queues again behind the others.
  private static final long TURN_NANOS = 1_000_000;

  private final Executor executor;

  /// A task stays at the head of its queue while it runs, and an empty queue is removed. A queue is
  /// changed only inside the map's atomic operations.
  private final ConcurrentMap<Long, Queue<Runnable>> queues = new ConcurrentHashMap<>();

  public ConnectionQueues(Executor executor) {
    this.executor = executor;
  }

  /// Whether every task of the connection has finished.
  public boolean isIdle(long connection) {
    return queues.isEmpty() || !queues.containsKey(connection);
  }

  /// Adds a task, which must not throw.
  public void add(long connection, Runnable task) {
    boolean[] isFirst = {false};
    queues.compute(
        connection,
        (_, present) -> {
          isFirst[0] = present == null;
          Queue<Runnable> queue = present == null ? new ArrayDeque<>() : present;
          queue.add(task);
          return queue;
        });
    if (isFirst[0] && !trySchedule(connection, task)) {
      runFrom(connection, task);
    }
  }

  private void runFrom(long connection, Runnable head) {
    long turnEndNanos = System.nanoTime() + TURN_NANOS;
    Runnable[] next = {head};
    do {
      next[0].run();
      queues.computeIfPresent(
          connection,
          (_, queue) -> {
            queue.remove();
            next[0] = queue.peek();
            return queue.isEmpty() ? null : queue;
          });
    } while (next[0] != null
        && (System.nanoTime() - turnEndNanos < 0 || !trySchedule(connection, next[0])));
  }

  /// Returns false when the executor has shut down. The caller then runs the remaining tasks,
  /// because they hold request memory.
  private boolean trySchedule(long connection, Runnable head) {
    try {
      executor.execute(() -> runFrom(connection, head));
      return true;
    } catch (RejectedExecutionException e) {
      return false;
    }
  }
}
