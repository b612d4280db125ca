package io.floe.tables.rows;

import io.floe.schemas.format.Shape;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.iceberg.types.Types.NestedField;
import org.jspecify.annotations.Nullable;

/// The columns of one struct while a [FieldMatcher] renames them. Their positions do not change.
final class StructColumns {
  final List<NestedField> list;

  private final boolean isRoot;
  private final Map<Integer, Integer> positions = new HashMap<>();

  /// By field name, a column that does not have that name.
  private final Map<String, Integer> directed = new HashMap<>();

  private ColumnNames names;

  StructColumns(List<NestedField> existing, boolean isRoot) {
    this.isRoot = isRoot;
    list = new ArrayList<>(existing);
    names = new ColumnNames(existing, isRoot);
    existing.forEach(column -> positions.put(column.fieldId(), positions.size()));
  }

  ColumnNames names() {
    return names;
  }

  /// The stem of a field's columns, which may not exist yet.
  String stem(String field) {
    Integer column = directed.get(field);
    String stem = column == null ? null : stemOf(column);
    return stem == null ? names.stem(field) : stem;
  }

  /// Null unless the struct had this column at first.
  @Nullable String stemOf(int column) {
    Integer position = positions.get(column);
    return position == null ? null : ColumnNames.stemOf(list.get(position).name());
  }

  /// The first column of a stem, or null.
  @Nullable NestedField first(String stem) {
    var all = names.positions(stem).iterator();
    return all.hasNext() ? list.get(all.next()) : null;
  }

  void direct(String field, int column) {
    directed.put(field, column);
  }

  /// Directs the fields of an old record to the columns that had their names at its moment. A field
  /// with a column's present name keeps that column.
  void directToFormerNames(
      List<Shape.Field> fields, String owner, Moment moment, List<ColumnHistory.FormerName> all) {
    Map<String, Integer> former = new HashMap<>();
    all.stream()
        .filter(each -> each.owner().equals(owner) && each.until().isAfter(moment))
        .filter(each -> positions.containsKey(each.column()))
        .sorted(Comparator.comparing(ColumnHistory.FormerName::until))
        .forEach(each -> former.putIfAbsent(each.name(), each.column()));
    if (former.isEmpty()) {
      return;
    }
    Set<String> claimed = new HashSet<>();
    fields.stream()
        .filter(field -> !former.containsKey(field.name()))
        .forEach(field -> claimed.add(stem(field.name())));
    for (Shape.Field field : fields) {
      Integer column = former.get(field.name());
      if (column != null && claimed.add(stemOf(column))) {
        direct(field.name(), column);
      }
    }
  }

  /// Gives all columns of a stem the names that belong to a field which has no column.
  void rename(String stem, String field) {
    List<Integer> moved = new ArrayList<>();
    names.positions(stem).forEach(moved::add);
    List<NestedField> others = new ArrayList<>(list);
    moved.forEach(position -> others.remove(list.get(position)));
    ColumnNames free = new ColumnNames(others, isRoot);
    String target = free.stem(field);
    for (int position : moved) {
      NestedField column = list.get(position);
      list.set(
          position, NestedField.from(column).withName(free.add(target, column.type())).build());
    }
    names = new ColumnNames(list, isRoot);
  }
}
