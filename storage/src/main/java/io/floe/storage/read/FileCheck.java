package io.floe.storage.read;

import io.floe.model.batch.BatchHeader;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/// Compares batches in a segment's file with their checksums, before anybody gets them. A disk may
/// give back other bytes than it got and say nothing, and not every reader can tell: neither a
/// committed offset nor what a Walrus client is sent has a checksum of its own.
///
/// The caller holds a pin of the segment. Thread-safety: none.
final class FileCheck implements AutoCloseable {
  private static final int WINDOW_BYTES = 256 << 10;

  private final StoredSegment segment;
  private long limit;
  private final ByteBuffer window;
  private final CRC32C crc = new CRC32C();
  private long windowStart;
  private int windowLength;

  private long position;
  private long offset;

  // Of the batch that was looked at last; a size of 0 is none.

  private long sizeBytes;
  private long baseOffset;
  private long nextOffset;

  /// Begins at a batch.
  ///
  /// @param limit position where a batch ends
  FileCheck(StoredSegment segment, long position, long offset, long limit) {
    this.segment = segment;
    this.position = position;
    this.offset = offset;
    this.limit = limit;
    this.window = CopyBuffers.take((int) Math.min(WINDOW_BYTES, limit - position));
  }

  /// Where the first batch lies that is not what was written, or the limit.
  long position() {
    return position;
  }

  /// Offset that the batch at the position must have.
  long offset() {
    return offset;
  }

  /// Steps over all batches that are what was written.
  void run() throws IOException {
    while (position < limit && isGood(position) && baseOffset == offset) {
      if (sizeBytes == BatchHeader.SIZE_BYTES) {
        segment.foundEmptyBatch(position);
      }
      position += sizeBytes;
      offset = nextOffset;
    }
  }

  /// Offset of the batch behind the bad one at the position, if that one's header leads there; else
  /// -1.
  ///
  /// @param newLimit where the file ends
  long offsetBehind(long newLimit) throws IOException {
    limit = newLimit;
    boolean isThere = sizeBytes > 0 && position + sizeBytes < limit;
    return isThere && isGood(position + sizeBytes) && baseOffset > offset ? baseOffset : -1;
  }

  private boolean isGood(long at) throws IOException {
    sizeBytes = 0;
    if (limit - at < BatchHeader.SIZE_BYTES) {
      return false;
    }
    int header = load(at, BatchHeader.SIZE_BYTES);
    long size = (long) window.getInt(header + BatchHeader.LENGTH) + BatchHeader.LENGTH_PREFIX_BYTES;
    if (size < BatchHeader.SIZE_BYTES || size > limit - at) {
      return false;
    }
    sizeBytes = size;
    baseOffset = BatchHeader.baseOffset(window, header);
    nextOffset = BatchHeader.nextOffset(window, header);
    int wanted = BatchHeader.crc(window, header);
    crc.reset();
    long done = at + BatchHeader.ATTRIBUTES;
    while (done < at + size) {
      int from = load(done, 1);
      int part = (int) Math.min(at + size - done, windowLength - from);
      crc.update(window.limit(from + part).position(from));
      window.clear();
      done += part;
    }
    return (int) crc.getValue() == wanted;
  }

  /// Makes bytes available in the window.
  ///
  /// @return where they begin there
  private int load(long at, int bytes) throws IOException {
    if (at < windowStart || at + bytes > windowStart + windowLength) {
      window.clear();
      windowStart = at;
      while (window.hasRemaining()) {
        if (segment.channel().read(window, windowStart + window.position()) < 0) {
          break;
        }
      }
      windowLength = window.position();
      window.clear();
      if (windowLength < bytes) {
        throw new EOFException(segment.path + " ends before position " + (at + bytes));
      }
    }
    return (int) (at - windowStart);
  }

  @Override
  public void close() {
    CopyBuffers.give(window);
  }
}
