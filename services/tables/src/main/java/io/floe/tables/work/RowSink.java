package io.floe.tables.work;

import io.floe.model.batch.RecordCursor;
import io.floe.tables.files.ParquetFiles;
import io.floe.tables.rows.Row;
import io.floe.tables.rows.RowConverter;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import org.apache.iceberg.DataFile;
import org.apache.iceberg.Schema;
import org.apache.iceberg.SnapshotUpdate;
import org.apache.iceberg.StructLike;
import org.apache.iceberg.io.DataWriter;

/// Writes the records of one round to files.
abstract sealed class RowSink permits AppendSink, UpsertSink {
  private static final int FILES_MAX = 100;

  final TableVersion table;
  final RowConverter converter;

  /// The finished files, in order.
  final List<DataFile> written = new ArrayList<>();

  /// By day.
  final Map<Optional<Integer>, DataWriter<StructLike>> open = new LinkedHashMap<>();

  long errorRows;
  long misfitRows;
  private final int convertedColumn;
  private Schema schema;
  private long uncheckedBytes;

  RowSink(TableVersion table) {
    this.table = table;
    converter = table.context.converter(table.record, table.base);
    schema = converter.schema();
    convertedColumn = converter.columns().replaced().lastAdded();
  }

  /// Returns false if the record needs a change of the columns that is not accepted.
  abstract boolean add(int partition, RecordCursor record, Predicate<RowConverter.Change> accepts);

  /// Uploads everything, and returns the update that adds it.
  abstract SnapshotUpdate<?> finish();

  /// Whether the round must end.
  boolean isFull() {
    return written.size() >= FILES_MAX;
  }

  /// Converts a record, and ends the files that cannot take its row.
  @SuppressWarnings("ReferenceEquality") // The converter keeps the instance until it changes.
  final Row convert(int partition, RecordCursor record, Predicate<RowConverter.Change> accepts) {
    Row row = converter.convert(partition, record, accepts);
    if (converter.schema() != schema) {
      schema = converter.schema();
      closeFiles();
    }
    uncheckedBytes += record.recordSize();
    if (uncheckedBytes > table.context.limits().fileBytes() / 128) {
      uncheckedBytes = 0;
      closeFullFiles();
    }
    return row;
  }

  final void closeFullFiles() {
    long fileBytes = table.context.limits().fileBytes();
    if (open.values().stream().anyMatch(file -> file.length() >= fileBytes)) {
      closeFiles();
    }
  }

  final void write(Optional<Integer> day, Row row) {
    open.computeIfAbsent(day, _ -> table.parquet.create(schema, day.orElse(null), convertedColumn))
        .write(row.values());
    errorRows += row.kind() == Row.Kind.ERROR ? 1 : 0;
    misfitRows += row.hasMisfit() ? 1 : 0;
  }

  final void closeFiles() {
    open.values().forEach(file -> written.add(ParquetFiles.finish(file)));
    open.clear();
  }
}
