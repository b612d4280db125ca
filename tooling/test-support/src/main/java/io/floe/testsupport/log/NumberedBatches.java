package io.floe.testsupport.log;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.floe.model.batch.BatchBuilder;
import io.floe.model.batch.BatchReader;
import io.floe.model.batch.Compression;
import io.floe.model.batch.RecordCursor;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongUnaryOperator;

/// Batches in which each record's value is its offset.
final class NumberedBatches {
  private NumberedBatches() {}

  static BatchBuilder builder(Compression compression) {
    return new BatchBuilder(compression, Integer.MAX_VALUE);
  }

  /// Adds the offsets from `from` to before `to` to a batch that was begun.
  static ByteBuffer of(BatchBuilder begun, long from, long to, LongUnaryOperator timestampOf) {
    for (long offset = from; offset < to; offset++) {
      begun.append(timestampOf.applyAsLong(offset), null, UTF_8.encode(Long.toString(offset)));
    }
    return begun.build();
  }

  /// What compaction leaves of so many offsets: the records at the deltas that are kept, and an
  /// empty batch for the offsets after them.
  static List<ByteBuffer> compacted(long base, int offsets, List<Integer> kept) {
    ByteBuffer whole = of(builder(Compression.NONE).begin(base), base, base + offsets, _ -> 1);
    RecordCursor record = new BatchReader(1 << 20).open(whole, 0);
    BatchBuilder survivors = builder(Compression.NONE).begin(base);
    long end = base;
    while (record.next()) {
      if (kept.contains((int) (record.offset() - base))) {
        survivors.copy(record);
        end = record.offset() + 1;
      }
    }
    List<ByteBuffer> batches = new ArrayList<>();
    if (end > base) {
      batches.add(survivors.build());
    }
    if (end < base + offsets) {
      batches.add(builder(Compression.NONE).begin(end).buildEmpty((int) (base + offsets - end)));
    }
    return batches;
  }

  /// The values of any batches, as text.
  static List<String> values(List<StoredBatches.Batch> batches) {
    List<String> values = new ArrayList<>();
    BatchReader reader = new BatchReader(1 << 20);
    for (StoredBatches.Batch batch : batches) {
      RecordCursor cursor = reader.open(batch.bytes(), 0);
      while (cursor.next()) {
        ByteBuffer value = cursor.value();
        values.add(value == null ? "null" : UTF_8.decode(value).toString());
      }
    }
    return values;
  }
}
