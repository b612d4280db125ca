package io.floe.tables.rows;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.iceberg.Schema;
import org.apache.iceberg.StructLike;
import org.apache.iceberg.types.Type;
import org.apache.iceberg.types.Types;
import org.apache.iceberg.types.Types.NestedField;
import org.jspecify.annotations.Nullable;

/// The columns whose type has changed in a way that Iceberg cannot express.
///
/// A new column replaces such a column, and gets its values, converted. The old one keeps them as
/// they were, and still takes the values of records with the old type. Once the stored rows are
/// converted, the new column takes the field's name.
public final class ReplacedColumns {
  /// Positions within one struct.
  private record Step(int from, int to) {}

  private final Schema schema;

  /// By the id of a replaced column, that of its replacement. Both exist.
  private final Map<Integer, Integer> successors = new HashMap<>();

  /// By the id of a struct's first column. A replacement that was replaced in turn comes later.
  private final Map<Integer, List<Step>> steps = new HashMap<>();

  ReplacedColumns(Schema schema, List<ColumnHistory.Replacement> replacements) {
    this.schema = schema;
    for (ColumnHistory.Replacement each : replacements) {
      if (schema.findField(each.column()) != null && schema.findField(each.by()) != null) {
        successors.put(each.column(), each.by());
      }
    }
  }

  /// The last column that was added to replace an older one, or 0. A file that was written before
  /// it needs a conversion.
  public int lastAdded() {
    return successors.entrySet().stream()
        .filter(each -> each.getValue() > each.getKey())
        .mapToInt(Map.Entry::getValue)
        .max()
        .orElse(0);
  }

  boolean contains(int column) {
    return successors.containsKey(column);
  }

  /// Gives the replacements their values, and returns false if one is lost or rounded.
  ///
  /// @param row has all columns, and can be changed
  public boolean fill(StructLike row) {
    if (successors.isEmpty()) {
      return true;
    }
    Casts casts = new Casts();
    fill(schema.asStruct(), row, casts);
    return !casts.isInexact;
  }

  private void fill(Type type, @Nullable Object value, Casts casts) {
    switch (value) {
      case StructLike struct -> {
        List<NestedField> columns = type.asStructType().fields();
        for (int i = 0; i < columns.size(); i++) {
          if (columns.get(i).type().isNestedType()) {
            fill(columns.get(i).type(), struct.get(i, Object.class), casts);
          }
        }
        for (Step step : steps.computeIfAbsent(columns.getFirst().fieldId(), _ -> steps(columns))) {
          if (struct.get(step.to(), Object.class) == null) {
            struct.set(
                step.to(),
                casts.cast(
                    columns.get(step.from()).type(),
                    columns.get(step.to()).type(),
                    struct.get(step.from(), Object.class)));
          }
        }
      }
      case List<?> list -> list.forEach(each -> fill(type.asListType().elementType(), each, casts));
      case Map<?, ?> map ->
          map.values().forEach(each -> fill(type.asMapType().valueType(), each, casts));
      case null, default -> {}
    }
  }

  private List<Step> steps(List<NestedField> columns) {
    List<Integer> ids = columns.stream().map(NestedField::fieldId).toList();
    return ids.stream()
        .filter(id -> successors.containsKey(id) && ids.contains(successors.get(id)))
        .sorted(Comparator.comparingInt(id -> -chain(id).size()))
        .map(id -> new Step(ids.indexOf(id), ids.indexOf(successors.get(id))))
        .toList();
  }

  /// A column, and those that have replaced it in turn.
  private List<Integer> chain(int column) {
    List<Integer> chain = new ArrayList<>();
    for (Integer id = column; id != null && !chain.contains(id); id = successors.get(id)) {
      chain.add(id);
    }
    return chain;
  }

  /// The full names of the columns that have not handed their names over yet.
  public List<String> waitingNames() {
    return new TreeMap<>(successors)
        .keySet().stream().filter(this::hasFieldName).map(schema::findColumnName).toList();
  }

  private boolean hasFieldName(int column) {
    String name = schema.findField(column).name();
    return ColumnNames.stemOf(name).equals(name);
  }

  /// The top-level columns that have a part of a field's values, which its first column lacks.
  public List<String> splitNames() {
    return schema.columns().stream()
        .filter(column -> !hasFieldName(column.fieldId()) && !contains(column.fieldId()))
        .filter(
            column -> {
              NestedField first = schema.asStruct().field(ColumnNames.stemOf(column.name()));
              return first != null && !chain(first.fieldId()).contains(column.fieldId());
            })
        .map(NestedField::name)
        .toList();
  }

  Schema withNamesHandedOver() {
    return new Schema(handOver(schema.columns()), schema.identifierFieldIds());
  }

  private List<NestedField> handOver(List<NestedField> old) {
    List<NestedField> columns = new ArrayList<>();
    old.forEach(each -> columns.add(NestedField.from(each).ofType(handOver(each.type())).build()));
    List<Integer> ids = columns.stream().map(NestedField::fieldId).toList();
    for (int i = 0; i < columns.size(); i++) {
      NestedField column = columns.get(i);
      int last = ids.indexOf(chain(column.fieldId()).getLast());
      if (last != i && last >= 0 && hasFieldName(column.fieldId())) {
        List<NestedField> others = new ArrayList<>(columns);
        others.remove(last);
        String name = new ColumnNames(others, false).add(column.name(), column.type());
        columns.set(i, NestedField.from(column).withName(name).build());
        columns.set(last, NestedField.from(columns.get(last)).withName(column.name()).build());
      }
    }
    return columns;
  }

  private Type handOver(Type type) {
    return switch (type) {
      case Types.StructType struct -> Types.StructType.of(handOver(struct.fields()));
      case Types.ListType list when list.isElementOptional() ->
          Types.ListType.ofOptional(list.elementId(), handOver(list.elementType()));
      case Types.MapType map when map.isValueOptional() ->
          Types.MapType.ofOptional(
              map.keyId(), map.valueId(), map.keyType(), handOver(map.valueType()));
      default -> type;
    };
  }
}
