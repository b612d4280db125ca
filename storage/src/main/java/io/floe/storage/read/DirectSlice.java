package io.floe.storage.read;

import io.floe.model.LogSlice;
import io.floe.storage.io.AlignedMemory;
import io.floe.storage.io.channel.DirectOption;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.WritableByteChannel;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;

/// A slice that was read from its file with direct I/O, and checked.
///
/// Old records usually have one reader. Loading them into the page cache costs more CPU than the
/// rest of the fetch, and evicts what others need. Only the first large read of a range is direct,
/// so that further readers share the cache.
///
/// Source: ADR 39.
final class DirectSlice implements LogSlice {
  /// Smaller reads gain more from the kernel's read-ahead.
  private static final int BYTES_MIN = 256 << 10;

  private static final int BLOCK_BYTES = AlignedMemory.ALIGNMENT_BYTES;

  /// Holds what Kafka's consumers ask of a partition by default.
  private static final int BUFFER_BYTES = (1 << 20) + 2 * BLOCK_BYTES;

  /// Of the process. While slow readers hold them all, others use the page cache.
  static final int BUFFERS = 16;

  private static final Semaphore AVAILABLE = new Semaphore(BUFFERS);
  private static final ConcurrentLinkedDeque<ByteBuffer> FREE = new ConcurrentLinkedDeque<>();

  private final ByteBuffer buffer;
  private final ByteBuffer batches;
  private final long nextOffset;
  private boolean isClosed;

  private DirectSlice(ByteBuffer buffer, ByteBuffer batches, long nextOffset) {
    this.buffer = buffer;
    this.batches = batches;
    this.nextOffset = nextOffset;
  }

  /// Null if the range does not suit, or if anything fails: the read through the page cache then
  /// finds and reports the problem. The caller holds a pin of the segment.
  static @Nullable DirectSlice tryRead(StoredSegment segment, long from, long offset, long to) {
    long start = AlignedMemory.roundDown(from, BLOCK_BYTES);
    long length = AlignedMemory.roundUp(to, BLOCK_BYTES) - start;
    if (to - from < BYTES_MIN
        || length > BUFFER_BYTES
        || !segment.isFirstRead(Math.toIntExact(from / BYTES_MIN), Math.toIntExact(to / BYTES_MIN))
        || !AVAILABLE.tryAcquire()) {
      return null;
    }
    ByteBuffer buffer = null;
    DirectSlice slice = null;
    try {
      buffer = take().limit((int) length);
      if (read(segment, start, buffer) >= to - start) {
        ByteBuffer batches = buffer.slice((int) (from - start), (int) (to - from));
        FileCheck check = FileCheck.ofBytes(segment, from, offset, batches.duplicate());
        check.run();
        slice = check.position() == to ? new DirectSlice(buffer, batches, check.offset()) : null;
      }
      return slice;
    } catch (IOException | UnsupportedOperationException e) {
      return null;
    } finally {
      if (slice == null) {
        giveBack(buffer);
      }
    }
  }

  private static int read(StoredSegment segment, long start, ByteBuffer buffer) throws IOException {
    if (DirectOption.DIRECT == null) {
      return 0;
    }
    try (FileChannel file =
        FileChannel.open(segment.path, StandardOpenOption.READ, DirectOption.DIRECT)) {
      return file.read(buffer, start);
    }
  }

  private static ByteBuffer take() {
    ByteBuffer free = FREE.pollFirst();
    return free == null
        ? AlignedMemory.allocate(Arena.global(), BUFFER_BYTES).asByteBuffer()
        : free.clear();
  }

  private static void giveBack(@Nullable ByteBuffer buffer) {
    if (buffer != null) {
      FREE.addFirst(buffer);
    }
    AVAILABLE.release();
  }

  @Override
  public int sizeBytes() {
    return batches.capacity();
  }

  /// The buffers have a limit of their own, which makes no reader wait.
  @Override
  public int memoryBytes() {
    return 0;
  }

  @Override
  public long nextOffset() {
    return nextOffset;
  }

  @Override
  public long transferTo(long from, WritableByteChannel target) throws IOException {
    return target.write(asBuffer().position((int) Math.min(from, sizeBytes())));
  }

  @Override
  public ByteBuffer asBuffer() {
    if (isClosed) {
      throw new IllegalStateException("slice is closed");
    }
    return batches.asReadOnlyBuffer();
  }

  @Override
  public void close() {
    if (!isClosed) {
      isClosed = true;
      giveBack(buffer);
    }
  }
}
