package io.floe.storage.recovery;

import io.floe.storage.StoreException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;

/// Runs a step of recovery for each of many segments. A small segment mostly waits for the disk, so
/// several run in parallel.
final class EachSegment {
  /// Each thread holds a window of a file in memory, and for a large one also read-ahead buffers.
  private static final int THREADS = 8;

  /// Up to this many segments, threads would cost more than they save.
  private static final int SEQUENTIAL_MAX = 64;

  @FunctionalInterface
  interface Step<T> {
    @Nullable T run(long segment) throws StoreException, IOException;
  }

  private EachSegment() {}

  /// Returns the results that are not null, in the order of the ids.
  static <T> List<T> run(List<Long> ids, Step<T> step) throws StoreException, IOException {
    List<T> results = new ArrayList<>();
    if (ids.size() <= SEQUENTIAL_MAX) {
      for (long id : ids) {
        addIfPresent(results, step.run(id));
      }
      return results;
    }
    try (ExecutorService threads =
        Executors.newFixedThreadPool(
            THREADS, Thread.ofPlatform().name("floe-store-recovery-", 0).daemon().factory())) {
      List<Future<@Nullable T>> pending = new ArrayList<>();
      ids.forEach(id -> pending.add(threads.submit(() -> step.run(id))));
      try {
        for (Future<@Nullable T> each : pending) {
          addIfPresent(results, each.get());
        }
      } catch (ExecutionException e) {
        switch (e.getCause()) {
          case StoreException cause -> throw cause;
          case IOException cause -> throw cause;
          case null, default -> throw new IllegalStateException(e.getCause());
        }
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new StoreException(StoreException.Category.IO, "interrupted", e);
      } finally {
        // Not interrupted: a step that stopped waiting would leave its transfer in flight.
        pending.forEach(each -> each.cancel(false));
      }
    }
    return results;
  }

  private static <T> void addIfPresent(List<T> results, @Nullable T result) {
    if (result != null) {
      results.add(result);
    }
  }
}
