package io.floe.model.batch;

import java.nio.ByteBuffer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Reads untrusted batches within one memory bound for the whole process: that of a [ReaderPool].
///
/// Thread-safety: any thread. A call with a compressed batch may wait for other calls; a call with
/// an uncompressed batch never waits.
public final class SharedReaders {
  /// Batches that are decompressed at once. Decompression only needs a processor.
  public static final int CONCURRENCY =
      Math.max(2, Math.min(Runtime.getRuntime().availableProcessors(), 8));

  /// Eight times the largest batch that Kafka's producers build by default.
  static final int POOLED_BYTES_MAX = 8 << 20;

  private static final ReaderPool POOL = new ReaderPool();

  /// For recompressing and for decoding values, which must not delay other batches.
  static final ReaderPool SLOW = new ReaderPool();

  private SharedReaders() {}

  /// Applies `reading` to the records of the batch at `position`.
  ///
  /// Ownership: the cursor and its slices are valid only during `reading`, which must not block.
  ///
  /// Errors: [InvalidBatchException], [CodecUnavailableException].
  public static <T extends @Nullable Object> T read(
      ByteBuffer buffer, int position, Function<RecordCursor, T> reading) {
    return BatchHeader.isCompressed(buffer, position)
        ? POOL.read(buffer, position, reading)
        : reading.apply(new BatchReader(1).open(buffer, position));
  }
}
