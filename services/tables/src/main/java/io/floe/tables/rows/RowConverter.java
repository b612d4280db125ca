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
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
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

  /// What a record needs, if that is more than new or wider columns.
  public sealed interface Change {}

  /// The source table has a new version.
  public record Altered() implements Change {}

  /// It had one, but later events of the old version were converted first. If that is accepted, the
  /// row has a warning.
  public record Overtaken() implements Change {}

  /// A column is renamed, or the stored rows need a conversion.
  ///
  /// @param warnings see [Row]
  public record Restructuring(TableColumns columns, List<String> warnings) implements Change {}

  /// @param signature see [SourceTable#signature]
  private record Plans(long signature, Map<Moment, Evolution.Plan> byVersion) {}

  private final TableMode mode;
  private final ValueReader reader;

  /// The plans that start from the current columns, by shape and the source table's version.
  private final IdentityHashMap<Shape, Plans> plans = new IdentityHashMap<>();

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

  private TableColumns columns;
  private ReplacedColumns replaced;

  /// The latest event. The columns have that of an earlier round, or the start of their version.
  private Moment readUntil;

  private boolean isReplaying;

  /// Of the record that is being converted.
  private long eventMicros;

  /// 0, 1, 2 and so on, for each column. Empty before the first record.
  private int[] indexes = {};

  /// @param subjects the topic's `floe.schema.subjects`
  /// @param table has the columns of [Columns#INITIAL], in any order
  public RowConverter(
      TableMode mode,
      List<String> subjects,
      SchemaSource schemas,
      SchemaCache cache,
      TableColumns table) {
    this.mode = mode;
    this.reader = new ValueReader(subjects, schemas, cache, plans::clear);
    columns = table;
    replaced = table.replaced();
    readUntil = table.history.source().readUntil();
    Schema tableSchema = table.schema();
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
    return convert(partition, record, _ -> true);
  }

  /// The row is [Row.Kind#DEFERRED] if the record needs a change that is not accepted.
  public Row convert(int partition, RecordCursor record, Predicate<Change> accepts) {
    if (indexes.length == 0) {
      adopt(
          new TableColumns(OptionalColumns.of(schema()), columns.lastColumnId(), columns.history));
    }
    Row row;
    try {
      row = convertValue(record, accepts);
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
    return columns.schema();
  }

  /// The columns after the last row.
  public TableColumns columns() {
    ColumnHistory history = columns.history;
    return new TableColumns(
        schema(), columns.lastColumnId(), history.with(history.source().readUntil(readUntil)));
  }

  /// Makes a change that was deferred.
  public void accept(Restructuring change) {
    adopt(change.columns());
  }

  /// From now on, the records are ones that the table has. They rename and replace no column.
  public RowConverter replaying() {
    isReplaying = true;
    return this;
  }

  ValueReader reader() {
    return reader;
  }

  private Row convertValue(RecordCursor record, Predicate<Change> accepts) {
    eventMicros = 0;
    ValueBudget budget = new ValueBudget(record.valueSize());
    Shaped shaped = reader.read(record, budget);
    ChangeEvents.Event event = null;
    if (shaped != null && mode == TableMode.DEBEZIUM) {
      event = ChangeEvents.read(shaped, budget);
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
    if (value instanceof String text && shaped.shape().equals(ValueReader.PLAIN)) {
      return new Row(Row.Kind.VALUE, values(null, JsonTrees.checked(text)), eventMicros, false);
    }
    Shape shape = shaped.shape();
    if (event == null || !(shape.decoded() instanceof Shape.Struct)) {
      return typed(shape, null, value, budget, accepts);
    }
    ChangeEvents.Event change = event;
    Moment moment = change.moment(record.timestamp());
    SourceTable source = columns.history.source();
    long signature = plans(shape).signature();
    SourceTable.Age age =
        source.age(
            signature,
            moment,
            () -> change.origin(budget),
            isReplaying || source.readUntil().isAfter(moment));
    if (age instanceof SourceTable.Altered && readUntil.isAfter(moment)) {
      if (!accepts.test(new Overtaken())) {
        return empty(Row.Kind.DEFERRED);
      }
      age = source.age(signature, moment, () -> change.origin(budget), true);
    }
    Row row = typed(shape, age, value, budget, accepts);
    if (row.kind() == Row.Kind.VALUE && moment.isAfter(readUntil)) {
      readUntil = moment;
    }
    return row;
  }

  private Plans plans(Shape shape) {
    Plans known = plans.get(shape);
    if (known == null) {
      if (plans.size() >= PLANS_MAX) {
        plans.clear();
      }
      long signature =
          mode == TableMode.DEBEZIUM && shape.decoded() instanceof Shape.Struct row
              ? SourceTable.signature(row)
              : 0;
      known = new Plans(signature, new HashMap<>());
      plans.put(shape, known);
    }
    return known;
  }

  @SuppressWarnings("ReferenceEquality") // A plan keeps the instance unless it changes the columns.
  private Row typed(
      Shape shape,
      SourceTable.@Nullable Age age,
      Object value,
      ValueBudget budget,
      Predicate<Change> accepts) {
    boolean isAltered = age instanceof SourceTable.Altered;
    Moment version = age == null ? Moment.FIRST : age.since();
    Evolution.Plan plan = isAltered ? null : plans(shape).byVersion().get(version);
    if (plan == null) {
      plan =
          Evolution.plan(new Evolution.Input(shape, reader.schemaId(), age, isReplaying), columns);
      if (!isAltered) {
        plans(shape).byVersion().put(version, plan);
      }
    }
    Cell.Context context = new Cell.Context(budget);
    StructLike fields = (StructLike) plan.cell().convert(value, context);
    Object rest = context.takeRest();
    String json = rest == null ? null : ShapeJson.print(Scalar.JSON, rest, budget);
    // Only now is the record known to be good.
    if (plan.columns() != columns) {
      if ((isAltered || plan.isRestructuring())
          && !accepts.test(
              plan.isRestructuring()
                  ? new Restructuring(plan.columns(), plan.warnings())
                  : new Altered())) {
        return empty(Row.Kind.DEFERRED);
      }
      adopt(plan.columns());
      plans(shape).byVersion().put(version, isAltered ? plan.adopted() : plan);
    }
    StructLike values = values(fields, json);
    boolean hasMisfit = context.hasMisfit;
    if (plan.hasReplaced()) {
      values = UnchangedValues.widened(values, schema());
      hasMisfit |= !replaced.fill(values);
    }
    return new Row(Row.Kind.VALUE, values, eventMicros, hasMisfit, plan.warnings(), !isAltered);
  }

  private void adopt(TableColumns next) {
    columns = next;
    replaced = next.replaced();
    indexes = IntStream.range(0, schema().columns().size()).toArray();
    plans.clear();
  }

  private StructLike values(@Nullable StructLike fields, @Nullable String json) {
    @Nullable Object[] values = new Object[indexes.length];
    for (int i = 0; fields != null && i < values.length; i++) {
      values[i] = fields.get(i, Object.class);
    }
    values[jsonAt] = json;
    return new Struct(values, indexes);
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
