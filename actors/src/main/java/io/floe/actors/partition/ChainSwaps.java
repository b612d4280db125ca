package io.floe.actors.partition;

import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.PendingRewrite;
import io.floe.storage.StoreException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Repeats a failed read of one partition if compaction has replaced what it was reading.
///
/// The inputs of a rewrite can be deleted before readers here see the new chain: by a peer whose
/// metadata is ahead, or by this node when its disk is short. The read then waits for that chain.
///
/// Thread-safety: any thread.
final class ChainSwaps {
  /// How long a read waits for a chain that may never come, because its rewrite is still pending.
  private static final long WAIT_SECONDS = 5;

  /// The generation of the chain that readers see.
  private long published;

  /// The generation that this node has applied.
  private long applied;

  private @Nullable CompletableFuture<Boolean> next;

  ChainSwaps(PartitionRecord record) {
    published = record.compaction().generation();
  }

  /// Must be called before an input of the generation's rewrite is deleted here.
  synchronized void applied(long generation) {
    applied = Math.max(applied, generation);
  }

  /// Readers see this chain from now on.
  void published(PartitionRecord record) {
    CompletableFuture<Boolean> waiting;
    synchronized (this) {
      if (published == record.compaction().generation()) {
        return;
      }
      published = record.compaction().generation();
      waiting = next;
      next = null;
    }
    if (waiting != null) {
      waiting.complete(true);
    }
  }

  /// The result of `retry` if the chain has changed since `snapshot`, or else that of `giveUp`.
  ///
  /// @param offset where the read failed
  /// @param mayBlock runs `retry`
  <T> CompletableFuture<T> retryOr(
      PartitionRecord snapshot,
      long offset,
      StoreException cause,
      Executor mayBlock,
      Supplier<CompletableFuture<T>> retry,
      Supplier<CompletableFuture<T>> giveUp) {
    CompletableFuture<Boolean> swap = swapAfter(snapshot, offset, cause);
    return swap == null
        ? giveUp.get()
        : swap.thenComposeAsync(isSwapped -> isSwapped ? retry.get() : giveUp.get(), mayBlock);
  }

  /// Null if no swap can explain the failure.
  private synchronized @Nullable CompletableFuture<Boolean> swapAfter(
      PartitionRecord snapshot, long offset, StoreException cause) {
    long generation = snapshot.compaction().generation();
    if (published > generation) {
      return CompletableFuture.completedFuture(true);
    }
    boolean mayBeDeleted = cause.category() != StoreException.Category.DAMAGED;
    if (applied <= generation && !(mayBeDeleted && isBeingRewritten(snapshot, offset))) {
      return null;
    }
    if (next == null || next.isDone()) {
      next =
          new CompletableFuture<Boolean>().completeOnTimeout(false, WAIT_SECONDS, TimeUnit.SECONDS);
    }
    return next;
  }

  private static boolean isBeingRewritten(PartitionRecord record, long offset) {
    PendingRewrite pending = record.compaction().pending();
    return pending != null
        && offset >= record.chain().get(record.indexOf(pending.first())).baseOffset()
        && offset < SegmentChain.endOf(record.chain().get(record.indexOf(pending.last())), -1);
  }
}
