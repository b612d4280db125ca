package io.floe.model;

import java.util.ArrayDeque;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;

/// Lets an event loop run the tasks that it causes itself, instead of waking a thread for them.
///
/// A loop calls [#collect], tells actors, and calls [#run]. An executor that asks [#tryTake] hands
/// over what is scheduled in between. Tasks therefore never run inside the call that schedules
/// them, or under its locks. The loop must not block between the two calls, because no other thread
/// can run a task that it holds.
///
/// What does not fit into a short time goes to its executor, so a busy loop shares its work with
/// the other cores. The time is checked between tasks, so a task must limit its own.
///
/// The time between the two calls is one [Round].
///
/// Thread-safety: an instance belongs to the thread that got it. Source: ADR 37.
public final class InlineTasks {
  /// Several times the cost of a hand-off, and less than a client notices.
  static final long BUDGET_NANOS = 200_000;

  private static final ThreadLocal<InlineTasks> OF_THREAD = new ThreadLocal<>();

  private final ArrayDeque<Runnable> tasks = new ArrayDeque<>();
  private final ArrayDeque<Executor> executors = new ArrayDeque<>();
  private final Round round = new Round();
  private boolean isCollecting;

  private InlineTasks() {}

  /// The tasks of the calling thread.
  public static InlineTasks ofThisThread() {
    InlineTasks known = OF_THREAD.get();
    if (known == null) {
      known = new InlineTasks();
      OF_THREAD.set(known);
    }
    return known;
  }

  /// Takes a task that never blocks, if the calling thread is collecting.
  ///
  /// @param otherwise gets the task if the loop has no time for it
  public static boolean tryTake(Runnable task, Executor otherwise) {
    InlineTasks own = OF_THREAD.get();
    if (own == null || !own.isCollecting) {
      return false;
    }
    own.tasks.add(task);
    own.executors.add(otherwise);
    return true;
  }

  /// Gives the tasks that the calling thread holds to their executors. Call it before slow work
  /// that a loop may do while it collects.
  public static void release() {
    InlineTasks own = OF_THREAD.get();
    if (own != null) {
      own.flushAndHandOver();
    }
  }

  /// Takes tasks until [#run], which must follow even after an exception.
  public void collect() {
    isCollecting = true;
    round.enter();
  }

  /// Runs the tasks, and those that they cause, in order.
  public void run() {
    try {
      long beganNanos = tasks.isEmpty() ? 0 : System.nanoTime();
      // An interrupt is meant for the loop. It would end each actor's turn after one message.
      while (!tasks.isEmpty() && !Thread.currentThread().isInterrupted()) {
        runHere(tasks.remove(), executors.remove());
        if (!tasks.isEmpty() && System.nanoTime() - beganNanos >= BUDGET_NANOS) {
          break;
        }
      }
    } finally {
      isCollecting = false;
      round.leave();
      flushAndHandOver();
    }
  }

  private void flushAndHandOver() {
    try {
      round.flush();
    } finally {
      while (!tasks.isEmpty()) {
        handOver(tasks.remove(), executors.remove());
      }
    }
  }

  /// A failure is the executor's to handle, as if the task had run there. Pekko ends the process.
  private static void runHere(Runnable task, Executor executor) {
    try {
      task.run();
    } catch (Throwable e) {
      // Scala throws checked exceptions without declaring them. A mailbox that finds its thread
      // interrupted clears the flag, schedules itself again and throws this one.
      if (e instanceof InterruptedException) {
        Thread.currentThread().interrupt();
        return;
      }
      executor.execute(() -> rethrow(e));
    }
  }

  @SuppressWarnings("unchecked")
  private static <T extends Throwable> void rethrow(Throwable failure) throws T {
    throw (T) failure;
  }

  private static void handOver(Runnable task, Executor executor) {
    try {
      executor.execute(task);
    } catch (RejectedExecutionException e) {
      // Shut down since the task was taken, and its scheduler can no longer be told.
      task.run();
    }
  }
}
