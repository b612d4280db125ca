package io.floe.tables.work;

import io.floe.tables.rows.Columns;
import io.floe.tables.rows.KeyReader;
import io.floe.tables.rows.RowKey;
import java.nio.ByteBuffer;
import java.util.List;
import org.apache.iceberg.DataFile;
import org.jspecify.annotations.Nullable;

/// Reads the keys and origins of a table's rows.
record StoredKeys(TableVersion table, KeyReader keys) {
  @FunctionalInterface
  interface Visitor {
    void row(@Nullable RowKey key, Origin origin, int position);
  }

  /// Shows the deleted rows too.
  void scan(DataFile file, Visitor visitor) {
    boolean hasHeaders = keys.needsHeaders();
    List<String> names =
        List.of(Columns.PARTITION, Columns.OFFSET, Columns.TIMESTAMP, Columns.KEY, Columns.HEADERS);
    table.parquet.scan(
        file,
        table.parquet.columns(names.subList(0, hasHeaders ? 5 : 4).toArray(String[]::new)),
        (row, position) -> {
          ByteBuffer key = row.get(3, ByteBuffer.class);
          List<?> headers = hasHeaders ? row.get(4, List.class) : null;
          visitor.row(
              key == null ? null : keys.ofRow(key, headers == null ? List.of() : headers),
              Origin.ofRow(
                  row.get(0, Integer.class), row.get(1, Long.class), row.get(2, Long.class)),
              position);
        });
  }
}
