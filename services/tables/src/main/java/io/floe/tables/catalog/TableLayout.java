package io.floe.tables.catalog;

import io.floe.api.table.TableException;
import io.floe.model.table.TableRecord;
import io.floe.tables.host.TableFailures;
import io.floe.tables.rows.Columns;
import java.util.Map;
import org.apache.iceberg.ManifestFile;
import org.apache.iceberg.PartitionSpec;
import org.apache.iceberg.Snapshot;
import org.apache.iceberg.TableMetadata;
import org.apache.iceberg.TableProperties;
import org.apache.iceberg.io.FileIO;
import org.apache.iceberg.types.Types;

/// The Iceberg table that Floe creates, and what it requires of one that others may have changed.
public final class TableLayout {
  /// Identifies the table: no other has had this location.
  private static final String IDENTITY = "floe.location";

  private TableLayout() {}

  static PartitionSpec spec(TableRecord table) {
    return table.mode().isKeyed()
        ? PartitionSpec.unpartitioned()
        : PartitionSpec.builderFor(Columns.INITIAL).day(Columns.TIMESTAMP).build();
  }

  static Map<String, String> properties(TableRecord table) {
    return Map.of(
        IDENTITY,
        table.location(),
        TableProperties.FORMAT_VERSION,
        "2",
        TableProperties.MANIFEST_MIN_MERGE_COUNT,
        "20",
        TableProperties.MANIFEST_TARGET_SIZE_BYTES,
        Integer.toString(2 << 20),
        TableProperties.METADATA_PREVIOUS_VERSIONS_MAX,
        "10",
        TableProperties.METADATA_DELETE_AFTER_COMMIT_ENABLED,
        "true");
  }

  static boolean isSameTable(TableRecord table, TableMetadata metadata) {
    return table.location().equals(metadata.properties().get(IDENTITY));
  }

  static boolean isAt(TableRecord table, String location) {
    return table.location().equals(location.replaceFirst("^file:/+", "file:///"));
  }

  /// Errors: stops a table that Floe cannot write.
  public static void require(TableRecord table, TableMetadata metadata) {
    if (!isSameTable(table, metadata)) {
      throw changed("its catalog has another table of this name");
    }
    if (!isAt(table, metadata.location())) {
      throw table.metadataLocation().isEmpty()
          ? TableFailures.stopped(
              "its catalog has created it at %s instead of %s; set floe.table=off, run 'floe table drop' and enable the table again. Floe needs a catalog that accepts a table's location, or that can stage and register a table"
                  .formatted(metadata.location(), table.location()))
          : changed("its catalog has moved it to " + metadata.location());
    }
    if (metadata.formatVersion() != 2) {
      throw TableFailures.stopped(
          "it has Iceberg format %s instead of 2, which Floe cannot write; set floe.table=off and run 'floe table drop --keep-files', which keeps its rows. Rename it in its catalog before you enable a new table"
              .formatted(metadata.formatVersion()));
    }
    if (!spec(table).compatibleWith(metadata.spec())) {
      throw changed("its partitioning was changed");
    }
    for (Types.NestedField column : Columns.INITIAL.columns()) {
      Types.NestedField found = metadata.schema().findField(column.name());
      if (found == null
          || found.fieldId() != column.fieldId()
          || !found.type().equals(column.type())) {
        throw changed("its column " + column.name() + " was changed");
      }
    }
  }

  /// A table keeps every partitioning that it has had, but only those of its live files matter.
  ///
  /// Errors: stops a table that has a live file with another partitioning.
  public static void requireFiles(TableRecord table, TableMetadata metadata, FileIO io) {
    PartitionSpec own = spec(table);
    Snapshot snapshot = metadata.currentSnapshot();
    if (snapshot == null || metadata.specs().stream().allMatch(own::compatibleWith)) {
      return;
    }
    for (ManifestFile manifest : snapshot.allManifests(io)) {
      if ((manifest.hasAddedFiles() || manifest.hasExistingFiles())
          && !own.compatibleWith(metadata.spec(manifest.partitionSpecId()))) {
        throw TableFailures.stopped(
            "it has files with another partitioning, of spec %s; rewrite them with the engine that wrote them"
                .formatted(manifest.partitionSpecId()));
      }
    }
  }

  /// The failure of a table that something else has changed.
  public static TableException changed(String how) {
    return TableFailures.stopped(
        how + "; undo that, or set floe.table=off and run 'floe table drop'");
  }
}
