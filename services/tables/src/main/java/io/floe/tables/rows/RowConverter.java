package io.floe.tables.rows;

import io.floe.model.batch.RecordCursor;
import io.floe.model.table.TableMode;
import io.floe.schemas.SchemaCache;
import io.floe.schemas.format.InvalidValue;
import io.floe.schemas.format.JsonText;
import java.nio.ByteBuffer;
import java.util.List;
import org.apache.iceberg.Schema;
import org.jspecify.annotations.Nullable;

/// Converts the records of one round to rows.
public final class RowConverter {
  private final TableMode mode;
  private final Schema schema;
  private final int lastColumnId;

  public RowConverter(TableMode mode, List<String> subjects, SchemaSource schemas, SchemaCache cache, Schema tableSchema, int lastColumnId) {
    this.mode = mode;
    this.schema = tableSchema;
    this.lastColumnId = lastColumnId;
  }

  public Row convert(int partition, RecordCursor record) {
    Struct row = new Struct(new Object[schema.columns().size()]);
    long millis = record.timestamp();
    set(row, Columns.PARTITION, partition);
    set(row, Columns.OFFSET, record.offset());
    set(row, Columns.TIMESTAMP, millis < 0 || millis > 253_402_300_799_999L ? null : millis * 1000);
    set(row, Columns.KEY, copy(record.key()));
    ByteBuffer value = copy(record.value());
    try {
      if (mode.isKeyed() && !record.hasKey()) {
        throw new InvalidValue("it has no key");
      }
      if (value == null) {
        return new Row(mode.isKeyed() ? Row.Kind.DELETE : Row.Kind.VALUE, row);
      }
      String text = JsonText.utf8(value.array());
      var _ = JsonText.parseValue(text);
      set(row, Columns.JSON, text);
      return new Row(Row.Kind.VALUE, row);
    } catch (InvalidValue e) {
      set(row, Columns.VALUE, value);
      set(row, Columns.ERROR, e.reason());
      return new Row(Row.Kind.ERROR, row);
    }
  }

  public Schema schema() {
    return schema;
  }

  public int lastColumnId() {
    return lastColumnId;
  }

  private void set(Struct row, String name, @Nullable Object value) {
    row.set(schema.columns().indexOf(schema.findField(name)), value);
  }

  private static @Nullable ByteBuffer copy(@Nullable ByteBuffer bytes) {
    return bytes == null ? null : ByteBuffer.allocate(bytes.remaining()).put(bytes).flip();
  }
}
