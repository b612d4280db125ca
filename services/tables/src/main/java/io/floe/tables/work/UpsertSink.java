package io.floe.tables.work;

import io.floe.model.batch.RecordCursor;
import io.floe.tables.files.LiveFile;
import io.floe.tables.rows.Columns;
import io.floe.tables.rows.Row;
import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.apache.iceberg.DataFile;
import org.apache.iceberg.RowDelta;
import org.apache.iceberg.SnapshotUpdate;

/// Keeps a row for each key. It writes every value, and then deletes by position the rows that the
/// round has superseded. A scan of the key columns finds the older ones, so there is no index.
final class UpsertSink extends RowSink {
  private static final Integer NO_ROW = -1;

  /// The number, within this round, of each key's last row.
  private final Map<RowKey, Integer> latest = new HashMap<>();

  private final BitSet superseded = new BitSet();
  private int rows;
  private long keyBytes;

  UpsertSink(TableVersion table) {
    super(table);
  }

  @Override
  void add(int partition, RecordCursor record) {
    Row row = convert(partition, record);
    Integer number = NO_ROW;
    if (row.kind() != Row.Kind.DELETE) {
      write(Optional.empty(), row);
      number = rows++;
    }
    ByteBuffer key = record.key();
    if (key != null) {
      Integer earlier = latest.put(new RowKey(partition, key), number);
      if (earlier == null) {
        keyBytes += key.remaining();
      } else if (!earlier.equals(NO_ROW)) {
        superseded.set(earlier);
      }
    }
  }

  @Override
  boolean isFull() {
    return super.isFull()
        || latest.size() >= table.context.limits().keys()
        || keyBytes >= RowKey.HELD_BYTES_MAX;
  }

  @Override
  SnapshotUpdate<?> finish() {
    closeFiles();
    table.evolve(converter.schema(), converter.lastColumnId());
    RowDelta delta = table.updates().newRowDelta();
    int first = 0;
    for (DataFile file : written) {
      int count = Math.toIntExact(file.recordCount());
      BitSet deleted = superseded.get(first, first + count);
      first += count;
      if (deleted.cardinality() < count) {
        delta.addRows(file);
        if (!deleted.isEmpty()) {
          delta.addDeletes(table.parquet.writeDeletes(file, deleted));
        }
      }
    }
    if (table.base.currentSnapshot() != null) {
      delta.validateFromSnapshot(table.base.currentSnapshot().snapshotId());
    }
    if (!latest.isEmpty()) {
      table.files().forEach(file -> deleteOlderRows(file, delta));
    }
    return delta;
  }

  private void deleteOlderRows(LiveFile file, RowDelta delta) {
    BitSet deleted = new BitSet();
    table.parquet.scan(
        file.data(),
        table.parquet.columns(Columns.PARTITION, Columns.KEY),
        (row, position) -> {
          ByteBuffer key = row.get(1, ByteBuffer.class);
          if (key != null && latest.containsKey(new RowKey(row.get(0, Integer.class), key))) {
            deleted.set(position);
          }
        });
    if (deleted.isEmpty()) {
      return;
    }
    BitSet before = table.parquet.deletedPositions(file);
    deleted.or(before);
    if (deleted.equals(before)) {
      return;
    }
    file.deletes().forEach(delta::removeDeletes);
    if (deleted.cardinality() == file.data().recordCount()) {
      delta.removeRows(file.data());
    } else {
      delta.addDeletes(table.parquet.writeDeletes(file.data(), deleted));
    }
  }
}
