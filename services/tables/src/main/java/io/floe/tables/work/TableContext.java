package io.floe.tables.work;

import io.floe.model.metadata.TableConfigs;
import io.floe.model.metadata.TopicRecord;
import io.floe.model.schema.SchemaState;
import io.floe.model.table.TableChange;
import io.floe.model.table.TableRecord;
import io.floe.schemas.SchemaCache;
import io.floe.tables.catalog.Catalogs;
import io.floe.tables.catalog.TableLayout;
import io.floe.tables.host.TableFailures;
import io.floe.tables.host.TableHost;
import io.floe.tables.host.Warehouse;
import io.floe.tables.rows.KeyReader;
import io.floe.tables.rows.RowConverter;
import io.floe.tables.rows.SchemaSource;
import io.floe.tables.rows.TableColumns;
import org.apache.iceberg.TableMetadata;
import org.jspecify.annotations.Nullable;

/// What the tables of one node share.
public record TableContext(
    TableHost host, Warehouse warehouse, Catalogs catalogs, SchemaCache schemas, Limits limits) {
  static final String COLUMN_HISTORY = "floe.columns";

  /// Bounds on one commit, which tests lower.
  ///
  /// @param roundBytes of uncompressed records
  /// @param keys that a round of a keyed table holds in memory
  /// @param fileBytes the size at which a data file ends
  /// @param mergeFiles how many files of similar size are merged
  public record Limits(long roundBytes, int keys, long fileBytes, int mergeFiles) {
    public static final Limits DEFAULT = new Limits(512 << 20, 500_000, 128 << 20, 10);
  }

  /// Errors: `TableException` if there is none.
  public TableRecord table(String name) {
    TableRecord table = host.metadata().tables().byName().get(name);
    if (table == null) {
      throw TableFailures.unavailable("the table is not registered");
    }
    return table;
  }

  /// Errors: `TableException` if the table's topic is gone.
  TopicRecord topic(TableRecord table) {
    TopicRecord topic = host.metadata().topic(table.topic());
    if (topic == null) {
      throw TableFailures.stopped(
          "the table belongs to a deleted topic; 'floe table drop' removes it, and a new topic of that name then gets its own");
    }
    return topic;
  }

  boolean owns(TableRecord table) {
    return table.clusterId().equals(host.metadata().clusterId());
  }

  /// Errors: `TableException` if it is refused, or its outcome is unknown.
  void change(TableChange change) {
    String refusal = host.change(change);
    if (refusal != null) {
      throw TableFailures.unavailable(refusal);
    }
  }

  /// Iceberg refuses every commit that is dated before the previous one, and a snapshot that is
  /// dated too early would expire its predecessor under a running query.
  void requireConfirmedClock() {
    if (!host.isClockConfirmed()) {
      throw TableFailures.unavailable(
          "no majority of nodes confirms the clock of the node that writes the table; correct the clock, or move the leader of partition 0");
    }
  }

  RowConverter converter(TableRecord table, TableMetadata metadata) {
    return new RowConverter(
        table.mode(), TableConfigs.subjects(topic(table)), registry(), schemas, columns(metadata));
  }

  /// Errors: `TableException` if their history was changed.
  static TableColumns columns(TableMetadata metadata) {
    try {
      return TableColumns.of(
          metadata.schema(), metadata.lastColumnId(), metadata.property(COLUMN_HISTORY, ""));
    } catch (IllegalArgumentException _) {
      throw TableLayout.changed("its floe.* properties were changed");
    }
  }

  KeyReader keys(TableRecord table) {
    return new KeyReader(table.mode(), table.name(), registry(), schemas);
  }

  /// For records that exist already, so that one confirmed registry serves them all.
  private SchemaSource registry() {
    return new SchemaSource() {
      private @Nullable SchemaState confirmed;

      @Override
      public SchemaState current() {
        return host.metadata().schemas();
      }

      @Override
      public SchemaState latest() {
        if (confirmed == null) {
          confirmed = host.latestSchemas();
        }
        return confirmed;
      }
    };
  }
}
