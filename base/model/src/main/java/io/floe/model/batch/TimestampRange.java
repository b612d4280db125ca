package io.floe.model.batch;

import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/// The smallest and the largest timestamp of a batch's records, in milliseconds since the epoch.
public record TimestampRange(long min, long max) {

  /// Decodes the batch at `position`. Returns null when it has no records or they cannot be
  /// decoded.
  ///
  /// Errors: [CodecUnavailableException].
  public static @Nullable TimestampRange ofRecords(ByteBuffer buffer, int position) {
    if (BatchHeader.recordCount(buffer, position) == 0) {
      return null;
    }
    try {
      return SharedReaders.read(buffer, position, TimestampRange::of);
    } catch (InvalidBatchException e) {
      return null;
    }
  }

  private static TimestampRange of(RecordCursor cursor) {
    long min = Long.MAX_VALUE;
    long max = Long.MIN_VALUE;
    while (cursor.next()) {
      min = Math.min(min, cursor.timestamp());
      max = Math.max(max, cursor.timestamp());
    }
    return new TimestampRange(min, max);
  }
}
