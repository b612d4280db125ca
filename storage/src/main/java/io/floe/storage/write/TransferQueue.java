package io.floe.storage.write;

import io.floe.storage.StoreException;
import io.floe.storage.io.ResubmittingTransfers;
import io.floe.storage.io.StorageFile;
import java.lang.foreign.MemorySegment;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.agrona.collections.Long2ObjectHashMap;
import org.agrona.concurrent.ManyToOneConcurrentLinkedQueue;
import org.jspecify.annotations.Nullable;

/// Reads, writes and syncs that other threads ask of the store thread, outside commit groups.
///
/// Thread-safety: [#offer] any thread; the rest the store thread.
final class TransferQueue {
  enum Kind {
    WRITE,
    READ,
    SYNC
  }

  record Transfer(
      Kind kind,
      StorageFile file,
      long position,
      MemorySegment memory,
      CompletableFuture<Integer> done) {}

  private final ResubmittingTransfers device;
  private final int runningMax;
  private final Consumer<StoreException> failStore;
  private final ManyToOneConcurrentLinkedQueue<Transfer> queued =
      new ManyToOneConcurrentLinkedQueue<>();
  private final Long2ObjectHashMap<Transfer> running = new Long2ObjectHashMap<>();
  private long nextOperation;

  TransferQueue(ResubmittingTransfers device, int depth, Consumer<StoreException> failStore) {
    this.device = device;
    // The other half is for commit groups and flushes.
    this.runningMax = Math.max(1, depth / 2);
    this.failStore = failStore;
  }

  void offer(Transfer transfer) {
    queued.offer(transfer);
  }

  boolean hasQueued() {
    return !queued.isEmpty();
  }

  int inFlight() {
    return running.size();
  }

  boolean hasRoom() {
    return running.size() < runningMax;
  }

  /// Submits queued transfers while there is room. A failed store serves only reads.
  void submit(@Nullable StoreException failure) {
    Transfer transfer;
    while (hasRoom() && (transfer = queued.poll()) != null) {
      if (failure != null && transfer.kind != Kind.READ) {
        transfer.done.completeExceptionally(failure);
        continue;
      }
      long operation = nextOperation++;
      running.put(operation, transfer);
      switch (transfer.kind) {
        case WRITE -> device.write(transfer.file, transfer.position, transfer.memory, operation);
        case READ -> device.read(transfer.file, transfer.position, transfer.memory, operation);
        case SYNC -> device.sync(transfer.file, operation);
      }
    }
  }

  void onComplete(long operation, int result) {
    Transfer transfer = running.remove(operation);
    if (transfer == null) {
      return;
    }
    if (transfer.kind == Kind.SYNC && result < 0) {
      // A failed sync may have dropped dirty pages, so it must never be retried.
      failStore.accept(StoreThread.fatal("sync", transfer.file, 0, result));
    }
    transfer.done.complete(result);
  }

  void failRunning(StoreException cause) {
    running.values().forEach(each -> each.done.completeExceptionally(cause));
    running.clear();
  }

  void drainQueued(Consumer<CompletableFuture<?>> target) {
    Transfer transfer;
    while ((transfer = queued.poll()) != null) {
      target.accept(transfer.done);
    }
  }
}
