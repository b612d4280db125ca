package io.floe.tables.rows;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// What a table's schema does not say about its columns. Columns are named by their ids.
///
/// It is stored as JSON with the names of these components, in a table property. Like the schema,
/// it stays as it is when another engine rolls the table back.
record ColumnHistory(
    List<FormerName> formerNames,
    List<FieldNumber> numbers,
    List<Replacement> replacements,
    SourceTable source) {
  static final ColumnHistory EMPTY =
      new ColumnHistory(List.of(), List.of(), List.of(), SourceTable.UNKNOWN);

  /// Of former names, and of numbers. Every metadata file has them all.
  private static final int ENTRIES_MAX = 2_000;

  private static final int CHARS_MAX = 255;

  /// In records before `until`, the field of this name belongs to the column.
  ///
  /// @param owner the field's record or message; empty for a source table's column
  record FormerName(int column, String owner, String name, Moment until) {}

  /// The latest schema in which the column belonged to this Protobuf field.
  record FieldNumber(int column, String owner, int number, int schemaId) {}

  /// The column `by` has the values of another one, converted to its type.
  ///
  /// @param at when the source table's column changed its type, or [Moment#FIRST]
  record Replacement(int column, int by, Moment at) {}

  /// A history that one [Evolution] changes.
  static final class Draft {
    final List<FormerName> formerNames;
    final List<FieldNumber> numbers;
    final Map<Integer, Replacement> replacements = new LinkedHashMap<>();
    final List<String> warnings = new ArrayList<>();
    SourceTable source;

    /// Whether a column was renamed, or needs the values of stored rows.
    boolean isRestructured;

    Draft(ColumnHistory history) {
      formerNames = new ArrayList<>(history.formerNames());
      numbers = new ArrayList<>(history.numbers());
      history.replacements().forEach(each -> replacements.put(each.column(), each));
      source = history.source();
    }

    void renamed(FormerName name) {
      isRestructured = true;
      if (formerNames.size() >= ENTRIES_MAX) {
        formerNames.removeFirst();
      }
      add(name);
    }

    void add(FormerName name) {
      if (formerNames.size() < ENTRIES_MAX
          && Math.max(name.owner().length(), name.name().length()) <= CHARS_MAX) {
        formerNames.add(name);
      }
    }

    void add(FieldNumber number) {
      if (numbers.size() < ENTRIES_MAX && number.owner().length() <= CHARS_MAX) {
        numbers.add(number);
      }
    }

    void replace(int column, int by, Moment at) {
      replacements.put(column, new Replacement(column, by, at));
      isRestructured |= by > column;
    }

    ColumnHistory done() {
      return new ColumnHistory(
          List.copyOf(formerNames),
          List.copyOf(numbers),
          List.copyOf(replacements.values()),
          source);
    }
  }

  ColumnHistory with(SourceTable next) {
    return new ColumnHistory(formerNames, numbers, replacements, next);
  }
}
