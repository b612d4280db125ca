package io.floe.actors.partition;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.floe.api.log.LogRead;
import io.floe.model.LogSlice;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.SegmentRecord;
import io.floe.storage.StoreException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.pcollections.PVector;

/// Reads a partition's committed batches by offset.
///
/// Thread-safety: any thread that may read the disk.
final class PartitionReader {
  private final PartitionState state;
  private final TieredSegmentSource source;
  private final Supplier<CompletableFuture<Boolean>> confirmLeadership;
  private final Executor mayBlock;

  /// What follows a read that has found batches.
  interface Continuation {
    /// Takes over the batches.
    ///
    /// @param record the chain that they were read from
    CompletableFuture<LogRead> apply(PartitionRecord record, LogRead.Batches batches);
  }

  PartitionReader(
      PartitionState state,
      TieredSegmentSource source,
      Supplier<CompletableFuture<Boolean>> confirmLeadership,
      Executor mayBlock) {
    this.state = state;
    this.source = source;
    this.confirmLeadership = confirmLeadership;
    this.mayBlock = mayBlock;
  }

  /// See [PartitionLog#read].
  CompletableFuture<LogRead> read(long offset, int maxBytes) {
    return read(offset, maxBytes, Long.MAX_VALUE, (_, batches) -> completedFuture(batches));
  }

  /// Reads as if the log ended at `endOffset` at the latest, or at the clean offset if that is
  /// higher: below it, `endOffset` may no longer be the boundary of a batch.
  CompletableFuture<LogRead> read(long offset, int maxBytes, long endOffset, Continuation then) {
    if (!state.isStale()) {
      return readChain(offset, maxBytes, endOffset, then);
    }
    // Only the writer compacts, so a node that is still the writer has missed no pass.
    return confirmLeadership
        .get()
        .thenComposeAsync(
            isLeader ->
                isLeader
                    ? readChain(offset, maxBytes, endOffset, then)
                    : completedFuture(
                        new LogRead.Failed(
                            "partition "
                                + state.id()
                                + " is compacted, and this node has lost contact with the metadata"
                                + " leader")),
            mayBlock);
  }

  private CompletableFuture<LogRead> readChain(
      long offset, int maxBytes, long endOffset, Continuation then) {
    long readableEnd = state.readableEnd();
    PartitionRecord record = state.record();
    long committed = Math.min(readableEnd, Math.max(endOffset, record.compaction().cleanOffset()));
    PVector<SegmentRecord> chain = record.chain();
    if (state.isDeleted()) {
      return completedFuture(new LogRead.Failed("partition " + state.id() + " is deleted"));
    }
    if (state.isStopped()) {
      return completedFuture(new LogRead.Failed("the node stopped"));
    }
    if (offset < state.logStartOffset()) {
      return completedFuture(outOfRange());
    }
    if (offset > Math.max(state.highWatermark(), state.logEndOffset())) {
      // A newer writer on another node may already have exposed this offset (I20).
      return confirmLeadership
          .get()
          .thenApply(isLeader -> isLeader ? outOfRange() : new LogRead.AtEnd(committed));
    }
    long from = SegmentChain.afterGap(chain, offset);
    if (from >= committed) {
      return completedFuture(new LogRead.AtEnd(committed));
    }
    SegmentRecord segment = SegmentChain.segmentOf(chain, from);
    long end = Math.min(committed, SegmentChain.endOf(segment, committed));
    return source
        .read(segment, from, end, maxBytes)
        .thenCompose(
            slice -> {
              LogRead read = found(slice, from);
              return read instanceof LogRead.Batches batches
                  ? then.apply(record, batches)
                  : completedFuture(read);
            })
        .exceptionallyCompose(
            failure -> {
              StoreException cause = SegmentSource.causeOf(failure);
              return state
                  .swaps()
                  .retryOr(
                      record,
                      from,
                      cause,
                      mayBlock,
                      () -> readChain(offset, maxBytes, endOffset, then),
                      () -> completedFuture(failed(cause, from, end)));
            });
  }

  private LogRead found(LogSlice slice, long offset) {
    if (slice.nextOffset() > offset) {
      return new LogRead.Batches(slice, slice.nextOffset());
    }
    slice.close();
    // An empty result would make the reader retry forever.
    return offset < state.logStartOffset()
        ? outOfRange()
        : new LogRead.Failed(
            "offset "
                + offset
                + " of partition "
                + state.id()
                + " is committed but cannot be read");
  }

  private LogRead failed(StoreException e, long offset, long endOffset) {
    if (offset < state.logStartOffset()) {
      return outOfRange(); // Retention deleted the segment during the read.
    }
    if (e.category() == StoreException.Category.DAMAGED) {
      long next = Math.min(endOffset, Math.max(offset + 1, e.readableFrom().orElse(endOffset)));
      return new LogRead.Damaged(next, String.valueOf(e.getMessage()));
    }
    return new LogRead.Failed(String.valueOf(e.getMessage()));
  }

  LogRead outOfRange() {
    return new LogRead.OutOfRange(state.logStartOffset(), state.logEndOffset());
  }

  /// See [PartitionLog#readableBytes].
  long readableBytes(long offset, long limitBytes) {
    long committed = state.readableEnd();
    PVector<SegmentRecord> chain = state.record().chain();
    long from = SegmentChain.afterGap(chain, offset);
    if (state.isDeleted() || offset < state.logStartOffset() || from >= committed) {
      return 0;
    }
    SegmentRecord segment = SegmentChain.segmentOf(chain, from);
    if (segment.isEvicted() || SegmentChain.endOf(segment, committed) < committed) {
      // Thousands of segments may follow, and measuring each would read its index file.
      return limitBytes;
    }
    try {
      return Math.min(source.replicas().bytesBetween(segment, from, committed), limitBytes);
    } catch (StoreException e) {
      // Ends the reader's wait, so that its read reports the error.
      return limitBytes;
    }
  }
}
