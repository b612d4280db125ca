package io.floe.http.v1.records;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;

/// Limits the reads that this process has open at leaders, since each can take megabytes on both
/// nodes. A long poll takes no slot while it waits.
///
/// Thread-safety: any thread.
final class ReadSlots {
  static final ReadSlots SHARED = new ReadSlots(12);

  private final Semaphore free;

  ReadSlots(int count) {
    free = new Semaphore(count, true);
  }

  /// Waits for a slot, and holds it until the read, which must have a timeout, is complete.
  <T> CompletableFuture<T> start(Supplier<CompletableFuture<T>> read) {
    free.acquireUninterruptibly();
    return CompletableFuture.completedFuture(read)
        .thenCompose(Supplier::get)
        .whenComplete((_, _) -> free.release());
  }
}
