package io.floe.gateway.kafka.fetch;

import io.floe.api.log.PartitionLog;
import io.floe.model.transaction.Isolation;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.protocol.Errors;

/// How far a request may read a partition: to the high watermark, or to the last stable offset.
final class ReadLimits {
  private ReadLimits() {}

  /// @param level a request's `isolation_level`
  /// @throws org.apache.kafka.common.errors.InvalidRequestException if there is no such level
  static Isolation isolation(byte level) {
    if (level == IsolationLevel.READ_COMMITTED.id()) {
      return Isolation.READ_COMMITTED;
    }
    if (level == IsolationLevel.READ_UNCOMMITTED.id()) {
      return Isolation.READ_UNCOMMITTED;
    }
    throw Errors.INVALID_REQUEST.exception("isolation_level is " + level + ", not 0 or 1");
  }

  static long end(PartitionLog log, Isolation isolation) {
    return isolation == Isolation.READ_COMMITTED ? log.lastStableOffset() : log.highWatermark();
  }

  static PartitionLog.Wait awaitBeyond(
      PartitionLog log, Isolation isolation, long offset, Runnable wake) {
    return isolation == Isolation.READ_COMMITTED
        ? log.awaitStableBeyond(offset, wake)
        : log.awaitBeyond(offset, wake);
  }

  /// As [PartitionLog#readableBytes], up to [#end].
  static long readableBytes(PartitionLog log, Isolation isolation, long offset, long limitBytes) {
    long highWatermark = log.highWatermark();
    long end = end(log, isolation);
    if (end >= highWatermark) {
      return log.readableBytes(offset, limitBytes);
    }
    if (offset >= end) {
      return 0;
    }
    long unstable = log.readableBytes(end, Long.MAX_VALUE);
    long all = log.readableBytes(offset, Long.MAX_VALUE);
    // The largest value stands for a range that spans segments.
    return all == Long.MAX_VALUE ? limitBytes : Math.clamp(all - unstable, 0, limitBytes);
  }
}
