package io.floe.actors.tiering;

import io.floe.consensus.tiering.TieringException;
import io.floe.consensus.tiering.Workers;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;

/// [Workers] that share the items of a call. Damage concerns one item, but after any other failure
/// the remaining items are skipped.
///
/// @param count the tasks that one call gives to the executor, at most
record ParallelWorkers(Executor executor, int count) implements Workers {
  @Override
  public <T> void forEach(List<T> items, Task<T> task) throws TieringException {
    Queue<T> left = new ConcurrentLinkedQueue<>(items);
    Queue<TieringException> failures = new ConcurrentLinkedQueue<>();
    List<CompletableFuture<?>> workers = new ArrayList<>();
    try {
      while (workers.size() < Math.min(count, items.size())) {
        workers.add(CompletableFuture.runAsync(() -> work(left, task, failures), executor));
      }
    } catch (RejectedExecutionException e) {
      failures.add(new TieringException(String.valueOf(e.getMessage()), false, e));
    }
    CompletableFuture.allOf(workers.toArray(CompletableFuture<?>[]::new)).join();
    if (!failures.isEmpty()) {
      throw failures.remove();
    }
  }

  private static <T> void work(Queue<T> left, Task<T> task, Queue<TieringException> failures) {
    for (T item = left.poll(); item != null; item = left.poll()) {
      try {
        task.run(item);
      } catch (TieringException e) {
        failures.add(e);
        if (!e.isDamage()) {
          left.clear();
          return;
        }
      }
    }
  }
}
