package io.floe.mirror.verify;

import io.floe.model.batch.RecordHeader;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import org.apache.kafka.common.header.Header;
import org.jspecify.annotations.Nullable;

/// The records of one side of a partition, in the order of their offsets.
interface RecordReader {
  /// What a consumer sees of a record.
  record Entry(
      long offset,
      long timestamp,
      boolean isLogAppendTime,
      @Nullable ByteBuffer key,
      @Nullable ByteBuffer value,
      List<RecordHeader> headers) {}

  /// Retention has deleted the next record.
  final class LogStartMoved extends RuntimeException {
    private static final long serialVersionUID = 1;

    LogStartMoved() {
      super(null, null, false, false);
    }
  }

  /// Reads from `from`, inclusive, to `to` from now on.
  void seek(long from, long to);

  /// Null at the end of the range.
  @Nullable Entry next();

  static List<RecordHeader> headers(Header[] headers) {
    return Arrays.stream(headers)
        .map(
            each ->
                new RecordHeader(
                    each.key(), each.value() == null ? null : ByteBuffer.wrap(each.value())))
        .toList();
  }
}
