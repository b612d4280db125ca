package io.floe.tables.work;

import io.floe.api.table.TableStatus;
import io.floe.model.table.TableChange;
import io.floe.model.table.TableRecord;
import io.floe.tables.catalog.TableCatalog;
import io.floe.tables.catalog.TableLayout;
import io.floe.tables.files.LiveFile;
import io.floe.tables.files.ParquetFiles;
import io.floe.tables.files.WarehouseIo;
import io.floe.tables.rows.ReplacedColumns;
import io.floe.tables.rows.TableColumns;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import org.apache.iceberg.BaseTable;
import org.apache.iceberg.Snapshot;
import org.apache.iceberg.SnapshotSummary;
import org.apache.iceberg.SnapshotUpdate;
import org.apache.iceberg.Table;
import org.apache.iceberg.TableMetadata;
import org.apache.iceberg.TableProperties;
import org.apache.iceberg.relocated.com.google.common.util.concurrent.MoreExecutors;
import org.apache.iceberg.types.Types;
import org.apache.iceberg.util.PropertyUtil;

/// One loaded version of a table, and the one commit that may follow it.
///
/// The commit succeeds only if the table is still at this version. That is the only fence between
/// workers. Every commit adds exactly one snapshot: a REST catalog checks the version only then,
/// and [OrphanSweep] relies on its sequence number.
///
/// Thread-safety: none. Errors: after any, the commit may still take effect; load the table again.
final class TableVersion implements AutoCloseable {
  final TableContext context;
  final TableRecord record;
  final TableMetadata base;
  final Checkpoint checkpoint;
  final WarehouseIo io;
  final ParquetFiles parquet;

  /// Whether Floe merges its files.
  final boolean isMaintained;

  private final TableCatalog.Loaded loaded;
  private final PinnedOperations operations;

  TableVersion(
      TableContext context, TableRecord record, TableCatalog.Loaded loaded, boolean isMaintained) {
    this.context = context;
    this.record = record;
    this.loaded = loaded;
    this.isMaintained = isMaintained;
    base = loaded.metadata();
    TableLayout.require(record, base);
    checkpoint = Checkpoint.of(record, base);
    io = new WarehouseIo(context.warehouse());
    TableLayout.requireFiles(record, base, io);
    parquet = new ParquetFiles(base, io);
    operations = new PinnedOperations(base, io);
  }

  static TableVersion load(TableContext context, TableRecord record) {
    TableCatalog catalog = context.catalogs().of(record);
    return new TableVersion(context, record, catalog.load(record), catalog.needsMaintenance());
  }

  /// Whether Floe expires its snapshots and deletes its files. A catalog with branches forbids
  /// that.
  boolean isCollected() {
    return isMaintained && base.propertyAsBoolean(TableProperties.GC_ENABLED, true);
  }

  List<LiveFile> files() {
    return LiveFile.all(base, io);
  }

  /// Makes the update for [#commit].
  Table updates() {
    return new BaseTable(operations, record.name(), _ -> {});
  }

  /// As they were loaded.
  TableColumns columns() {
    return TableContext.columns(base);
  }

  void evolve(TableColumns columns) {
    if (!columns.schema().sameSchema(operations.current().schema())) {
      operations.update(next -> next.setCurrentSchema(columns.schema(), columns.lastColumnId()));
    }
    String history = columns.historyText();
    if (!history.equals(operations.current().property(TableContext.COLUMN_HISTORY, ""))) {
      operations.update(next -> next.setProperties(Map.of(TableContext.COLUMN_HISTORY, history)));
    }
  }

  /// Commits the update with its offsets, and only then releases the log up to them.
  void commit(SnapshotUpdate<?> update, Checkpoint next) {
    String file = store(update, next);
    context.change(new TableChange.Commit(record.name(), record.version(), file, next.offsets()));
  }

  /// The first half of a commit, which returns the location of the new metadata file.
  String store(SnapshotUpdate<?> update, Checkpoint next) {
    context.requireConfirmedClock();
    if (base.currentSnapshot() != null) {
      OrphanSweep.requireWholeList(base.currentSnapshot(), io);
    }
    operations.update(metadata -> metadata.setProperties(Checkpoint.commitAfter(base)));
    ExecutorService sameThread = MoreExecutors.newDirectExecutorService();
    update.scanManifestsWith(sameThread);
    update.writeManifestsWith(sameThread, 1);
    next.properties().forEach(update::set);
    update.commit();
    operations.update(metadata -> metadata.setProperties(next.properties()));
    List<Snapshot> expired = expiredSnapshots();
    if (!expired.isEmpty()) {
      operations.update(metadata -> metadata.removeSnapshots(expired));
    }
    return loaded.store().apply(operations.current());
  }

  List<Snapshot> expiredSnapshots() {
    return isCollected() ? SnapshotExpiry.expired(base, context.host().nowMillis()) : List.of();
  }

  /// The table as it was loaded, or after a commit as that left it.
  TableWorker.Committed committed() {
    TableMetadata metadata = operations.current();
    Checkpoint reached = Checkpoint.of(record, metadata);
    Snapshot snapshot = metadata.currentSnapshot();
    ToLongFunction<String> total = key -> PropertyUtil.propertyAsLong(snapshot.summary(), key, 0);
    return new TableWorker.Committed(
        record.location(),
        reached.offsets(),
        new TableStatus.Contents(
            snapshot.timestampMillis(),
            total.applyAsLong(SnapshotSummary.TOTAL_RECORDS_PROP)
                - total.applyAsLong(SnapshotSummary.TOTAL_POS_DELETES_PROP),
            reached.errorRows(),
            reached.inexactRows(),
            reached.skippedOffsets(),
            total.applyAsLong(SnapshotSummary.TOTAL_DATA_FILES_PROP)
                + total.applyAsLong(SnapshotSummary.TOTAL_DELETE_FILES_PROP),
            total.applyAsLong(SnapshotSummary.TOTAL_FILE_SIZE_PROP),
            metadata.schema().columns().stream()
                .map(column -> new TableStatus.Column(column.name(), describe(column.type())))
                .toList(),
            warnings(reached, TableContext.columns(metadata).replaced())));
  }

  private List<String> warnings(Checkpoint reached, ReplacedColumns replaced) {
    List<String> warnings = new ArrayList<>(reached.warnings().texts());
    if (reached.convertedColumn() < replaced.lastAdded()) {
      List<String> names = replaced.waitingNames();
      warnings.add(
          "a column has changed its type, and lacks values until the table's files are converted%s; if this lasts, compact the files that have another engine's deletes"
              .formatted(names.isEmpty() ? "" : ": " + String.join(", ", names)));
    }
    // An append table often has records of several types, whose fields only share a name.
    List<String> split = record.mode().isKeyed() ? replaced.splitNames() : List.of();
    if (!split.isEmpty()) {
      warnings.add(
          "a field has values of several types, and queries must also read %s; to get one column, write its rows again with one type into a new topic"
              .formatted(String.join(", ", split)));
    }
    return warnings;
  }

  private static String describe(org.apache.iceberg.types.Type type) {
    return switch (type) {
      case Types.StructType struct ->
          struct.fields().stream()
              .map(field -> field.name() + ": " + describe(field.type()))
              .collect(Collectors.joining(", ", "struct<", ">"));
      case Types.ListType list -> "list<" + describe(list.elementType()) + ">";
      case Types.MapType map ->
          "map<" + describe(map.keyType()) + ", " + describe(map.valueType()) + ">";
      default -> type.toString();
    };
  }

  @Override
  public void close() {
    io.close();
  }
}
