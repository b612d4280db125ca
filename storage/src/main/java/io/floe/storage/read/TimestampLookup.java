package io.floe.storage.read;

import io.floe.model.LogSlice;
import io.floe.model.batch.CodecUnavailableException;
import io.floe.model.batch.TimestampSearch;
import io.floe.storage.OffsetRange;
import io.floe.storage.SegmentReads.Found;
import io.floe.storage.StoreException;
import io.floe.storage.format.SparseIndex;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/// One lookup by time in a segment.
///
/// The lookup first trusts the stored index and the batch headers. If [HeaderAudit] then finds a
/// wrong header shortly before the result, the lookup runs again on the corrected index and decodes
/// every batch that it passes.
///
/// The caller holds a pin of the segment. Thread-safety: none.
final class TimestampLookup {
  private final StoredSegment segment;
  private final StoredSegment.View view;
  private final SparseIndex index;
  private final long fromOffset;
  private final long endOffset;

  /// Considers the offsets in [`fromOffset`, `endOffset`).
  TimestampLookup(
      StoredSegment segment,
      StoredSegment.View view,
      SparseIndex index,
      long fromOffset,
      long endOffset) {
    this.segment = segment;
    this.view = view;
    this.index = index;
    this.fromOffset = Math.max(fromOffset, view.baseOffset());
    this.endOffset = Math.min(endOffset, view.endOffset());
  }

  /// See [SegmentReads#firstAtOrAfter(io.floe.model.SegmentId, long, long, long)].
  @Nullable Found firstAtOrAfter(long timestamp) throws IOException, StoreException {
    if (isEmpty()) {
      return null;
    }
    if (!segment.headerAudit.hasFoundWrongHeader()) {
      Found found = first(timestamp, index, true);
      if (segment.headerAudit.passes(view, index, found == null ? endOffset : found.offset() + 1)) {
        return found;
      }
    }
    return first(timestamp, segment.headerAudit.correctedIndex(view, index), false);
  }

  /// See [SegmentReads#maxTimestamp(io.floe.model.SegmentId, long, long)].
  @Nullable Found largest() throws IOException, StoreException {
    if (isEmpty()) {
      return null;
    }
    if (segment.headerAudit.passes(view, index, endOffset)) {
      Found found = largest(index, true);
      if (!segment.headerAudit.hasFoundWrongHeader()) {
        return found;
      }
    }
    return largest(segment.headerAudit.correctedIndex(view, index), false);
  }

  private boolean isEmpty() {
    return index.size() == 0 || fromOffset >= endOffset;
  }

  private @Nullable Found first(long timestamp, SparseIndex times, boolean trustsHeaders)
      throws IOException, StoreException {
    SparseIndex.Entry byTime = times.floorByTimestamp(timestamp);
    SparseIndex.Entry byOffset = index.floorByOffset(fromOffset);
    return run(
        TimestampSearch.firstAtOrAfter(timestamp, fromOffset, endOffset),
        byTime.offset() > byOffset.offset() ? byTime : byOffset,
        trustsHeaders);
  }

  private @Nullable Found largest(SparseIndex times, boolean trustsHeaders)
      throws IOException, StoreException {
    TimestampSearch search = TimestampSearch.largest(fromOffset, endOffset);
    if (fromOffset > view.baseOffset()) {
      // An index entry covers everything before it, including the records below fromOffset.
      return run(search, index.floorByOffset(fromOffset), trustsHeaders);
    }
    SparseIndex.Entry last = times.floorByOffset(endOffset - 1);
    Found afterLast = run(search, last, trustsHeaders);
    long before = last.maxTimestampBefore();
    if (before < 0 || (afterLast != null && afterLast.timestamp() > before)) {
      return afterLast;
    }
    Found found = first(before, times, trustsHeaders);
    if (found == null) {
      // A header claims a timestamp that no record has.
      segment.headerAudit.foundWrongHeader();
    }
    return found;
  }

  private @Nullable Found run(TimestampSearch search, SparseIndex.Entry from, boolean trustsHeaders)
      throws IOException, StoreException {
    HeaderWalk walk = new HeaderWalk(segment, from, view.endPosition());
    try {
      while (walk.offset() < endOffset && !search.isOver()) {
        refuseDamaged(walk.offset());
        if (!walk.peek()) {
          break;
        }
        if (walk.nextOffset() > fromOffset
            && (!trustsHeaders || search.wants(walk.batchMaxTimestamp()))) {
          searchBatch(search, walk);
        }
        walk.step();
      }
    } catch (StoreException e) {
      throw BatchReads.withResumeOffset(e, view, index, walk.offset());
    }
    return search.isFound() ? new Found(search.offset(), search.timestamp()) : null;
  }

  private void searchBatch(TimestampSearch search, HeaderWalk walk)
      throws IOException, StoreException {
    long to = walk.position() + walk.sizeBytes();
    try (LogSlice slice =
        BatchReads.slice(segment, walk.position(), walk.offset(), to, walk.nextOffset())) {
      ByteBuffer batch = slice.asBuffer();
      search.search(batch, batch.position());
    } catch (CodecUnavailableException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  private void refuseDamaged(long offset) throws StoreException {
    for (OffsetRange range : view.damaged()) {
      if (range.contains(offset)) {
        throw BatchReads.damaged(segment, range);
      }
    }
  }
}
