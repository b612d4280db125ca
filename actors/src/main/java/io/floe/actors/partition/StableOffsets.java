package io.floe.actors.partition;

import io.floe.api.log.PartitionLog;
import io.floe.consensus.isolation.OutcomeList;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.SegmentRecord;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/// A partition's last stable offset as readers see it. Where no writer on this node keeps
/// [OpenSegmentTransactions] up to date, a reader's call does so from the store.
///
/// Thread-safety: any thread.
final class StableOffsets implements PartitionState.Listener {
  /// After a failed update, calls that need no exact offset start no other for this long.
  private static final long RETRY_NANOS = 1_000_000_000L;

  private final PartitionState state;
  private final OpenSegmentTransactions transactions;
  private final OutcomeLists lists;
  private final SegmentSource source;
  private final Executor mayBlock;
  private final Runnable onInherited;
  private final HighWatermarkWaits waits = new HighWatermarkWaits();
  private final AtomicReference<@Nullable CompletableFuture<Boolean>> update =
      new AtomicReference<>();
  private volatile long retryAtNanos = System.nanoTime();

  /// @param onInherited called when transactions are open at the base of the open segment
  StableOffsets(
      PartitionState state,
      OutcomeLists lists,
      SegmentSource source,
      Executor mayBlock,
      Runnable onInherited) {
    this.state = state;
    this.transactions = state.transactions();
    this.lists = lists;
    this.source = source;
    this.mayBlock = mayBlock;
    this.onInherited = onInherited;
  }

  /// See [PartitionLog#lastStableOffset].
  long current() {
    long highWatermark = state.highWatermark();
    long stable = at(highWatermark);
    if (stable < highWatermark && System.nanoTime() - retryAtNanos >= 0) {
      updateIfBehind(highWatermark);
    }
    return stable;
  }

  private long at(long highWatermark) {
    // A follower may not have the marker of a transaction that compaction has already resolved.
    long clean = Math.min(state.record().compaction().cleanOffset(), highWatermark);
    return Math.max(
        Math.max(state.logStartOffset(), clean),
        transactions.lastStableOffset(highWatermark, lists.mayBeStored()));
  }

  /// The last stable offset at the present high watermark. Fails with a `StoreException`.
  ///
  /// @param executor runs what reads the disk
  CompletableFuture<Long> exact(Executor executor) {
    return exact(state.highWatermark(), executor);
  }

  private CompletableFuture<Long> exact(long highWatermark, Executor executor) {
    return isBehind(highWatermark)
        ? update(executor).thenCompose(_ -> exact(highWatermark, executor))
        : CompletableFuture.completedFuture(at(state.highWatermark()));
  }

  /// See [PartitionLog#awaitStableBeyond].
  PartitionLog.Wait awaitBeyond(long offset, Runnable wake) {
    long from = SegmentChain.afterGap(state.record().chain(), offset);
    HighWatermarkWaits.Waiting wait = waits.add(from, wake);
    long highWatermark = state.highWatermark();
    if (readableEnd(highWatermark) <= from && state.isActive()) {
      updateIfBehind(highWatermark);
    } else if (wait.remove()) {
      ListenerCallback.run(wake);
    }
    return wait;
  }

  private long readableEnd(long highWatermark) {
    return Math.min(at(highWatermark), state.readableEnd());
  }

  @Override
  public void advanced() {
    if (!waits.isEmpty()) {
      long highWatermark = state.highWatermark();
      waits.passed(readableEnd(highWatermark));
      updateIfBehind(highWatermark);
    }
  }

  @Override
  public void interrupted() {
    waits.wakeAll();
  }

  private boolean isBehind(long highWatermark) {
    return highWatermark > state.logStartOffset()
        && transactions.work(highWatermark, lists.mayBeStored()) != null;
  }

  private void updateIfBehind(long highWatermark) {
    if (state.isActive() && isBehind(highWatermark)) {
      var _ = update(mayBlock);
    }
  }

  /// Starts an update, or returns the one that runs.
  private CompletableFuture<Boolean> update(Executor executor) {
    CompletableFuture<Boolean> mine = new CompletableFuture<>();
    CompletableFuture<Boolean> running = update.compareAndExchange(null, mine);
    if (running != null) {
      return running;
    }
    var _ =
        CompletableFuture.completedFuture(true)
            .thenComposeAsync(_ -> step(), executor)
            .whenComplete((_, failure) -> ended(mine, failure));
    return mine;
  }

  private void ended(CompletableFuture<Boolean> ended, @Nullable Throwable failure) {
    update.set(null);
    if (failure == null) {
      ended.complete(true);
      advanced();
    } else {
      retryAtNanos = System.nanoTime() + RETRY_NANOS;
      ended.completeExceptionally(failure);
      // Their reads report the error.
      waits.wakeAll();
    }
  }

  private CompletableFuture<Void> step() {
    long highWatermark = state.highWatermark();
    OpenSegmentTransactions.Work work = transactions.work(highWatermark, lists.mayBeStored());
    if (work == null) {
      return CompletableFuture.allOf();
    }
    PartitionRecord record = work.record();
    return (work.replayFrom() < 0 ? load(record) : replay(work, highWatermark))
        .exceptionallyCompose(
            failure ->
                state
                    .swaps()
                    .retryOr(
                        record,
                        record.last().baseOffset() - 1,
                        SegmentSource.causeOf(failure),
                        mayBlock,
                        this::step,
                        () -> CompletableFuture.failedFuture(failure)));
  }

  private CompletableFuture<Void> replay(OpenSegmentTransactions.Work work, long highWatermark) {
    SegmentRecord segment = work.record().last();
    return lists
        .replay(
            segment,
            source,
            (batch, offset) -> transactions.replay(segment.id(), batch, offset, highWatermark),
            null)
        .run(work.replayFrom(), highWatermark)
        .thenAccept(end -> transactions.replayedTo(segment.id(), end));
  }

  private CompletableFuture<Void> load(PartitionRecord record) {
    int last = record.chain().size() - 1;
    CompletableFuture<OutcomeList> atBase =
        record.last().isSealed()
            ? lists.openAt(SegmentChain.sealedEnd(record), record.chain(), last, source)
            : lists.atBase(record.chain(), last, source);
    return atBase.thenAccept(
        list -> {
          boolean hasOpen = list.openCount() > 0;
          transactions.loaded(record, list);
          if (hasOpen) {
            onInherited.run();
          }
        });
  }
}
