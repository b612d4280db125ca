package io.floe.storage.write;

import io.floe.model.batch.BatchHeader;
import io.floe.model.batch.ChainDigest;
import io.floe.storage.BatchRun;
import io.floe.storage.SegmentSpec;
import io.floe.storage.TailSlice;
import io.floe.storage.format.SegmentEnd;
import io.floe.storage.format.SparseIndex;
import io.floe.storage.read.MemorySlice;
import io.floe.storage.read.TailCache;
import io.floe.storage.read.TailChunk;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/// The appended end of a segment: copies batches into the tail cache, and keeps their index, digest
/// and boundaries.
///
/// Thread-safety: the appending thread calls [#copy] without a lock. Any thread may read the end.
/// Every other change needs the lock of the owning [SegmentTail].
final class AppendBuffer {
  private final SegmentSpec spec;
  private final TailCache cache;
  private final SparseIndex index;
  private final int indexIntervalBytes;
  private final BatchEnds ends;

  /// The header fields that the store assigns: base offset, length and epoch.
  private final ByteBuffer stamp = ByteBuffer.allocate(BatchHeader.MAGIC);

  private volatile long position;
  private volatile long endOffset;
  private volatile long digest;
  private long maxTimestamp = SparseIndex.NO_TIMESTAMP;
  private long indexedPosition = -1;

  AppendBuffer(
      SegmentSpec spec,
      TailCache cache,
      SparseIndex index,
      int indexIntervalBytes,
      SegmentEnd start) {
    this.spec = spec;
    this.cache = cache;
    this.index = index;
    this.indexIntervalBytes = indexIntervalBytes;
    this.ends = new BatchEnds(start.offset(), start.position(), start.digest());
    this.endOffset = start.offset();
    this.digest = start.digest();
    this.position = start.position();
  }

  long position() {
    return position;
  }

  long endOffset() {
    return endOffset;
  }

  long digest() {
    return digest;
  }

  /// Needs the lock, or its three parts may not match.
  SegmentEnd end() {
    return new SegmentEnd(endOffset, position, digest);
  }

  SparseIndex index() {
    return index;
  }

  /// Returns the number of offsets that the batches take.
  ///
  /// @throws IllegalArgumentException if a batch is incomplete or the offsets are not consecutive
  static long countRecords(ByteBuffer batches) {
    int at = batches.position();
    long records = 0;
    long next = 0;
    do {
      if (!BatchRun.isWhole(batches, at, batches.limit() - at)) {
        throw new IllegalArgumentException(
            "no whole batch with a record at byte "
                + (at - batches.position())
                + " of "
                + batches.remaining());
      }
      if (records > 0 && BatchHeader.baseOffset(batches, at) != next) {
        throw new IllegalArgumentException(
            "batch of offset "
                + BatchHeader.baseOffset(batches, at)
                + " follows one that ends at "
                + next);
      }
      records += BatchHeader.lastOffsetDelta(batches, at) + 1L;
      next = BatchHeader.nextOffset(batches, at);
      at += BatchHeader.sizeBytes(batches, at);
    } while (at < batches.limit());
    return records;
  }

  /// Copies the batches to position `from`. No other thread sees them before [#publish].
  void copy(ByteBuffer batches, long from, long baseOffset) {
    long to = from;
    long offset = baseOffset;
    int left = batches.remaining();
    for (int at = batches.position(); at < batches.limit(); ) {
      int sizeBytes = BatchHeader.sizeBytes(batches, at);
      stamp.putLong(0, offset);
      stamp.putInt(BatchHeader.LENGTH, batches.getInt(at + BatchHeader.LENGTH));
      stamp.putInt(BatchHeader.EPOCH, spec.epoch());
      int stamped = stamp.capacity();
      copyBytes(stamp, 0, stamped, to, left);
      copyBytes(batches, at + stamped, sizeBytes - stamped, to + stamped, left - stamped);
      offset += BatchHeader.lastOffsetDelta(batches, at) + 1L;
      to += sizeBytes;
      at += sizeBytes;
      left -= sizeBytes;
    }
  }

  private void copyBytes(ByteBuffer source, int start, int sizeBytes, long to, int neededBytes) {
    int done = 0;
    while (done < sizeBytes) {
      TailChunk chunk = cache.chunkToWrite(to + done, neededBytes - done);
      int at = (int) (to + done - chunk.position());
      int part = Math.min(sizeBytes - done, chunk.sizeBytes() - at);
      chunk.bytes.put(at, source, start + done, part);
      done += part;
    }
  }

  /// Moves the end past the copied batches in one step, so that one commit group takes them all.
  void publish(ByteBuffer batches, long from, long baseOffset) {
    long to = from;
    long offset = baseOffset;
    long running = digest;
    for (int at = batches.position(); at < batches.limit(); ) {
      int sizeBytes = BatchHeader.sizeBytes(batches, at);
      if (indexedPosition < 0 || to - indexedPosition >= indexIntervalBytes) {
        index.add(offset, to, running, maxTimestamp);
        indexedPosition = to;
      }
      maxTimestamp = Math.max(maxTimestamp, BatchHeader.maxTimestamp(batches, at));
      int crc = BatchHeader.crc(batches, at);
      running = ChainDigest.next(running, offset, spec.epoch(), sizeBytes, crc);
      offset += BatchHeader.lastOffsetDelta(batches, at) + 1L;
      to += sizeBytes;
      at += sizeBytes;
      if (ends.isAboutToGrow()) {
        ends.forgetBefore(cache.startPosition());
      }
      ends.add(offset, to, running);
    }
    digest = running;
    endOffset = offset;
    position = to;
  }

  /// Accounts for batches that a closed segment drops.
  void skipTo(long offset) {
    endOffset = offset;
  }

  /// See [OpenSegment#unsyncedSlice].
  @Nullable TailSlice slice(long fromOffset, int maxBytes) {

    int from = ends.find(fromOffset);
    if (fromOffset < spec.baseOffset() || from == BatchEnds.NO_BOUNDARY) {
      throw new IllegalArgumentException(
          "offset "
              + fromOffset
              + " is not a batch boundary of segment "
              + spec.id()
              + ", ["
              + spec.baseOffset()
              + ", "
              + endOffset
              + ")");
    }
    if (from == BatchEnds.FORGOTTEN) {
      return null;
    }
    long digestBefore = ends.digest(from);
    if (from == ends.last()) {
      return new TailSlice(
          new MemorySlice(List.of(), 0, 0, fromOffset), fromOffset, digestBefore, digestBefore);
    }
    long start = ends.position(from);
    TailChunk chunk = cache.chunkAt(start);
    if (chunk == null) {
      return null;
    }
    // A slice within one chunk can be sent without copying.
    long limit = Math.min(start + Math.max(0, maxBytes), chunk.endPosition());
    int to = Math.max(from + 1, ends.floorByPosition(limit));
    long end = ends.position(to);
    List<TailChunk> pinned = cache.pin(start, end);
    if (pinned == null) {
      return null;
    }
    return new TailSlice(
        new MemorySlice(pinned, start, (int) (end - start), ends.offset(to)),
        fromOffset,
        digestBefore,
        ends.digest(to));
  }

  OptionalLong digestAt(long offset) {
    int at = ends.find(offset);
    return at < 0 ? OptionalLong.empty() : OptionalLong.of(ends.digest(at));
  }

  /// Puts the bytes in [from, to) into a buffer.
  void copyTo(ByteBuffer target, long from, long to) {
    long at = from;
    while (at < to) {
      TailChunk chunk = unwrittenChunkAt(at);
      int sizeBytes = (int) (Math.min(to, chunk.endPosition()) - at);
      target.put(target.position(), chunk.bytes, (int) (at - chunk.position()), sizeBytes);
      target.position(target.position() + sizeBytes);
      at += sizeBytes;
    }
  }

  private TailChunk unwrittenChunkAt(long at) {
    TailChunk chunk = cache.chunkAt(at);
    if (chunk == null) {
      throw new IllegalStateException("segment " + spec.id() + " has no memory for position " + at);
    }
    return chunk;
  }

  /// Continues the index of a resumed segment.
  void resumeIndex(long maxTimestampSoFar) {
    maxTimestamp = maxTimestampSoFar;
    int entries = index.size();
    indexedPosition = entries == 0 ? -1 : index.get(entries - 1).position();
  }

  /// Forgets the batch boundaries before the end.
  void forgetBoundaries() {
    ends.reset(endOffset, position, digest);
  }
}
