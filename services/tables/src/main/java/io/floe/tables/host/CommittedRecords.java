package io.floe.tables.host;

import io.floe.model.PartitionId;
import io.floe.model.batch.BatchHeader;
import io.floe.model.batch.BatchReader;
import io.floe.model.batch.InvalidBatchException;
import io.floe.model.batch.RecordCursor;
import io.floe.model.transaction.VisibleBatches;
import java.nio.ByteBuffer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Reads what a `read_committed` consumer sees.
///
/// Thread-safety: none.
public final class CommittedRecords {
  private final TableHost host;
  private final BatchReader reader = new BatchReader(BatchReader.DECOMPRESSED_BYTES_MAX);

  /// How far a read came.
  ///
  /// @param obstacle what prevents reading at `nextOffset`: a loss or an outage
  public record Reached(long nextOffset, TableHost.@Nullable Read obstacle) {}

  public CommittedRecords(TableHost host) {
    this.host = host;
  }

  /// Makes one read, and shows its records in `[from, end)`.
  ///
  /// @param visitor takes a record, and says whether it wants another
  public Reached read(PartitionId partition, long from, long end, Predicate<RecordCursor> visitor) {
    TableHost.Read read = host.read(partition, from);
    if (!(read instanceof TableHost.Batches batches)) {
      return new Reached(from, read);
    }
    if (batches.nextOffset() <= from) {
      return new Reached(from, new TableHost.Unavailable("its new leader is not ready"));
    }
    VisibleBatches visible = VisibleBatches.of(batches.aborts());
    ByteBuffer bytes = batches.bytes();
    long next = from;
    for (int at = 0; at < bytes.limit() && next < end; at += BatchHeader.sizeBytes(bytes, at)) {
      if (visible.contains(bytes, at)) {
        try {
          RecordCursor record = reader.open(bytes, at);
          while (record.next() && record.offset() < end) {
            if (record.offset() >= from) {
              next = record.offset() + 1;
              if (!visitor.test(record)) {
                return new Reached(next, null);
              }
            }
          }
        } catch (InvalidBatchException e) {
          long after = BatchHeader.nextOffset(bytes, at);
          if (next < after) {
            return new Reached(
                next, new TableHost.Lost(after, "cannot be decoded: " + e.getMessage()));
          }
        }
      }
      next = Math.max(next, BatchHeader.nextOffset(bytes, at));
    }
    return new Reached(Math.min(end, batches.nextOffset()), null);
  }
}
