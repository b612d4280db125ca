package io.floe.storage.engine;

import io.floe.storage.StoreException;
import io.floe.storage.write.StoreThread;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/// The thread that advances the links of a journal on another volume while the store runs.
///
/// Its writes also probe both volumes. Commits go on while the volume of the segments hangs, until
/// appends wait for write-back, so no commit would ever be overdue.
///
/// Thread-safety: any thread.
final class LinkWriter {
  private final JournalVolume volume;
  private final StoreThread storeThread;
  private final CountDownLatch stopping = new CountDownLatch(1);
  private final CompletableFuture<Void> ended = new CompletableFuture<>();
  private final long intervalNanos;
  private volatile long writeBeganNanos;
  private volatile boolean isWriting;

  LinkWriter(JournalVolume volume, StoreThread storeThread, long intervalNanos) {
    this.intervalNanos = intervalNanos;
    this.volume = volume;
    this.storeThread = storeThread;
  }

  void start() {
    Thread.ofPlatform().name("floe-store-link").daemon().start(this::run);
  }

  private void run() {
    try {
      while (!stopping.await(intervalNanos, TimeUnit.NANOSECONDS)) {
        storeThread.throwIfFailed();
        writeBeganNanos = System.nanoTime();
        isWriting = true;
        volume.advance();
        isWriting = false;
      }
      storeThread.throwIfFailed();
      volume.advanceFully();
    } catch (StoreException | InterruptedException | RuntimeException e) {
      storeThread.fail(
          new StoreException(
              StoreException.Category.FAILED, "cannot write journal.link: " + e.getMessage(), e));
    } finally {
      ended.complete(null);
    }
  }

  boolean isOverdue() {
    return isWriting && System.nanoTime() - writeBeganNanos > intervalNanos;
  }

  /// Outdates every copy that was taken while the store ran. Call it after the last commit.
  void stop() {
    stopping.countDown();
    ended.join();
  }
}
