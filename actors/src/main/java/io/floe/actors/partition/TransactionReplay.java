package io.floe.actors.partition;

import io.floe.model.LogSlice;
import io.floe.model.batch.BatchHeader;
import io.floe.model.batch.BatchInfo;
import io.floe.model.batch.MarkerBatch;
import io.floe.model.metadata.SegmentRecord;
import io.floe.storage.SegmentReads;
import io.floe.storage.StoreException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.LongConsumer;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;

/// One pass over the transactional batches and markers in a range of a segment. It visits local
/// headers, and reads from peers what is missing or damaged here, so it sees every batch that a
/// reader can get.
///
/// Thread-safety: starts on a thread that may block. The callbacks run one at a time.
final class TransactionReplay {
  private static final int READ_BYTES = 1 << 20;

  private final SegmentReads local;
  private final SegmentSource source;
  private final Executor mayBlock;
  private final SegmentRecord segment;
  private final ObjLongConsumer<BatchInfo> onBatch;
  private final @Nullable LongConsumer onLoss;

  /// @param onBatch gets each batch that is not plain, with its base offset
  /// @param onLoss gets the first offset of a range that is damaged on every replica. If null, such
  ///   a range fails the pass
  TransactionReplay(
      SegmentReads local,
      SegmentSource source,
      Executor mayBlock,
      SegmentRecord segment,
      ObjLongConsumer<BatchInfo> onBatch,
      @Nullable LongConsumer onLoss) {
    this.local = local;
    this.source = source;
    this.mayBlock = mayBlock;
    this.segment = segment;
    this.onBatch = onBatch;
    this.onLoss = onLoss;
  }

  /// Completes with `to`, or fails with a [StoreException].
  CompletableFuture<Long> run(long from, long to) {
    long offset = from < to ? visitLocal(from, to) : to;
    if (offset >= to) {
      return CompletableFuture.completedFuture(to);
    }
    return source
        .read(segment, offset, to, READ_BYTES)
        .thenCompose(slice -> visit(slice, offset))
        .exceptionallyCompose(failure -> skipLoss(SegmentSource.causeOf(failure), offset, to))
        .thenComposeAsync(next -> run(next, to), mayBlock);
  }

  private long visitLocal(long from, long to) {
    long[] next = {from};
    try {
      local.visitHeaders(segment.id(), from, to, header -> next[0] = visit(header, 0));
    } catch (StoreException e) {
      // The read that follows meets the same error, reports it and asks the peers.
    }
    return next[0];
  }

  private CompletableFuture<Long> visit(LogSlice slice, long offset) {
    try (slice) {
      ByteBuffer batches = slice.asBuffer();
      long next = offset;
      for (int at = batches.position();
          at < batches.limit();
          at += BatchHeader.sizeBytes(batches, at)) {
        if (BatchHeader.isControl(batches, at) && !MarkerBatch.isIntact(batches, at)) {
          return next > offset
              ? CompletableFuture.completedFuture(next)
              : damaged(offset, offset + 1);
        }
        next = visit(batches, at);
      }
      return next > offset
          ? CompletableFuture.completedFuture(next)
          : damaged(offset, Long.MAX_VALUE);
    } catch (IOException e) {
      return CompletableFuture.failedFuture(
          new StoreException(
              StoreException.Category.IO, "segment " + segment.id() + ": " + e.getMessage(), e));
    }
  }

  private CompletableFuture<Long> damaged(long offset, long readableFrom) {
    return CompletableFuture.failedFuture(
        new StoreException(
                StoreException.Category.DAMAGED,
                "segment " + segment.id() + " has no intact batch at offset " + offset)
            .readableFrom(readableFrom));
  }

  private long visit(ByteBuffer batches, int position) {
    if (BatchHeader.isTransactional(batches, position)) {
      onBatch.accept(BatchInfo.of(batches, position), BatchHeader.baseOffset(batches, position));
    }
    return BatchHeader.nextOffset(batches, position);
  }

  private CompletableFuture<Long> skipLoss(StoreException e, long offset, long to) {
    if (onLoss == null || e.category() != StoreException.Category.DAMAGED) {
      return CompletableFuture.failedFuture(e);
    }
    onLoss.accept(offset);
    return CompletableFuture.completedFuture(Math.max(offset + 1, e.readableFrom().orElse(to)));
  }
}
