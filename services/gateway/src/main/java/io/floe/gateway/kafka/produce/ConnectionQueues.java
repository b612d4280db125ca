package io.floe.gateway.kafka.produce;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;

/// Runs each connection's tasks one after another, in the order in which they were added, on shared
/// executors. Connections take turns, so one with much work cannot starve the others.
///
/// The queues have no bound of their own. Each task belongs to a request in flight, and the network
/// layer stops reading when requests in flight reach their limits in number or in bytes.
///
/// Thread-safety: any thread, but one thread at a time for one connection.
public final class ConnectionQueues {
  /// How long a connection keeps a thread before it queues again behind the others.
  private static final long TURN_NANOS = 1_000_000;

  private static final CompletableFuture<?> READY = CompletableFuture.completedFuture(null);

  private record Task(CompletableFuture<?> ready, Executor executor, Runnable work) {}

  /// A task stays at the head of its queue while it runs, and an empty queue is removed. A queue is
  /// changed only inside the map's atomic operations.
  private final ConcurrentMap<Long, Deque<Task>> queues = new ConcurrentHashMap<>();

  /// Whether every task of the connection has finished.
  public boolean isIdle(long connection) {
    return queues.isEmpty() || !queues.containsKey(connection);
  }

  /// Adds a task, which must not throw, to run on a thread of `executor`.
  public void add(long connection, Executor executor, Runnable work) {
    addAfter(connection, READY, executor, work);
  }

  /// Adds a task that also waits, without a thread, until `ready` completes. The connection's later
  /// tasks wait with it.
  public void addAfter(
      long connection, CompletableFuture<?> ready, Executor executor, Runnable work) {
    Task task = new Task(ready, executor, work);
    boolean[] isFirst = {false};
    queues.compute(
        connection,
        (_, present) -> {
          isFirst[0] = present == null;
          Deque<Task> queue = present == null ? new ArrayDeque<>() : present;
          queue.add(task);
          return queue;
        });
    if (isFirst[0]) {
      start(connection, task);
    }
  }

  /// As [#addAfter], but ahead of all waiting tasks. Only the connection's running task may call
  /// it.
  void continueAfter(
      long connection, CompletableFuture<?> ready, Executor executor, Runnable work) {
    queues.computeIfPresent(
        connection,
        (_, queue) -> {
          Task running = queue.remove();
          queue.addFirst(new Task(ready, executor, work));
          queue.addFirst(running);
          return queue;
        });
  }

  private void start(long connection, Task head) {
    if (!trySchedule(connection, head)) {
      runFrom(connection, head);
    }
  }

  private void runFrom(long connection, Task head) {
    long turnEndNanos = System.nanoTime() + TURN_NANOS;
    Task[] next = {head};
    do {
      next[0].work().run();
      queues.computeIfPresent(
          connection,
          (_, queue) -> {
            queue.remove();
            next[0] = queue.peek();
            return queue.isEmpty() ? null : queue;
          });
    } while (next[0] != null
        && ((next[0].ready().isDone()
                && next[0].executor().equals(head.executor())
                && System.nanoTime() - turnEndNanos < 0)
            || !trySchedule(connection, next[0])));
  }

  /// Returns false when the executor rejects the task. The caller then runs the remaining tasks,
  /// because they hold request memory.
  private boolean trySchedule(long connection, Task head) {
    if (!head.ready().isDone()) {
      var _ = head.ready().whenComplete((_, _) -> start(connection, head));
      return true;
    }
    try {
      head.executor().execute(() -> runFrom(connection, head));
      return true;
    } catch (RejectedExecutionException e) {
      return false;
    }
  }
}
