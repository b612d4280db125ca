package io.floe.actors.partition;

import io.floe.api.log.LogReadException;
import io.floe.api.log.PartitionLog.RecordPosition;
import io.floe.model.metadata.SegmentRecord;
import io.floe.storage.SegmentReads.Found;
import io.floe.storage.StoreException;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// One search by timestamp through a partition's committed records, a segment at a time.
///
/// Local segments are searched on the calling thread. When a segment needs a peer, the search
/// resumes on the thread that completes the source's future.
final class OffsetLookup {
  private final PartitionState state;
  private final SegmentSource source;
  private final long committed;
  private final Iterator<SegmentRecord> segments;

  /// Whether the search is for the largest timestamp, and so continues after a match.
  private final boolean isForMax;

  private final CompletableFuture<Optional<RecordPosition>> result = new CompletableFuture<>();
  private long timestampMin;
  private @Nullable RecordPosition best;

  private OffsetLookup(
      PartitionState state, SegmentSource source, long timestampMin, boolean isForMax) {
    this.state = state;
    this.source = source;
    this.timestampMin = timestampMin;
    this.isForMax = isForMax;
    committed = state.readableEnd();
    List<SegmentRecord> chain = state.record().chain();
    // Newest first for the maximum, so that peers can skip most older segments.
    segments = (isForMax ? chain.reversed() : chain).iterator();
  }

  /// See [PartitionLog#firstAtOrAfter].
  static CompletableFuture<Optional<RecordPosition>> firstAtOrAfter(
      PartitionState state, SegmentSource source, long timestamp) {
    return new OffsetLookup(state, source, timestamp, false).start();
  }

  /// See [PartitionLog#maxTimestamp].
  static CompletableFuture<Optional<RecordPosition>> maxTimestamp(
      PartitionState state, SegmentSource source) {
    return new OffsetLookup(state, source, Long.MIN_VALUE, true).start();
  }

  private CompletableFuture<Optional<RecordPosition>> start() {
    resume(null);
    return result;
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
    return (isForMax
            ? source.maxTimestamp(segment, timestampMin, from, end)
            : source.firstAtOrAfter(segment, timestampMin, from, end))
        .exceptionally(failure -> ignoreIfDeleted(segment, end, SegmentSource.causeOf(failure)))
        .thenAccept(found -> found.ifPresent(record -> consider(segment, record)));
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
    throw new LogReadException(
        "partition " + state.id() + ", segment " + segment.id() + ": " + e.getMessage(), e);
  }
}
