package io.floe.tables.catalog;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.floe.model.table.TableRecord;
import io.floe.storage.objects.ObjectBody;
import io.floe.tables.files.TableFileNames;
import io.floe.tables.host.Warehouse;
import io.floe.tables.rows.Columns;
import java.util.UUID;
import org.apache.iceberg.TableMetadata;
import org.apache.iceberg.TableMetadataParser;

/// The catalog in the cluster's metadata. A version is committed by the `TableChange` that names
/// its metadata file.
public record BuiltInCatalog(Warehouse warehouse) implements TableCatalog {
  public static final String SUFFIX = ".metadata.json";

  @Override
  public Loaded load(TableRecord table) {
    return load(table, table.metadataLocation());
  }

  /// Loads any version of the table.
  ///
  /// @param file empty for a new table
  public Loaded load(TableRecord table, String file) {
    return new Loaded(
        file.isEmpty()
            ? TableMetadata.newTableMetadata(
                Columns.INITIAL,
                TableLayout.spec(table),
                table.location(),
                TableLayout.properties(table))
            : TableMetadataParser.fromJson(file, warehouse.readText(file)),
        this::write);
  }

  /// Writes the metadata file of a table without a snapshot, and returns its location.
  String writeEmpty(TableRecord table) {
    return write(load(table, "").metadata());
  }

  private String write(TableMetadata next) {
    String file =
        TableFileNames.of(
            next.location(), "metadata", next.lastSequenceNumber(), UUID.randomUUID() + SUFFIX);
    warehouse.write(file, ObjectBody.of(TableMetadataParser.toJson(next).getBytes(UTF_8)));
    return file;
  }

  /// The table's record is its only entry.
  @Override
  public void drop(TableRecord table) {}

  @Override
  public boolean needsMaintenance() {
    return true;
  }
}
