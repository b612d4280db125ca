package io.floe.storage.read;

import io.floe.model.LogSlice;
import io.floe.storage.OffsetRange;
import io.floe.storage.SegmentReads;
import io.floe.storage.StoreException;
import io.floe.storage.format.SparseIndex;
import io.floe.storage.io.FileNames;
import java.io.IOException;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Reads whole batches of a pinned segment. It finds them by the sparse index and a short walk over
/// headers, and stops before damage. Slices come from memory or from the file.
///
/// Thread-safety: any thread.
final class BatchReads {
  private static final Logger LOG = LoggerFactory.getLogger(BatchReads.class);

  private BatchReads() {}

  /// Damage that was met on the way, not marked: the index knows the next place that is a batch.
  static StoreException withResumeOffset(
      StoreException e, StoredSegment.View view, SparseIndex index, long offset) {
    if (e.category() != StoreException.Category.DAMAGED || e.readableFrom().isPresent()) {
      return e;
    }
    return e.readableFrom(Math.min(index.nextOffset(offset), view.endOffset()));
  }

  static LogSlice read(
      StoredSegment segment,
      StoredSegment.View view,
      SparseIndex index,
      long offset,
      long endOffset,
      int maxBytes)
      throws IOException, StoreException {
    long end = readableTo(segment, view, offset, endOffset);
    if (offset >= end) {
      return new MemorySlice(List.of(), 0, 0, offset);
    }
    HeaderWalk walk = walkFrom(segment, view, index, offset);
    long start = walk.position();
    long startOffset = walk.offset();
    long limit = Math.min(view.endPosition(), start + Math.max(0, maxBytes));
    if (end == view.endOffset() && limit == view.endPosition()) {
      return slice(segment, start, startOffset, view.endPosition(), end);
    }
    walk.step();
    SparseIndex.Entry near = index.floorByPosition(limit);
    if (near.offset() > end) {
      near = index.floorByOffset(end);
    }
    if (near.position() > walk.position()) {
      walk = new HeaderWalk(segment, near, view.endPosition());
    }
    walkTo(walk, end, limit);
    return slice(segment, start, startOffset, walk.position(), walk.offset());
  }

  /// How far can be read from an offset: to the end, or to the next damage.
  private static long readableTo(
      StoredSegment segment, StoredSegment.View view, long offset, long endOffset)
      throws StoreException {
    if (offset < view.baseOffset()) {
      throw new IllegalArgumentException(
          "offset is " + offset + ", segment " + segment.id + " begins at " + view.baseOffset());
    }
    long end = Math.min(endOffset, view.endOffset());
    for (OffsetRange range : view.damaged()) {
      if (offset < end && range.contains(offset)) {
        throw damaged(segment, range);
      }
      if (range.from() > offset) {
        end = Math.min(end, range.from());
      }
    }
    return end;
  }

  /// Stands at the batch that holds an offset, which it has looked at.
  private static HeaderWalk walkFrom(
      StoredSegment segment, StoredSegment.View view, SparseIndex index, long offset)
      throws IOException, StoreException {
    HeaderWalk walk = new HeaderWalk(segment, index.floorByOffset(offset), view.endPosition());
    while (walk.peek() && walk.nextOffset() <= offset) {
      walk.step();
    }
    return walk;
  }

  /// See [SegmentReads#visitHeaders].
  static long visitHeaders(
      StoredSegment segment,
      StoredSegment.View view,
      SparseIndex index,
      long offset,
      long endOffset,
      SegmentReads.HeaderVisitor visitor)
      throws IOException, StoreException {
    long end = readableTo(segment, view, offset, endOffset);
    if (offset >= end) {
      return offset;
    }
    try {
      HeaderWalk walk = walkFrom(segment, view, index, offset);
      visitor.batch(walk.headerOrMarker());
      walk.step();
      visitTo(walk, end, visitor);
      return walk.offset();
    } catch (StoreException e) {
      throw withResumeOffset(e, view, index, offset);
    }
  }

  private static void visitTo(HeaderWalk walk, long end, SegmentReads.HeaderVisitor visitor)
      throws IOException, StoreException {
    try {
      while (walk.offset() < end && walk.peek() && walk.nextOffset() <= end) {
        visitor.batch(walk.headerOrMarker());
        walk.step();
      }
    } catch (StoreException e) {
      if (e.category() != StoreException.Category.DAMAGED) {
        throw e;
      }
      // What lies before is good; the visit that begins here will tell.
    }
  }

  private static void walkTo(HeaderWalk walk, long end, long limit)
      throws IOException, StoreException {
    try {
      while (walk.offset() < end
          && walk.peek()
          && walk.nextOffset() <= end
          && walk.position() + walk.sizeBytes() <= limit) {
        walk.step();
      }
    } catch (StoreException e) {
      if (e.category() != StoreException.Category.DAMAGED) {
        throw e;
      }
      // What lies before is good; the read that begins here will tell.
      LOG.atWarn().addKeyValue("offset", walk.offset()).log("read ends early: {}", e.getMessage());
    }
  }

  static StoreException damaged(StoredSegment segment, OffsetRange range) {
    return new StoreException(
            StoreException.Category.DAMAGED,
            "offsets ["
                + range.from()
                + ", "
                + range.to()
                + ") of "
                + segment.path
                + " are damaged")
        .readableFrom(range.to());
  }

  /// Whole batches, from memory or from the file; fewer than wanted when the file has not got all
  /// of them yet, or when one of them is not what was written.
  static LogSlice slice(StoredSegment segment, long from, long offset, long to, long nextOffset)
      throws IOException, StoreException {
    List<TailChunk> pinned = segment.cache.pin(from, to);
    if (pinned != null) {
      return new MemorySlice(pinned, from, Math.toIntExact(to - from), nextOffset);
    }
    // Asked for after the look into memory: what has left it was written before.
    StoredSegment.Written written = segment.written();
    if (from >= written.endPosition()) {
      // Neither here nor there: a deletion has dropped the memory meanwhile. That is no damage.
      throw new StoreException(
          StoreException.Category.IO, "segment " + segment.id + " is being deleted");
    }
    if (to > written.endPosition()) {
      return slice(segment, from, offset, written.endPosition(), written.endOffset());
    }
    if (segment.isUnreadable(from, to)) {
      throw new StoreException(
          StoreException.Category.UNREADABLE,
          "the disk could not read " + segment.path + " behind position " + from);
    }
    if (segment.isChecked(from, to)) {
      return fileSlice(segment, from, to, nextOffset);
    }
    return checkedSlice(segment, from, offset, to, written.endPosition());
  }

  private static LogSlice checkedSlice(
      StoredSegment segment, long from, long offset, long to, long writtenPosition)
      throws IOException, StoreException {
    try (FileCheck check = new FileCheck(segment, from, offset, to)) {
      try {
        check.run();
      } catch (IOException e) {
        if (FileNames.isDiskError(e)) {
          segment.couldNotRead(check.position(), to);
        }
        if (check.position() == from) {
          throw e;
        }
        // What lies before is good; the read that begins there will tell.
      }
      if (check.position() > from) {
        segment.checked(from, check.position());
        return fileSlice(segment, from, check.position(), check.offset());
      }
      StoreException damage =
          new StoreException(
              StoreException.Category.DAMAGED,
              "the batch of offset "
                  + offset
                  + " at position "
                  + from
                  + " of "
                  + segment.path
                  + " is not what was written");
      long behind = check.offsetBehind(writtenPosition);
      throw behind < 0 ? damage : damage.readableFrom(behind);
    }
  }

  private static LogSlice fileSlice(StoredSegment segment, long from, long to, long nextOffset) {
    segment.pinAgain();
    return new FileSlice(segment, from, Math.toIntExact(to - from), nextOffset);
  }
}
