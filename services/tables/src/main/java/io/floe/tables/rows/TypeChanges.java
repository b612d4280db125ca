package io.floe.tables.rows;

import io.floe.tables.rows.ColumnHistory.Replacement;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.apache.iceberg.types.Type;
import org.apache.iceberg.types.TypeUtil;
import org.apache.iceberg.types.Types.NestedField;
import org.jspecify.annotations.Nullable;

/// Decides which of a field's columns has all its values, when the field has had several types.
///
/// A source table's column has the type of its latest version. Other fields can have several types
/// at a time, because old producers keep running, so their column has the type that holds them all.
///
/// @param age null unless the fields are a source table's columns
/// @param mayReplace false while old records are converted again
record TypeChanges(ColumnHistory.Draft history, SourceTable.@Nullable Age age, boolean mayReplace) {
  /// The positions of those of a field's columns that may take its values, best first.
  List<Integer> candidates(Iterable<Integer> positions, List<NestedField> columns) {
    List<Integer> all = new ArrayList<>();
    positions.forEach(all::add);
    if (age instanceof SourceTable.Altered) {
      all.removeIf(position -> successor(columns.get(position), columns) >= 0);
    }
    all.sort(Comparator.comparingInt(position -> rank(columns.get(position))));
    return all;
  }

  /// An old event prefers the column that was in use at its time.
  private int rank(NestedField column) {
    Replacement replaced = history.replacements.get(column.fieldId());
    if (replaced == null) {
      return Integer.MAX_VALUE - 1;
    }
    return age instanceof SourceTable.Past past && replaced.at().isAfter(past.since())
        ? column.fieldId()
        : Integer.MAX_VALUE;
  }

  /// The position of the column that has, or will have, the field's name. -1 if there is none.
  int whole(Iterable<Integer> positions, List<NestedField> columns) {
    int position = positions.iterator().hasNext() ? positions.iterator().next() : -1;
    for (int i = 0; position >= 0 && i < history.replacements.size(); i++) {
      int next = successor(columns.get(position), columns);
      if (next < 0) {
        break;
      }
      position = next;
    }
    return position;
  }

  private int successor(NestedField column, List<NestedField> columns) {
    Replacement replaced = history.replacements.get(column.fieldId());
    for (int i = 0; replaced != null && i < columns.size(); i++) {
      if (columns.get(i).fieldId() == replaced.by()) {
        return i;
      }
    }
    return -1;
  }

  /// Relates a column that was added for a field to the one that had all its values so far.
  void added(int position, int whole, List<NestedField> columns) {
    if (!mayReplace) {
      return;
    }
    if (age == null && !widen(whole, position, columns)) {
      widen(position, whole, columns);
    }
    NestedField added = columns.get(position);
    NestedField old = columns.get(whole);
    if (age instanceof SourceTable.Altered altered) {
      replace(old, added, altered.since());
    } else if (age != null || Casts.holds(old.type(), added.type())) {
      replace(added, old, Moment.FIRST);
    } else if (Casts.holds(added.type(), old.type())) {
      replace(old, added, Moment.FIRST);
    }
  }

  /// Widens a replacement with the column that it replaces.
  void kept(int position, int whole, List<NestedField> columns) {
    int next = successor(columns.get(position), columns);
    if (next >= 0 && age == null && mayReplace) {
      widen(whole, position, columns);
    } else if (next >= 0) {
      warnIfUnpredictable(columns.get(position), columns.get(next));
    }
  }

  /// Returns whether Iceberg lets the column hold the other one's values too.
  private static boolean widen(int position, int other, List<NestedField> columns) {
    NestedField column = columns.get(position);
    Type.PrimitiveType common = Casts.common(column.type(), columns.get(other).type());
    if (common == null || !TypeUtil.isPromotionAllowed(column.type(), common)) {
      return false;
    }
    columns.set(position, NestedField.from(column).ofType(common).build());
    return true;
  }

  private void replace(NestedField column, NestedField by, Moment at) {
    history.replace(column.fieldId(), by.fieldId(), at);
    warnIfUnpredictable(column, by);
  }

  private void warnIfUnpredictable(NestedField column, NestedField by) {
    if (age != null && !Casts.isPredictable(column.type(), by.type())) {
      history.warnings.add(
          SourceChanges.warning(
              "column %s has changed from %s to %s, and the source may have converted older rows differently"
                  .formatted(ColumnNames.stemOf(by.name()), word(column.type()), word(by.type()))));
    }
  }

  private static String word(Type type) {
    return type.isNestedType() ? ColumnNames.word(type) : type.toString();
  }
}
