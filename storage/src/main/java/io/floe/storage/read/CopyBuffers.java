package io.floe.storage.read;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.stream.IntStream;

/// Memory for the copies that slices make, used again when they are closed. Left to the collector,
/// which does not count what lies outside of the heap, it would grow with what is read.
///
/// Kept are at most eight buffers of each power of two from 128 KiB to 4 MiB. Small copies, of
/// which an answer may hold thousands, lie on the heap.
///
/// Thread-safety: any thread. Ownership: whoever takes a buffer gives it back, once, or drops it.
final class CopyBuffers {
  private static final int HEAP_BYTES_MAX = 64 << 10;
  private static final int SMALLEST_BITS = 17;
  private static final int LARGEST_BITS = 22;
  private static final int KEPT = 8;

  private static final List<ArrayBlockingQueue<ByteBuffer>> FREE =
      IntStream.rangeClosed(SMALLEST_BITS, LARGEST_BITS)
          .mapToObj(bits -> new ArrayBlockingQueue<ByteBuffer>(KEPT))
          .toList();

  private CopyBuffers() {}

  /// A buffer whose limit is `sizeBytes`; its bytes are anything.
  static ByteBuffer take(int sizeBytes) {
    if (sizeBytes <= HEAP_BYTES_MAX) {
      return ByteBuffer.allocate(sizeBytes);
    }
    int bits = bits(sizeBytes);
    if (bits > LARGEST_BITS) {
      return ByteBuffer.allocateDirect(sizeBytes);
    }
    ByteBuffer free = free(bits).poll();
    return (free == null ? ByteBuffer.allocateDirect(1 << bits) : free.clear()).limit(sizeBytes);
  }

  static void give(ByteBuffer buffer) {
    int bits = bits(buffer.capacity());
    if (buffer.isDirect() && bits <= LARGEST_BITS) {
      // Full: the collector gets it.
      var _ = free(bits).offer(buffer);
    }
  }

  private static int bits(int sizeBytes) {
    return Math.max(SMALLEST_BITS, Integer.SIZE - Integer.numberOfLeadingZeros(sizeBytes - 1));
  }

  private static ArrayBlockingQueue<ByteBuffer> free(int bits) {
    return FREE.get(bits - SMALLEST_BITS);
  }
}
