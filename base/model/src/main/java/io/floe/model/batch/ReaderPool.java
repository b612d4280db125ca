package io.floe.model.batch;

import java.nio.ByteBuffer;
import java.util.Deque;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.Semaphore;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Reads untrusted batches within one memory bound, however many threads call it.
///
/// At most [SharedReaders#CONCURRENCY] batches are read at once, each decompressed into a reused
/// buffer of up to [SharedReaders#POOLED_BYTES_MAX]. A batch that needs more is decompressed again
/// into a temporary buffer of up to [BatchReader#DECOMPRESSED_BYTES_MAX], and only one such buffer
/// exists at a time.
///
/// Thread-safety: any thread. A call may wait for other calls.
final class ReaderPool {
  private final Semaphore pooled = new Semaphore(SharedReaders.CONCURRENCY, true);
  private final Semaphore oversized = new Semaphore(1, true);

  /// Last in, first out: the buffer that was used last is most likely still in a cache.
  private final Deque<BatchReader> idle = new ConcurrentLinkedDeque<>();

  /// As [SharedReaders#read].
  <T extends @Nullable Object> T read(
      ByteBuffer buffer, int position, Function<RecordCursor, T> reading) {
    try {
      return readPooled(buffer, position, reading);
    } catch (InvalidBatchException e) {
      if (!e.field().equals(Decompressor.SIZE_FIELD)) {
        throw e;
      }
    }
    oversized.acquireUninterruptibly();
    try {
      return reading.apply(
          new BatchReader(BatchReader.DECOMPRESSED_BYTES_MAX).open(buffer, position));
    } finally {
      oversized.release();
    }
  }

  private <T extends @Nullable Object> T readPooled(
      ByteBuffer buffer, int position, Function<RecordCursor, T> reading) {
    pooled.acquireUninterruptibly();
    try {
      BatchReader last = idle.poll();
      BatchReader reader = last == null ? new BatchReader(SharedReaders.POOLED_BYTES_MAX) : last;
      try {
        return reading.apply(reader.open(buffer, position));
      } finally {
        idle.push(reader);
      }
    } finally {
      pooled.release();
    }
  }
}
