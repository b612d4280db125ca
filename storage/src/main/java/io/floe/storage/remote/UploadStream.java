package io.floe.storage.remote;

import io.floe.model.LogSlice;
import io.floe.storage.OffsetRange;
import io.floe.storage.StoreException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/// The second pass of an upload: the bytes of the object, one slice at a time. The object store
/// compares them with the checksum of the first pass.
///
/// Thread-safety: none.
final class UploadStream extends InputStream {
  private final UploadSource source;
  private final Queue<OffsetRange> ranges;
  private final ByteBuffer footer;
  private ByteBuffer current = ByteBuffer.allocate(0);
  private @Nullable LogSlice slice;
  private long offset;

  UploadStream(UploadSource source, List<OffsetRange> ranges, byte[] footer) {
    this.source = source;
    this.ranges = new ArrayDeque<>(ranges);
    this.footer = ByteBuffer.wrap(footer);
  }

  @Override
  public int read() throws IOException {
    return hasMore() ? Byte.toUnsignedInt(current.get()) : -1;
  }

  @Override
  public int read(byte[] target, int start, int length) throws IOException {
    if (!hasMore()) {
      return -1;
    }
    int sizeBytes = Math.min(length, current.remaining());
    current.get(target, start, sizeBytes);
    return sizeBytes;
  }

  private boolean hasMore() throws IOException {
    if (!current.hasRemaining()) {
      close();
      current = next();
    }
    return current.hasRemaining();
  }

  private ByteBuffer next() throws IOException {
    OffsetRange range = ranges.peek();
    if (range == null) {
      return footer;
    }
    try {
      LogSlice read = source.read(Math.max(offset, range.from()), range.to());
      slice = read;
      offset = read.nextOffset();
      if (offset >= range.to()) {
        ranges.remove();
      }
      return read.asBuffer().duplicate();
    } catch (StoreException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  @Override
  public void close() {
    if (slice != null) {
      slice.close();
      slice = null;
    }
  }
}
