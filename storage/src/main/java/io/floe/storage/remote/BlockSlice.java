package io.floe.storage.remote;

import io.floe.model.LogSlice;
import io.floe.model.batch.BatchHeader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.WritableByteChannel;

/// Batches of a cached block, which stays pinned until the slice is closed.
final class BlockSlice implements LogSlice {
  private final ByteBuffer bytes;
  private final long nextOffset;
  private final Runnable unpin;
  private boolean isClosed;

  /// See [SegmentReads#read]. The block has `offset`, which is below `endOffset`.
  BlockSlice(ByteBuffer block, long offset, long endOffset, int maxBytes, Runnable unpin) {
    int from = 0;
    while (BatchHeader.nextOffset(block, from) <= offset) {
      from += BatchHeader.sizeBytes(block, from);
    }
    int to = from;
    long next;
    do {
      next = BatchHeader.nextOffset(block, to);
      to += BatchHeader.sizeBytes(block, to);
    } while (to < block.limit()
        && BatchHeader.nextOffset(block, to) <= endOffset
        && to - from + BatchHeader.sizeBytes(block, to) <= maxBytes);
    this.bytes = block.slice(from, to - from).asReadOnlyBuffer();
    this.nextOffset = next;
    this.unpin = unpin;
  }

  @Override
  public int sizeBytes() {
    return bytes.capacity();
  }

  @Override
  public long nextOffset() {
    return nextOffset;
  }

  @Override
  public long transferTo(long from, WritableByteChannel target) throws IOException {
    return target.write(asBuffer().position(Math.toIntExact(from)));
  }

  @Override
  public ByteBuffer asBuffer() {
    if (isClosed) {
      throw new IllegalStateException("slice is closed");
    }
    return bytes.duplicate();
  }

  @Override
  public void close() {
    if (!isClosed) {
      isClosed = true;
      unpin.run();
    }
  }
}
