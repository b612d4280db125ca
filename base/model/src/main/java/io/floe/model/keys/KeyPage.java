package io.floe.model.keys;

import io.floe.model.batch.BatchHeader;
import io.floe.model.batch.BatchReader;
import io.floe.model.batch.RecordCursor;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;

/// The answer to a [KeyQuery].
///
/// @param nextOffset where the key's history continues. Without `hasMore` it is the end of the
///   partition's committed records during the read
/// @param batches an uncompressed batch for each record, in the order of offsets
public record KeyPage(long nextOffset, boolean hasMore, ByteBuffer batches) {
  /// Maps each record. The function also gets the record's leader epoch.
  public <T> List<T> map(BiFunction<RecordCursor, Integer, T> reading) {
    List<T> results = new ArrayList<>();
    BatchReader reader = new BatchReader(1);
    for (int at = batches.position();
        at < batches.limit();
        at += BatchHeader.sizeBytes(batches, at)) {
      for (RecordCursor record = reader.open(batches, at); record.next(); ) {
        results.add(reading.apply(record, BatchHeader.epoch(batches, at)));
      }
    }
    return results;
  }
}
