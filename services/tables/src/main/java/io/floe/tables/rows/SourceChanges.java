package io.floe.tables.rows;

import io.floe.schemas.format.Shape;
import io.floe.tables.rows.ColumnHistory.FormerName;
import io.floe.tables.rows.SourceTable.Column;
import io.floe.tables.rows.SourceTable.Dropped;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.iceberg.types.Types.NestedField;

/// Infers the `ALTER`s of a source table from the columns of a change event, and applies them to
/// the table's columns. Where the source may have changed rows without events, it adds a warning.
final class SourceChanges implements FieldMatcher {
  private static final String DROPPED_SUFFIX = "__dropped";

  private final ColumnHistory.Draft history;
  private final SourceTable before;
  private final SourceTable.Age age;

  /// By field name, the columns that the last version had too.
  private final Map<String, Column> kept = new HashMap<>();

  private final List<Column> mapped = new ArrayList<>();
  private final List<Dropped> dropped = new ArrayList<>();

  SourceChanges(ColumnHistory.Draft history, SourceTable.Age age) {
    this.history = history;
    this.before = history.source;
    this.age = age;
  }

  /// A warning about older rows, with its remedy.
  static String warning(String cause) {
    return cause + "; snapshot the source table again";
  }

  @Override
  public void match(List<Shape.Field> fields, StructColumns columns) {
    if (age instanceof SourceTable.Past(Moment since)) {
      columns.directToFormerNames(fields, "", since, history.formerNames);
    }
    Map<String, Column> known = new LinkedHashMap<>();
    for (Column each : before.columns()) {
      String stem = columns.stemOf(each.column());
      if (stem != null) {
        known.put(stem, each);
      }
    }
    Map<String, Shape.Field> given = new LinkedHashMap<>();
    fields.forEach(field -> given.put(columns.stem(field.name()), field));
    before.dropped().stream()
        .filter(each -> columns.stemOf(each.column()) != null)
        .forEach(dropped::add);
    switch (age) {
      case SourceTable.Past past -> compare(known, given, past.since(), columns);
      case SourceTable.Altered altered -> {
        if (!known.isEmpty()) {
          alter(known, given, altered, columns);
        }
      }
    }
  }

  /// An old event changes nothing, but can reveal a change that was missed.
  private void compare(
      Map<String, Column> known, Map<String, Shape.Field> given, Moment at, StructColumns columns) {
    Set<String> unknown = new LinkedHashSet<>(given.keySet());
    unknown.removeAll(known.keySet());
    dropped.forEach(each -> unknown.remove(columns.stemOf(each.column())));
    known.forEach(
        (stem, column) -> {
          if (given.containsKey(stem)) {
            return;
          }
          if (!column.since().isAfter(at)) {
            warnOfNewColumn(stem);
          } else if (!unknown.isEmpty()) {
            warnOfRename(unknown.iterator().next(), stem);
          } else if (column.impliesValue()) {
            warnOfDefault(stem);
          }
        });
  }

  private void alter(
      Map<String, Column> known,
      Map<String, Shape.Field> given,
      SourceTable.Altered altered,
      StructColumns columns) {
    Moment now = altered.since();
    Map<String, String> renames = renames(known.keySet(), given.keySet(), altered.isPostgres());
    for (var entry : given.entrySet()) {
      String stem = entry.getKey();
      Shape.Field field = entry.getValue();
      Column column = known.remove(stem);
      if (column == null && vacate(stem, field, columns) && renames.containsKey(stem)) {
        String old = renames.get(stem);
        column = known.remove(old);
        if (column != null) {
          columns.rename(old, field.name());
          history.renamed(new FormerName(column.column(), "", old, now));
        }
      }
      if (column != null) {
        kept.put(field.name(), column);
      } else if (field.declaration().impliesValue()) {
        warnOfDefault(stem);
      }
    }
    known.values().forEach(each -> dropped.add(new Dropped(each.column(), now)));
  }

  /// By new name, the old one. PostgreSQL adds a column only at the end, so a new name before a
  /// remaining column is a rename. At the end, it may also be a drop and an addition.
  private Map<String, String> renames(Set<String> old, Set<String> given, boolean isPostgres) {
    List<String> remaining = old.stream().filter(given::contains).toList();
    List<String> reordered = given.stream().filter(old::contains).toList();
    boolean isInOrder = remaining.equals(reordered);
    if (!isInOrder && isPostgres) {
      int first = 0;
      while (remaining.get(first).equals(reordered.get(first))) {
        first++;
      }
      warnOfNewColumn(remaining.get(first));
    }
    Map<String, String> renames = new HashMap<>();
    List<List<String>> gone = gaps(old, isInOrder ? Set.copyOf(remaining) : Set.of(), given);
    List<List<String>> added = gaps(given, isInOrder ? Set.copyOf(remaining) : Set.of(), old);
    for (int gap = 0; gap < gone.size(); gap++) {
      List<String> from = gone.get(gap);
      List<String> to = added.get(gap);
      boolean isRename = gap < gone.size() - 1 && from.size() == to.size();
      for (int i = 0; isRename && i < to.size(); i++) {
        renames.put(to.get(i), from.get(i));
      }
      if (!from.isEmpty() && !to.isEmpty() && !(isRename && isPostgres)) {
        warnOfRename(from.getFirst(), to.getFirst());
      }
    }
    return renames;
  }

  /// The names that the other version lacks, before, between and after the separators.
  private static List<List<String>> gaps(
      Set<String> names, Set<String> separators, Set<String> other) {
    List<List<String>> gaps = new ArrayList<>(List.of(new ArrayList<>()));
    for (String name : names) {
      if (separators.contains(name)) {
        gaps.add(new ArrayList<>());
      } else if (!other.contains(name)) {
        gaps.getLast().add(name);
      }
    }
    return gaps;
  }

  /// Renames a dropped column that has a new column's name. Returns whether the name is free.
  private boolean vacate(String stem, Shape.Field field, StructColumns columns) {
    NestedField holder = columns.first(stem);
    if (holder == null) {
      return true;
    }
    Dropped old =
        dropped.stream()
            .filter(each -> stem.equals(columns.stemOf(each.column())))
            .findFirst()
            .orElse(null);
    if (old == null) {
      // The column is older than the history.
      warnOfNewColumn(stem);
      return false;
    }
    String aside = stem + DROPPED_SUFFIX;
    for (int attempt = 2; columns.first(columns.stem(aside)) != null; attempt++) {
      aside = stem + DROPPED_SUFFIX + attempt;
    }
    columns.rename(stem, aside);
    history.renamed(new FormerName(old.column(), "", field.name(), old.at()));
    return true;
  }

  private void warnOfDefault(String stem) {
    warn(
        "column %s was added with a default or as NOT NULL, and is null in older rows"
            .formatted(stem));
  }

  private void warnOfRename(String old, String stem) {
    warn(
        "column %s was renamed to %s or replaced by it, so older rows may have wrong values in it"
            .formatted(old, stem));
  }

  private void warnOfNewColumn(String stem) {
    warn(
        "column %s may have been dropped and added again, so older rows may have wrong values in it"
            .formatted(stem));
  }

  private void warn(String cause) {
    history.warnings.add(warning(cause));
  }

  @Override
  public void mapped(Shape.Field field, int column) {
    if (age instanceof SourceTable.Altered altered) {
      Column old = kept.get(field.name());
      mapped.add(
          old == null
              ? new Column(column, altered.since(), field.declaration().impliesValue())
              : old);
    }
  }

  /// Records a new version, after the last field.
  void finish() {
    if (age instanceof SourceTable.Altered altered) {
      List<SourceTable.Version> versions = new ArrayList<>(before.versions());
      versions.add(altered.version());
      history.source =
          new SourceTable(
              List.copyOf(
                  versions.subList(
                      Math.max(0, versions.size() - SourceTable.VERSIONS_MAX), versions.size())),
              List.copyOf(mapped),
              List.copyOf(dropped),
              altered.since());
    }
  }
}
