package io.floe.storage.read;

import io.floe.model.LogSlice;
import io.floe.storage.io.FileNames;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.WritableByteChannel;
import org.jspecify.annotations.Nullable;

/// A slice that lies in a segment's file, which it pins until it is closed or detached.
final class FileSlice implements LogSlice {
  private final StoredSegment segment;
  private final long position;
  private final int sizeBytes;
  private final long nextOffset;
  private @Nullable ByteBuffer copy;
  private boolean isDetached;
  private boolean isClosed;

  /// Takes over one pin of the segment.
  FileSlice(StoredSegment segment, long position, int sizeBytes, long nextOffset) {
    this.segment = segment;
    this.position = position;
    this.sizeBytes = sizeBytes;
    this.nextOffset = nextOffset;
  }

  @Override
  public int sizeBytes() {
    return sizeBytes;
  }

  @Override
  public int memoryBytes() {
    return copy == null ? 0 : sizeBytes;
  }

  @Override
  public boolean mayHaveEmptyRun() {
    return segment.mayHaveEmptyRun(position, position + sizeBytes);
  }

  @Override
  public long nextOffset() {
    return nextOffset;
  }

  @Override
  public long transferTo(long from, WritableByteChannel target) throws IOException {
    refuseClosed();
    if (from >= sizeBytes) {
      return 0;
    }
    if (isDetached) {
      return target.write(asBuffer().position((int) from));
    }
    if (!segment.trySend(position + sizeBytes)) {
      throw ended();
    }
    // Asked for each time: an interrupted reader closes the channel for all of them.
    FileChannel channel = segment.channel();
    long sent;
    try {
      sent = channel.transferTo(position + from, sizeBytes - from, target);
    } catch (IOException e) {
      // Most errors here are those of a client that went away.
      if (FileNames.isDiskError(e)) {
        segment.couldNotRead(position, position + sizeBytes);
      }
      throw e;
    }
    if (sent == 0 && channel.size() < position + sizeBytes) {
      // A recovered segment can be sealed below what was readable; the caller would ask for ever.
      throw ended();
    }
    return sent;
  }

  private EOFException ended() {
    return new EOFException(segment.path + " ends before position " + (position + sizeBytes));
  }

  @Override
  public ByteBuffer asBuffer() throws IOException {
    refuseClosed();
    ByteBuffer read = copy;
    if (read != null) {
      return read.slice().asReadOnlyBuffer();
    }
    read = CopyBuffers.take(sizeBytes);
    try {
      FileChannel channel = segment.channel();
      while (read.hasRemaining()) {
        if (channel.read(read, position + read.position()) < 0) {
          throw ended();
        }
      }
    } catch (IOException e) {
      if (FileNames.isDiskError(e)) {
        segment.couldNotRead(position, position + sizeBytes);
      }
      throw e;
    }
    copy = read.flip();
    return read.slice().asReadOnlyBuffer();
  }

  /// Reads the bytes into memory and unpins the file, so that it can be closed. Closes the slice if
  /// that fails.
  void detach() throws IOException {
    try {
      var _ = asBuffer();
    } catch (IOException e) {
      close();
      throw e;
    }
    isDetached = true;
    segment.unpin();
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
      if (!isDetached) {
        segment.unpin();
      }
    }
  }
}
