package io.floe.tables.rows;

import io.floe.schemas.format.Shape;
import io.floe.schemas.format.Shape.Scalar;
import io.floe.schemas.format.Shaped;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.apache.iceberg.Schema;
import org.apache.iceberg.types.Type;
import org.apache.iceberg.types.TypeUtil;
import org.apache.iceberg.types.Types;
import org.apache.iceberg.types.Types.NestedField;
import org.jspecify.annotations.Nullable;

/// Maps one shape to a table's columns, and proposes the columns to add or widen for it.
///
/// A field takes the first of: a column of its name that fits its type, a new column, a column of
/// JSON text, and a place in `_json`. Only the limits lead to the last two. A [FieldMatcher]
/// follows renamed fields, and [TypeChanges] relates the columns of one field.
final class Evolution {
  /// Primitive columns at any level. Each takes buffers in every open Parquet file.
  private static final int COLUMNS_MAX = 1_000;

  /// Levels of structs, lists and maps. Readers process them by recursion.
  private static final int DEPTH_MAX = 16;

  /// Fields of existing structs. A type that many columns share can gain many fields.
  private static final int VISITS_MAX = 100_000;

  /// The field that stands for a value which is not a struct.
  private static final String LONE_FIELD = "value";

  /// @param columns the table's own instance if it needs no change
  /// @param cell returns a struct without the fixed columns' values, or null
  /// @param isRestructuring whether a column is renamed, or stored rows need a conversion
  /// @param hasReplaced whether a value goes to one of the [ReplacedColumns]
  /// @param warnings how older rows may differ from the source table
  record Plan(
      TableColumns columns,
      Cell cell,
      boolean isRestructuring,
      boolean hasReplaced,
      List<String> warnings) {
    Plan adopted() {
      return new Plan(columns, cell, false, hasReplaced, List.of());
    }
  }

  /// What a plan depends on, apart from the table.
  ///
  /// @param schemaId 0 unless the schema is registered
  /// @param age null unless the shape is that of a source table's row
  /// @param isReplayed whether the table has converted the record before, so nothing is renamed or
  ///   replaced for it
  record Input(Shape shape, int schemaId, SourceTable.@Nullable Age age, boolean isReplayed) {}

  /// A column's type after the evolution, and the conversion to it.
  private record Mapping(Type type, Cell cell) {}

  /// The nested shapes around the current one.
  private final List<Shape> path = new ArrayList<>();

  private final Types.StructType table;
  private final Input input;
  private final ColumnHistory.Draft history;
  private int lastColumnId;
  private int room;
  private int visits;
  private boolean hasReplaced;

  private Evolution(Input input, TableColumns columns) {
    this.input = input;
    table = columns.schema().asStruct();
    history = new ColumnHistory.Draft(columns.history);
    lastColumnId = columns.lastColumnId();
    room = COLUMNS_MAX - primitives(table);
  }

  static Plan plan(Input input, TableColumns table) {
    Evolution evolution = new Evolution(input, table);
    Mapping mapping = evolution.root(input.shape());
    List<NestedField> fields = mapping.type().asStructType().fields();
    Schema old = table.schema();
    boolean isSameSchema = fields.equals(old.columns());
    ColumnHistory history = evolution.history.done();
    return new Plan(
        isSameSchema && history.equals(table.history)
            ? table
            : new TableColumns(
                isSameSchema ? old : new Schema(fields, old.identifierFieldIds()),
                evolution.lastColumnId,
                history),
        mapping.cell(),
        evolution.history.isRestructured,
        evolution.hasReplaced,
        List.copyOf(evolution.history.warnings));
  }

  private Mapping root(Shape shape) {
    if (shape.decoded().equals(Scalar.JSON)) {
      return new Mapping(table, Cell.withoutColumn(shape));
    }
    if (shape.decoded() instanceof Shape.Struct struct) {
      Mapping mapping = within(struct, () -> struct(struct.fields(), table.fields()));
      return new Mapping(mapping.type(), Cell.decoding(shape, mapping.cell()));
    }
    Shape wrapper = new Shape.Struct(() -> List.of(new Shape.Field(LONE_FIELD, shape)));
    return root(new Shape.Encoded(wrapper, (value, _) -> new Object[] {value}));
  }

  private Mapping struct(List<Shape.Field> fields, List<NestedField> existing) {
    boolean isRoot = path.size() == 1;
    SourceTable.Age age = isRoot ? input.age() : null;
    FieldMatcher matcher =
        age == null
            ? new DeclaredRenames(
                history,
                input.schemaId(),
                !input.isReplayed(),
                (shape, type) -> fits(shape, type, true))
            : new SourceChanges(history, age);
    StructColumns named = new StructColumns(existing, isRoot);
    if (visits <= VISITS_MAX) {
      matcher.match(
          fields.stream().limit(VISITS_MAX).filter(field -> !isUntyped(field)).toList(), named);
    }
    TypeChanges changes = new TypeChanges(history, age, !input.isReplayed());
    List<NestedField> columns = named.list;
    List<Integer> indexes = new ArrayList<>(Collections.nCopies(columns.size(), -1));
    ColumnNames names = named.names();
    Set<String> stems = new HashSet<>();
    List<Cell> cells = new ArrayList<>();
    for (Shape.Field field : fields) {
      if (!existing.isEmpty() && ++visits > VISITS_MAX) {
        break;
      }
      Shape shape = field.shape();
      if (isUntyped(field)) {
        cells.add(Cell.withoutColumn(shape));
        continue;
      }
      String stem = named.stem(field.name());
      List<Integer> candidates = changes.candidates(names.positions(stem), columns);
      int position = find(shape, candidates, columns);
      if (position < 0 && isNested(stored(shape)) && width(shape, room) > room) {
        shape = new Shape.Encoded(Scalar.JSON, (value, _) -> new Shaped(field.shape(), value));
        position = find(shape, candidates, columns);
      }
      // Two fields have one stem only if their hashes collide.
      if (!stems.add(stem) || (position < 0 && room <= 0)) {
        cells.add(Cell.withoutColumn(field.shape()));
        continue;
      }
      int whole = changes.whole(names.positions(stem), columns);
      if (position < 0) {
        int id = ++lastColumnId;
        Mapping added = map(shape, null);
        position = columns.size();
        columns.add(NestedField.optional(id, names.add(stem, added.type()), added.type()));
        indexes.add(cells.size());
        if (whole >= 0) {
          changes.added(position, whole, columns);
        }
        Type type = columns.get(position).type();
        cells.add(type.equals(added.type()) ? added.cell() : map(shape, type).cell());
      } else {
        NestedField column = columns.get(position);
        Mapping kept = map(shape, column.type());
        columns.set(position, NestedField.from(column).ofType(kept.type()).build());
        indexes.set(position, cells.size());
        changes.kept(position, whole, columns);
        cells.add(kept.cell());
      }
      int id = columns.get(position).fieldId();
      hasReplaced |= history.replacements.containsKey(id);
      matcher.mapped(field, id);
    }
    if (matcher instanceof SourceChanges source) {
      source.finish();
    }
    return new Mapping(
        Types.StructType.of(columns),
        Cell.struct(
            fields, cells.toArray(Cell[]::new), indexes.stream().mapToInt(i -> i).toArray()));
  }

  private int find(Shape shape, Iterable<Integer> positions, List<NestedField> columns) {
    for (boolean widensRetyped : List.of(false, true)) {
      for (int position : positions) {
        if (fits(shape, columns.get(position).type(), widensRetyped)) {
          return position;
        }
      }
    }
    return -1;
  }

  /// @param widensRetyped false to accept only a column that a [Shape.Retyped] may have had before
  private boolean fits(Shape shape, Type type, boolean widensRetyped) {
    if (shape instanceof Shape.Retyped retyped) {
      return isOfType(retyped.former(), type)
          || (widensRetyped
              ? fits(retyped.current(), type, true)
              : isOfType(retyped.current(), type));
    }
    Shape stored = stored(shape);
    return within(
        stored,
        () ->
            switch (stored) {
              case Shape.Struct _ -> type.isStructType();
              case Shape.ListOf list ->
                  type.isListType()
                      && fits(list.element(), type.asListType().elementType(), widensRetyped);
              case Shape.MapOf map ->
                  type instanceof Types.MapType column
                      && column.keyType().equals(primitive(map.key()))
                      && fits(map.value(), column.valueType(), widensRetyped);
              default ->
                  type.isPrimitiveType()
                      && (TypeUtil.isPromotionAllowed(type, primitive(stored))
                          || TypeUtil.isPromotionAllowed(
                              primitive(stored), type.asPrimitiveType()));
            });
  }

  private static boolean isOfType(Shape primitive, @Nullable Type type) {
    return primitive(primitive.decoded()).equals(type);
  }

  /// @param type fits the shape; null for a new column, for which there is room
  private Mapping map(Shape shape, @Nullable Type type) {
    if (shape instanceof Shape.Retyped retyped) {
      return map(isOfType(retyped.former(), type) ? retyped.former() : retyped.current(), type);
    }
    Shape stored = stored(shape);
    Mapping mapping =
        within(
            stored,
            () ->
                switch (stored) {
                  case Shape.Struct struct ->
                      struct(
                          struct.fields(), type == null ? List.of() : type.asStructType().fields());
                  case Shape.ListOf list -> list(list, (Types.ListType) type);
                  case Shape.MapOf map -> entries(map, (Types.MapType) type);
                  default -> scalar(primitive(stored), type);
                });
    return new Mapping(
        mapping.type(),
        stored.equals(Scalar.JSON) ? Cell.text(shape) : Cell.decoding(shape, mapping.cell()));
  }

  private Mapping list(Shape.ListOf list, Types.@Nullable ListType type) {
    int id = type == null ? ++lastColumnId : type.elementId();
    Mapping element = map(list.element(), type == null ? null : type.elementType());
    return new Mapping(Types.ListType.ofOptional(id, element.type()), Cell.list(element.cell()));
  }

  private Mapping entries(Shape.MapOf map, Types.@Nullable MapType type) {
    int keyId = type == null ? ++lastColumnId : type.keyId();
    int valueId = type == null ? ++lastColumnId : type.valueId();
    Mapping key = map(map.key(), type == null ? null : type.keyType());
    Mapping value = map(map.value(), type == null ? null : type.valueType());
    return new Mapping(
        Types.MapType.ofOptional(keyId, valueId, key.type(), value.type()), Cell.map(value.cell()));
  }

  private Mapping scalar(Type.PrimitiveType given, @Nullable Type type) {
    if (type == null) {
      room--;
    }
    if (type == null || TypeUtil.isPromotionAllowed(type, given)) {
      return new Mapping(given, Cell.SAME);
    }
    return new Mapping(
        type,
        switch (type.typeId()) {
          case LONG -> (value, _) -> ((Number) value).longValue();
          case DOUBLE -> (value, _) -> ((Number) value).doubleValue();
          default -> Cell.SAME;
        });
  }

  /// The primitive columns that a shape needs. Counting stops above the limit, because references
  /// can expand exponentially.
  private int width(Shape shape, int limit) {
    Shape stored = stored(shape);
    return within(
        stored,
        () ->
            switch (stored) {
              case Shape.ListOf list -> width(list.element(), limit);
              case Shape.MapOf map -> 1 + width(map.value(), limit);
              case Shape.Struct struct -> {
                int sum = 0;
                for (int i = 0; i < struct.fields().size() && sum <= limit; i++) {
                  sum += width(struct.fields().get(i).shape(), limit - sum);
                }
                yield sum;
              }
              default -> 1;
            });
  }

  /// What a shape is stored as at the current place. Parquet has no recursive or empty structs.
  private Shape stored(Shape shape) {
    Shape decoded = shape.decoded();
    boolean isText =
        (isNested(decoded) && path.size() > DEPTH_MAX)
            || (decoded instanceof Shape.Struct struct
                && (path.contains(struct)
                    || struct.fields().stream().allMatch(Evolution::isUntyped)));
    return isText || decoded.equals(Scalar.NULL) ? Scalar.JSON : decoded;
  }

  private <T> T within(Shape shape, Supplier<T> work) {
    path.add(shape);
    T result = work.get();
    path.removeLast();
    return result;
  }

  /// Such a field leaves its name to the type that a later schema gives it.
  private static boolean isUntyped(Shape.Field field) {
    Shape shape = field.shape().decoded();
    return (shape instanceof Shape.ListOf list ? list.element() : shape).equals(Scalar.NULL);
  }

  private static boolean isNested(Shape decoded) {
    return !(decoded instanceof Scalar || decoded instanceof Shape.Decimal);
  }

  private static Type.PrimitiveType primitive(Shape shape) {
    if (shape instanceof Shape.Decimal decimal) {
      return Types.DecimalType.of(decimal.precision(), decimal.scale());
    }
    return switch ((Scalar) shape) {
      case BOOLEAN -> Types.BooleanType.get();
      case INT -> Types.IntegerType.get();
      case LONG -> Types.LongType.get();
      case FLOAT -> Types.FloatType.get();
      case DOUBLE -> Types.DoubleType.get();
      case STRING, JSON, NULL -> Types.StringType.get();
      case BYTES -> Types.BinaryType.get();
      case DATE -> Types.DateType.get();

      case LOCAL_TIMESTAMP -> Types.TimestampType.withoutZone();
      case TIMESTAMP -> Types.TimestampType.withZone();
    };
  }

  private static int primitives(Type type) {
    return type.isNestedType()
        ? type.asNestedType().fields().stream().mapToInt(field -> primitives(field.type())).sum()
        : 1;
  }
}
