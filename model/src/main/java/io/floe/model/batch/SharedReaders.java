package io.floe.model.batch;

import java.nio.ByteBuffer;
import java.util.Deque;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.Semaphore;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Reads untrusted batches within one memory bound for the whole process, however many threads call
/// it.
///
/// At most [#CONCURRENCY] batches are decompressed at once, each into a reused buffer of up to
/// [#POOLED_BYTES_MAX]. A batch that needs more is decompressed again into a temporary buffer of up
/// to [BatchReader#DECOMPRESSED_BYTES_MAX], and only one such buffer exists at a time.
///
/// Thread-safety: any thread. A call with a compressed batch may wait for other calls; a call with
/// an uncompressed batch never waits.
public final class SharedReaders {
  /// Batches that are decompressed at once. Decompression only needs a processor.
  public static final int CONCURRENCY =
      Math.max(2, Math.min(Runtime.getRuntime().availableProcessors(), 8));

  /// Eight times the largest batch that Kafka's producers build by default.
  static final int POOLED_BYTES_MAX = 8 << 20;

  private static final Semaphore POOLED = new Semaphore(CONCURRENCY, true);
  private static final Semaphore OVERSIZED = new Semaphore(1, true);

  /// Last in, first out: the buffer that was used last is most likely still in a cache.
  private static final Deque<BatchReader> IDLE = new ConcurrentLinkedDeque<>();

  private SharedReaders() {}

  /// Applies `reading` to the records of the batch at `position`.
  ///
  /// Ownership: the cursor and its slices are valid only during `reading`, which must not block.
  ///
  /// Errors: [InvalidBatchException], [CodecUnavailableException].
  public static <T extends @Nullable Object> T read(
      ByteBuffer buffer, int position, Function<RecordCursor, T> reading) {
    if (!BatchHeader.isCompressed(buffer, position)) {
      return reading.apply(new BatchReader(1).open(buffer, position));
    }
    try {
      return readPooled(buffer, position, reading);
    } catch (InvalidBatchException e) {
      if (!e.field().equals(Decompressor.SIZE_FIELD)) {
        throw e;
      }
    }
    OVERSIZED.acquireUninterruptibly();
    try {
      return reading.apply(
          new BatchReader(BatchReader.DECOMPRESSED_BYTES_MAX).open(buffer, position));
    } finally {
      OVERSIZED.release();
    }
  }

  private static <T extends @Nullable Object> T readPooled(
      ByteBuffer buffer, int position, Function<RecordCursor, T> reading) {
    POOLED.acquireUninterruptibly();
    try {
      BatchReader idle = IDLE.poll();
      BatchReader reader = idle == null ? new BatchReader(POOLED_BYTES_MAX) : idle;
      try {
        return reading.apply(reader.open(buffer, position));
      } finally {
        IDLE.push(reader);
      }
    } finally {
      POOLED.release();
    }
  }
}
