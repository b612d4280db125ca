package io.floe.actors.partition;

import io.floe.api.log.LogReadException;
import io.floe.api.log.PartitionLog.RecordPosition;
import io.floe.model.batch.BatchHeader;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.SegmentRecord;
import io.floe.storage.SegmentReads.Found;
import io.floe.storage.StoreException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/// One search by timestamp through a partition's committed records, a segment at a time.
///
/// Local segments are searched on the calling thread. When a segment needs a peer, the search
/// resumes on the thread that completes the source's future. It starts again if compaction has
/// replaced a segment that it needs.
final class OffsetLookup {
  private final PartitionState state;
  private final SegmentSource source;
  private final Executor mayBlock;
  private final long committed;
  private final PartitionRecord record;
  private final long timestamp;
  private final Iterator<SegmentRecord> segments;

  /// Whether the search is for the largest timestamp, and so continues after a match.
  private final boolean isForMax;

  private final CompletableFuture<Optional<RecordPosition>> result = new CompletableFuture<>();
  private long timestampMin;
  private @Nullable RecordPosition best;

  /// Where the search last read.
  private long offset;

  private OffsetLookup(
      PartitionState state,
      SegmentSource source,
      Executor mayBlock,
      long timestamp,
      boolean isForMax) {
    this.mayBlock = mayBlock;
    this.timestamp = timestamp;
    this.state = state;
    this.source = source;
    this.timestampMin = timestamp;
    this.isForMax = isForMax;
    committed = state.readableEnd();
    record = state.record();
    List<SegmentRecord> chain = record.chain();
    // Newest first for the maximum, so that peers can skip most older segments.
    segments = (isForMax ? chain.reversed() : chain).iterator();
  }

  /// See [PartitionLog#firstAtOrAfter].
  static CompletableFuture<Optional<RecordPosition>> firstAtOrAfter(
      PartitionState state, SegmentSource source, Executor mayBlock, long timestamp) {
    return new OffsetLookup(state, source, mayBlock, timestamp, false).start();
  }

  /// See [PartitionLog#maxTimestamp].
  static CompletableFuture<Optional<RecordPosition>> maxTimestamp(
      PartitionState state, SegmentSource source, Executor mayBlock) {
    return new OffsetLookup(state, source, mayBlock, Long.MIN_VALUE, true).start();
  }

  private CompletableFuture<Optional<RecordPosition>> start() {
    resume(null);
    return result.thenCompose(this::withBatchEpoch).exceptionallyCompose(this::retryOrFail);
  }

  private CompletableFuture<Optional<RecordPosition>> retryOrFail(Throwable failure) {
    Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
    if (!(cause instanceof LogReadException && cause.getCause() instanceof StoreException e)) {
      return CompletableFuture.failedFuture(failure);
    }
    return state
        .swaps()
        .retryOr(
            record,
            offset,
            e,
            mayBlock,
            () -> new OffsetLookup(state, source, mayBlock, timestamp, isForMax).start(),
            () -> CompletableFuture.failedFuture(failure));
  }

  /// The metadata has only the oldest epoch of a rewritten segment or an archive.
  private CompletableFuture<Optional<RecordPosition>> withBatchEpoch(
      Optional<RecordPosition> found) {
    RecordPosition position = found.orElse(null);
    SegmentRecord segment =
        position == null ? null : SegmentChain.segmentOf(record.chain(), position.offset());
    if (position == null || segment == null || !(segment.isRewritten() || segment.isArchive())) {
      return CompletableFuture.completedFuture(found);
    }
    offset = position.offset();
    return source
        .read(segment, offset, SegmentChain.endOf(segment, committed), 1)
        .handle(
            (slice, failure) -> {
              if (failure != null) {
                throw unreadable(segment, SegmentSource.causeOf(failure));
              }
              try (slice) {
                ByteBuffer batch = slice.asBuffer();
                int epoch = BatchHeader.epoch(batch, batch.position());
                return Optional.of(new RecordPosition(offset, position.timestamp(), epoch));
              } catch (IOException e) {
                throw unreadable(
                    segment, new StoreException(StoreException.Category.IO, e.toString(), e));
              }
            });
  }

  /// Loops instead of chaining futures: thousands of local segments would overflow the stack.
  private void resume(@Nullable CompletableFuture<Void> completed) {
    try {
      if (completed != null) {
        completed.join();
      }
      while (segments.hasNext() && (isForMax || best == null)) {
        CompletableFuture<Void> step = search(segments.next());
        if (!step.isDone()) {
          var _ = step.whenComplete((_, _) -> resume(step));
          return;
        }
        step.join();
      }
      result.complete(Optional.ofNullable(best));
    } catch (RuntimeException | Error e) {
      result.completeExceptionally(e);
    }
  }

  private CompletableFuture<Void> search(SegmentRecord segment) {
    long end = Math.min(committed, SegmentChain.endOf(segment, committed));
    long from = Math.max(segment.baseOffset(), state.logStartOffset());
    if (from >= end) {
      return CompletableFuture.allOf();
    }
    offset = from;
    return (isForMax
            ? source.maxTimestamp(segment, timestampMin, from, end)
            : source.firstAtOrAfter(segment, timestampMin, from, end))
        .exceptionally(failure -> ignoreIfDeleted(segment, end, SegmentSource.causeOf(failure)))
        .thenAccept(found -> found.ifPresent(match -> consider(segment, match)));
  }

  private void consider(SegmentRecord segment, Found found) {
    if (!isForMax || found.timestamp() >= timestampMin) {
      best = new RecordPosition(found.offset(), found.timestamp(), segment.epoch());
      timestampMin = found.timestamp();
    }
  }

  private Optional<Found> ignoreIfDeleted(SegmentRecord segment, long endOffset, StoreException e) {
    if (endOffset <= state.logStartOffset()) {
      return Optional.empty();
    }
    throw unreadable(segment, e);
  }

  private LogReadException unreadable(SegmentRecord segment, StoreException e) {
    return new LogReadException(
        "partition " + state.id() + ", segment " + segment.id() + ": " + e.getMessage(), e);
  }
}
