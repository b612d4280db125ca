package io.floe.tables.rows;

import io.floe.model.batch.RecordCursor;
import io.floe.model.table.TableMode;
import io.floe.schemas.SchemaCache;
import io.floe.schemas.format.InvalidValue;
import io.floe.schemas.format.Shape;
import io.floe.schemas.format.Shape.Scalar;
import io.floe.schemas.format.Shaped;
import io.floe.schemas.format.ValueBudget;
import io.floe.schemas.shape.JsonTrees;
import io.floe.schemas.shape.ShapeJson;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.iceberg.Schema;
import org.apache.iceberg.StructLike;
import org.apache.iceberg.types.Types.NestedField;
import org.jspecify.annotations.Nullable;

/// Converts the records of one round to rows, and evolves the table's schema for them.
///
/// Ownership: a row shares no memory with its record. Thread-safety: none.
public final class RowConverter {
  /// The end of the year 9999.
  private static final long TIMESTAMP_MILLIS_MAX = 253_402_300_799_999L;

  private static final int PLANS_MAX = 256;

  /// An empty header takes two bytes in a record, and a hundred in a row.
  private static final int HEADERS_MAX = 100_000;

  private final TableMode mode;
  private final ValueReader reader;

  /// The plans that start from the current schema.
  private final IdentityHashMap<Shape, Evolution.Plan> plans = new IdentityHashMap<>();

  // New columns come last, so these positions never change.
  private final int partitionAt;
  private final int offsetAt;
  private final int timestampAt;
  private final int keyAt;
  private final int headersAt;
  private final int jsonAt;
  private final int valueAt;
  private final int errorAt;
  private final int[] headerIndexes;

  private Schema schema;
  private int lastColumnId;

  /// Of the record that is being converted.
  private long eventMicros;

  /// 0, 1, 2 and so on, for each column. Empty before the first record.
  private int[] indexes = {};

  /// @param subjects the topic's `floe.schema.subjects`
  /// @param tableSchema has the columns of [Columns#INITIAL], in any order
  public RowConverter(
      TableMode mode,
      List<String> subjects,
      SchemaSource schemas,
      SchemaCache cache,
      Schema tableSchema,
      int lastColumnId) {
    this.mode = mode;
    this.reader = new ValueReader(subjects, schemas, cache, plans::clear);
    this.schema = tableSchema;
    this.lastColumnId = lastColumnId;
    List<String> names = tableSchema.columns().stream().map(NestedField::name).toList();
    partitionAt = names.indexOf(Columns.PARTITION);
    offsetAt = names.indexOf(Columns.OFFSET);
    timestampAt = names.indexOf(Columns.TIMESTAMP);
    keyAt = names.indexOf(Columns.KEY);
    headersAt = names.indexOf(Columns.HEADERS);
    jsonAt = names.indexOf(Columns.JSON);
    valueAt = names.indexOf(Columns.VALUE);
    errorAt = names.indexOf(Columns.ERROR);
    headerIndexes =
        tableSchema
            .findType(Columns.HEADERS)
            .asListType()
            .elementType()
            .asStructType()
            .fields()
            .stream()
            .mapToInt(field -> List.of("key", "value").indexOf(field.name()))
            .toArray();
  }

  /// Errors: those of [SchemaSource#latest]. A bad record is an error row, and adds no column.
  public Row convert(int partition, RecordCursor record) {
    if (indexes.length == 0) {
      adopt(OptionalColumns.of(schema));
    }
    Row row;
    try {
      row = convertValue(record);
    } catch (InvalidValue e) {
      int id = reader.schemaId();
      row = empty(Row.Kind.ERROR);
      row.values().set(valueAt, copy(record.value()));
      row.values().set(errorAt, id == 0 ? e.reason() : e.reason() + " (schema " + id + ")");
    }
    long millis = record.timestamp();
    StructLike values = row.values();
    values.set(partitionAt, partition);
    values.set(offsetAt, record.offset());
    values.set(timestampAt, millis < 0 || millis > TIMESTAMP_MILLIS_MAX ? null : millis * 1_000);
    values.set(keyAt, copy(record.key()));
    values.set(headersAt, record.headerCount() == 0 ? List.of() : headers(record));
    return row;
  }

  /// The schema of the last row. It is the same instance until [#convert] evolves it.
  public Schema schema() {
    return schema;
  }

  public int lastColumnId() {
    return lastColumnId;
  }

  ValueReader reader() {
    return reader;
  }

  private Row convertValue(RecordCursor record) {
    eventMicros = 0;
    ValueBudget budget = new ValueBudget(record.valueSize());
    Shaped shaped = reader.read(record, budget);
    if (shaped != null && mode == TableMode.DEBEZIUM) {
      ChangeEvents.Event event = ChangeEvents.read(shaped, budget);
      eventMicros = event.micros();
      if (event.kind() == Row.Kind.TRUNCATE) {
        return empty(Row.Kind.TRUNCATE);
      }
      shaped = event.after();
    }
    if (mode.isKeyed() && !record.hasKey()) {
      throw new InvalidValue("it has no key, which floe.table=" + mode.setting() + " requires");
    }
    if (mode.isKeyed() && shaped == null) {
      return empty(Row.Kind.DELETE);
    }
    if (record.headerCount() > HEADERS_MAX) {
      throw new InvalidValue(
          "it has " + record.headerCount() + " headers, of which a row holds " + HEADERS_MAX);
    }
    Object value = shaped == null ? null : shaped.value();
    if (shaped == null || value == null) {
      return empty(Row.Kind.VALUE);
    }
    return value instanceof String text && shaped.shape().equals(ValueReader.PLAIN)
        ? row(null, JsonTrees.checked(text), false)
        : typed(shaped.shape(), value, budget);
  }

  private Row typed(Shape shape, Object value, ValueBudget budget) {
    Evolution.Plan plan = plans.get(shape);
    if (plan == null) {
      if (plans.size() >= PLANS_MAX) {
        plans.clear();
      }
      plan = Evolution.plan(shape, schema, lastColumnId);
      plans.put(shape, plan);
    }
    Cell.Context context = new Cell.Context(budget);
    StructLike fields = (StructLike) plan.cell().convert(value, context);
    Object rest = context.takeRest();
    String json = rest == null ? null : ShapeJson.print(Scalar.JSON, rest, budget);
    // Only now is the record known to be good.
    if (!plan.schema().equals(schema)) {
      adopt(plan.schema());
      lastColumnId = plan.lastColumnId();
      plans.put(shape, plan);
    }
    return row(fields, json, context.hasMisfit);
  }

  private void adopt(Schema next) {
    schema = next;
    indexes = IntStream.range(0, next.columns().size()).toArray();
    plans.clear();
  }

  private Row row(@Nullable StructLike fields, @Nullable String json, boolean hasMisfit) {
    @Nullable Object[] values = new Object[indexes.length];
    for (int i = 0; fields != null && i < values.length; i++) {
      values[i] = fields.get(i, Object.class);
    }
    values[jsonAt] = json;
    return new Row(Row.Kind.VALUE, new Struct(values, indexes), eventMicros, hasMisfit);
  }

  private Row empty(Row.Kind kind) {
    return new Row(kind, new Struct(new Object[indexes.length], indexes), eventMicros, false);
  }

  private List<Struct> headers(RecordCursor record) {
    List<Struct> headers = new ArrayList<>();
    var _ =
        record.visitHeaders(
            (key, value) -> {
              byte[] name = new byte[key.remaining()];
              key.get(name);
              @Nullable Object[] header = {new String(name, StandardCharsets.UTF_8), copy(value)};
              headers.add(new Struct(header, headerIndexes));
              return headers.size() < HEADERS_MAX;
            });
    return headers;
  }

  private static @Nullable ByteBuffer copy(@Nullable ByteBuffer bytes) {
    return bytes == null ? null : ByteBuffer.allocate(bytes.remaining()).put(bytes).flip();
  }
}
