package io.floe.storage.read;

import io.floe.model.batch.BatchHeader;
import io.floe.model.batch.ChainDigest;
import io.floe.model.batch.MarkerBatch;
import io.floe.storage.StoreException;
import io.floe.storage.format.SparseIndex;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Steps from batch header to batch header through verified bytes, in memory where they are, else
/// in the file.
///
/// The caller holds a pin of the segment. Thread-safety: none.
final class HeaderWalk {
  private static final int WINDOW_BYTES = 16 << 10;

  private final StoredSegment segment;
  private final long limit;
  private final ByteBuffer header = ByteBuffer.allocate(BatchHeader.SIZE_BYTES);
  private @Nullable ByteBuffer window;
  private long windowStart;
  private int windowLength;

  private long position;
  private long offset;
  private long digest;
  private long maxTimestamp;

  private int sizeBytes;
  private long nextOffset;
  private long batchMaxTimestamp;

  /// Starts at an index entry.
  ///
  /// @param limit position where the readable bytes end
  HeaderWalk(StoredSegment segment, SparseIndex.Entry entry, long limit) {
    this.segment = segment;
    this.limit = limit;
    this.position = entry.position();
    this.offset = entry.offset();
    this.digest = entry.digest();
    this.maxTimestamp = entry.maxTimestampBefore();
  }

  /// The current batch's header, but all of a marker, whose record tells a commit from an abort.
  ///
  /// Errors: DAMAGED when a marker does not match its checksum.
  ByteBuffer headerOrMarker() throws IOException, StoreException {
    if (!BatchHeader.isControl(header, 0)) {
      return header;
    }
    ByteBuffer marker = ByteBuffer.allocate(MarkerBatch.SIZE_BYTES);
    if (sizeBytes == MarkerBatch.SIZE_BYTES) {
      read(marker);
      if (MarkerBatch.isIntact(marker, 0)) {
        return marker;
      }
    }
    throw new StoreException(
            StoreException.Category.DAMAGED,
            segment.path + " at position " + position + " has a damaged transaction marker")
        .readableFrom(nextOffset);
  }

  /// Position of the current batch.
  long position() {
    return position;
  }

  /// Base offset of the current batch.
  long offset() {
    return offset;
  }

  /// Digest of what lies before the current batch.
  long digest() {
    return digest;
  }

  /// Largest timestamp before the current batch.
  long maxTimestamp() {
    return maxTimestamp;
  }

  int sizeBytes() {
    return sizeBytes;
  }

  long nextOffset() {
    return nextOffset;
  }

  long batchMaxTimestamp() {
    return batchMaxTimestamp;
  }

  /// Reads the header at the position. False at the limit.
  boolean peek() throws IOException, StoreException {
    if (position >= limit) {
      return false;
    }
    read(header);
    sizeBytes = BatchHeader.sizeBytes(header, 0);
    nextOffset = BatchHeader.nextOffset(header, 0);
    batchMaxTimestamp = BatchHeader.maxTimestamp(header, 0);
    boolean isSane =
        sizeBytes >= BatchHeader.SIZE_BYTES
            && BatchHeader.baseOffset(header, 0) == offset
            && nextOffset > offset
            && position + sizeBytes <= limit;
    if (!isSane) {
      throw new StoreException(
          StoreException.Category.DAMAGED,
          segment.path
              + " at position "
              + position
              + " does not hold the batch of offset "
              + offset);
    }
    return true;
  }

  /// Goes behind the batch that was looked at.
  void step() {
    digest =
        ChainDigest.next(
            digest, offset, BatchHeader.epoch(header, 0), sizeBytes, BatchHeader.crc(header, 0));
    maxTimestamp = Math.max(maxTimestamp, batchMaxTimestamp);
    position += sizeBytes;
    offset = nextOffset;
  }

  /// Fills a buffer from the position.
  private void read(ByteBuffer target) throws IOException, StoreException {
    int length = target.capacity();
    long end = position + length;
    ByteBuffer loaded = window;
    if (loaded != null && position >= windowStart && end <= windowStart + windowLength) {
      target.put(0, loaded, (int) (position - windowStart), length);
      return;
    }
    List<TailChunk> pinned = segment.cache.pin(position, end);
    if (pinned != null) {
      copy(pinned, position, target);
      return;
    }
    if (loaded == null) {
      // On the heap: there is one for each fetch, and direct memory waits for a collection.
      loaded = ByteBuffer.allocate(WINDOW_BYTES);
      window = loaded;
    }
    loaded.clear();
    windowStart = position;
    // Before the read: what the file gets meanwhile may be half there.
    long written = segment.written().endPosition();
    int read = 0;
    while (loaded.hasRemaining() && read >= 0) {
      read = segment.channel().read(loaded, windowStart + loaded.position());
    }
    windowLength = (int) Math.min(loaded.position(), written - windowStart);
    if (windowLength < length) {
      throw new StoreException(
          StoreException.Category.DAMAGED,
          segment.path + " ends at position " + (windowStart + windowLength));
    }
    target.put(0, loaded, 0, length);
  }

  /// Copies from pinned chunks into the whole of a buffer and releases them.
  static void copy(List<TailChunk> pinned, long from, ByteBuffer target) {
    int done = 0;
    for (TailChunk chunk : pinned) {
      int at = (int) (from + done - chunk.position());
      int part = Math.min(target.capacity() - done, chunk.sizeBytes() - at);
      target.put(done, chunk.bytes, at, part);
      done += part;
      chunk.release();
    }
  }
}
