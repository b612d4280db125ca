package io.floe.model.share;

import java.util.function.LongUnaryOperator;

/// The records that a fetch could acquire in one share partition, and the part of the log whose
/// bytes count toward its `fetch.min.bytes`.
///
/// Records that were appended since the last scan do not count. The fetch would otherwise end its
/// wait for bytes that it then does not acquire.
///
/// @param count at least 1, and at most the fetch's limit
/// @param endOffset [#LOG_END] if that limit is reached or the window is full: no further record
///   can join these, so the rest of the log counts, as in Kafka
public record EligibleRecords(int count, long firstOffset, long endOffset) {
  static final long LOG_END = Long.MAX_VALUE;

  /// The bytes that count.
  ///
  /// @param bytesFrom the log's bytes from an offset on; it may stop counting at `bytesMax`
  public long sizeBytes(LongUnaryOperator bytesFrom, int bytesMax) {
    long bytes = bytesFrom.applyAsLong(firstOffset);
    return endOffset == LOG_END || bytes >= bytesMax
        ? bytes
        : Math.max(0, bytes - bytesFrom.applyAsLong(endOffset));
  }
}
