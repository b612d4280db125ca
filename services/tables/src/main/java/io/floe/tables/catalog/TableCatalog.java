package io.floe.tables.catalog;

import io.floe.model.table.TableRecord;
import java.util.function.Function;
import org.apache.iceberg.TableMetadata;

/// Where the current metadata of tables is kept.
///
/// Thread-safety: any thread that may block. Errors: `TableException`.
public interface TableCatalog {
  /// Loads a table. One without a commit has no snapshot.
  Loaded load(TableRecord table);

  /// Removes the table's entry, if it still is this table's. Deletes no file.
  void drop(TableRecord table);

  /// False if the catalog merges files, expires snapshots and removes orphans itself.
  boolean needsMaintenance();

  /// One version of a table.
  ///
  /// @param store takes the next version, and returns the location of its metadata file. An
  ///   external catalog commits it, unless the table has changed since it was loaded
  record Loaded(TableMetadata metadata, Function<TableMetadata, String> store) {}
}
