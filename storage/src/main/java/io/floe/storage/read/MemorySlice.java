package io.floe.storage.read;

import io.floe.model.LogSlice;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.WritableByteChannel;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A slice that lies in chunks of the tail cache.
public final class MemorySlice implements LogSlice {
  private final List<TailChunk> chunks;
  private final long position;
  private final int sizeBytes;
  private final long nextOffset;
  private @Nullable ByteBuffer copy;
  private boolean isClosed;

  public MemorySlice(List<TailChunk> chunks, long position, int sizeBytes, long nextOffset) {
    this.chunks = chunks;
    this.position = position;
    this.sizeBytes = sizeBytes;
    this.nextOffset = nextOffset;
  }

  @Override
  public int sizeBytes() {
    return sizeBytes;
  }

  @Override
  public long nextOffset() {
    return nextOffset;
  }

  @Override
  public long transferTo(long from, WritableByteChannel target) throws IOException {
    refuseClosed();
    long done = 0;
    for (TailChunk chunk : chunks) {
      long start = position + from + done;
      if (start >= chunk.endPosition() || from + done >= sizeBytes) {
        continue;
      }
      ByteBuffer part = part(chunk, start);
      int written = target.write(part);
      done += written;
      if (part.hasRemaining()) {
        break;
      }
    }
    return done;
  }

  private ByteBuffer part(TailChunk chunk, long start) {
    long end = Math.min(position + sizeBytes, chunk.endPosition());
    return chunk.bytes.slice((int) (start - chunk.position()), (int) (end - start));
  }

  @Override
  public ByteBuffer asBuffer() {
    refuseClosed();
    if (sizeBytes == 0) {
      return ByteBuffer.allocate(0);
    }
    if (chunks.size() == 1) {
      return part(chunks.getFirst(), position).asReadOnlyBuffer();
    }
    ByteBuffer whole = copy;
    if (whole == null) {
      whole = CopyBuffers.take(sizeBytes);
      for (TailChunk chunk : chunks) {
        whole.put(part(chunk, position + whole.position()));
      }
      copy = whole.flip();
    }
    return whole.slice().asReadOnlyBuffer();
  }

  @Override
  public ByteBuffer[] asBuffers() {
    refuseClosed();
    ByteBuffer[] parts = new ByteBuffer[chunks.size()];
    long start = position;
    for (int i = 0; i < parts.length; i++) {
      parts[i] = part(chunks.get(i), start).asReadOnlyBuffer();
      start += parts[i].remaining();
    }
    return parts;
  }

  private void refuseClosed() {
    if (isClosed) {
      throw new IllegalStateException("slice is closed");
    }
  }

  @Override
  public void close() {
    if (!isClosed) {
      isClosed = true;
      if (copy != null) {
        CopyBuffers.give(copy);
      }
      chunks.forEach(TailChunk::release);
    }
  }
}
