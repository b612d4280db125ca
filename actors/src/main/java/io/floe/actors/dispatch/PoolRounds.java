package io.floe.actors.dispatch;

import io.floe.model.Round;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;

/// Runs tasks on a pool as one shared [Round]. The round is flushed after a task if no other task
/// is queued, or if it has lasted for a millisecond. Every queued task checks again when it ends,
/// so nothing is left behind when the pool becomes idle.
///
/// Thread-safety: any thread.
final class PoolRounds implements Executor {
  /// As long as a mailbox's turn. Only a pool with a backlog makes a message wait for it.
  private static final long ROUND_NANOS_MAX = 1_000_000;

  private final Executor pool;
  private final long roundNanosMax;
  private final Round round = new Round();
  private final AtomicInteger queued = new AtomicInteger();

  PoolRounds(Executor pool) {
    this(pool, ROUND_NANOS_MAX);
  }

  PoolRounds(Executor pool, long roundNanosMax) {
    this.pool = pool;
    this.roundNanosMax = roundNanosMax;
  }

  @Override
  public void execute(Runnable task) {
    queued.incrementAndGet();
    try {
      pool.execute(() -> run(task));
    } catch (RejectedExecutionException e) {
      queued.decrementAndGet();
      round.flush();
      throw e;
    }
  }

  private void run(Runnable task) {
    queued.decrementAndGet();
    round.enter();
    try {
      task.run();
    } finally {
      round.leave();
      if (queued.get() == 0 || round.hasWaited(roundNanosMax)) {
        round.flush();
      }
    }
  }
}
