package io.floe.model;

import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/// A short run of tasks whose output is sent together. A task that has buffered something defers
/// the flush, and the round's owner runs it when the round is over. No timer is involved.
///
/// A thread must not block while it is in a round, because the flush would wait too.
///
/// Thread-safety: any thread; several threads may be in one round. Source: ADR 53.
public final class Round {
  private static final ThreadLocal<@Nullable Round> OF_THREAD = new ThreadLocal<>();

  private final ArrayDeque<Runnable> deferred = new ArrayDeque<>();
  private volatile boolean hasDeferred;
  private volatile long firstDeferredNanos;

  /// The round that the calling thread is in, or null.
  public static @Nullable Round current() {
    return OF_THREAD.get();
  }

  /// Runs a task as a round of its own.
  public static void run(Runnable task) {
    Round round = new Round();
    round.enter();
    try {
      task.run();
    } finally {
      round.leave();
      round.flush();
    }
  }

  /// Puts the calling thread into this round. [#leave] and [#flush] must follow.
  public void enter() {
    OF_THREAD.set(this);
  }

  public void leave() {
    OF_THREAD.set(null);
  }

  /// Runs a task at the next [#flush], once however often it was deferred. It must not block.
  public synchronized void defer(Runnable task) {
    if (deferred.isEmpty()) {
      firstDeferredNanos = System.nanoTime();
      hasDeferred = true;
    }
    if (!deferred.contains(task)) {
      deferred.add(task);
    }
  }

  /// Whether a deferred task has waited for at least this long.
  public boolean hasWaited(long nanos) {
    return hasDeferred && System.nanoTime() - firstDeferredNanos >= nanos;
  }

  /// Runs the tasks that were deferred before the call, in their order.
  public void flush() {
    for (int left = hasDeferred ? count() : 0; left > 0; left--) {
      Runnable task = next();
      if (task != null) {
        task.run();
      }
    }
  }

  private synchronized int count() {
    return deferred.size();
  }

  private synchronized @Nullable Runnable next() {
    Runnable task = deferred.poll();
    hasDeferred = !deferred.isEmpty();
    return task;
  }
}
