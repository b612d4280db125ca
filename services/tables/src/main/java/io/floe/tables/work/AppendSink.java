package io.floe.tables.work;

import io.floe.model.batch.BatchBuilder;
import io.floe.model.batch.BatchReader;
import io.floe.model.batch.Compression;
import io.floe.model.batch.RecordCursor;
import io.floe.tables.rows.Columns;
import io.floe.tables.rows.Row;
import io.floe.tables.rows.RowConverter;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.apache.iceberg.AppendFiles;
import org.apache.iceberg.SnapshotUpdate;

/// Writes a row for each record, to a file for its day.
///
/// An open file holds a row group in memory, so only a few days have one. The records of other days
/// wait until the round ends. Closing a file for each new day would instead make a file of nearly
/// every record whose timestamps are scattered.
final class AppendSink extends RowSink {
  private static final int OPEN_MAX = 4;
  private static final int WAITING_DAYS_MAX = 4_000;
  private static final long WAITING_BYTES_MAX = 32 << 20;
  private static final int ENTRY_BYTES = 48;

  /// A record, as a batch of its own.
  @SuppressWarnings("ArrayRecordComponent") // It is never compared.
  private record Waiting(int partition, byte[] batch) {}

  private final int timestampColumn;
  private final Map<Optional<Integer>, List<Waiting>> waiting = new LinkedHashMap<>();
  private final BatchBuilder builder = new BatchBuilder(Compression.NONE, 1 << 10);
  private long waitingBytes;

  AppendSink(TableVersion table) {
    super(table);
    timestampColumn = Columns.position(Columns.TIMESTAMP, table.base.schema());
  }

  @Override
  boolean add(int partition, RecordCursor record, Predicate<RowConverter.Change> accepts) {
    Row row = convert(partition, record, accepts);
    if (row.kind() == Row.Kind.DEFERRED) {
      return false;
    }
    Optional<Integer> day =
        Optional.ofNullable(row.values().get(timestampColumn, Long.class))
            .map(micros -> (int) TimeUnit.MICROSECONDS.toDays(micros));
    if (open.size() < OPEN_MAX || open.containsKey(day)) {
      write(day, row);
    } else {
      ByteBuffer batch = builder.begin(record.offset()).copy(record).build();
      byte[] copy = new byte[batch.remaining()];
      batch.get(copy);
      waiting.computeIfAbsent(day, _ -> new ArrayList<>()).add(new Waiting(partition, copy));
      waitingBytes += copy.length + ENTRY_BYTES;
    }
    return true;
  }

  @Override
  boolean isFull() {
    return super.isFull()
        || waitingBytes >= WAITING_BYTES_MAX
        || waiting.size() >= WAITING_DAYS_MAX;
  }

  @Override
  SnapshotUpdate<?> finish() {
    closeFiles();
    BatchReader reader = new BatchReader(BatchReader.DECOMPRESSED_BYTES_MAX);
    waiting.forEach(
        (day, records) -> {
          for (Waiting each : records) {
            RecordCursor record = reader.open(ByteBuffer.wrap(each.batch()), 0);
            while (record.next()) {
              write(day, convert(each.partition(), record, _ -> true));
            }
          }
          closeFiles();
        });
    table.evolve(converter.columns());
    AppendFiles append = table.updates().newAppend();
    written.forEach(append::appendFile);
    return append;
  }
}
