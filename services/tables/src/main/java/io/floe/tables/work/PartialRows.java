package io.floe.tables.work;

import io.floe.tables.rows.Columns;
import io.floe.tables.rows.ReplacedColumns;
import io.floe.tables.rows.Row;
import io.floe.tables.rows.RowKey;
import io.floe.tables.rows.TableColumns;
import io.floe.tables.rows.UnchangedValues;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.apache.iceberg.DataFile;
import org.apache.iceberg.Schema;
import org.apache.iceberg.StructLike;
import org.jspecify.annotations.Nullable;

/// The rows of a round that have [UnchangedValues]. They wait in memory, and at the end of the
/// round take those values from the earlier rows of their keys, deleted or not.
final class PartialRows {
  private static final long HELD_BYTES_MAX = 32 << 20;

  private sealed interface Version {
    Origin origin();
  }

  private record Filed(Origin origin, DataFile file, int position) implements Version {}

  /// @param formerKey null unless the change gave the row a new primary key
  private record Partial(
      Origin origin, RowKey key, @Nullable RowKey formerKey, Row row, Set<String> missing)
      implements Version {}

  private record Unfinished(StructLike row, Set<String> missing, boolean hasMisfit) {}

  private final List<Partial> partials = new ArrayList<>();

  /// The known rows of each key that a partial row may take values from.
  private final Map<RowKey, List<Version>> versions = new HashMap<>();

  private long heldBytes;

  void add(
      Origin origin,
      RowKey key,
      @Nullable RowKey formerKey,
      Row row,
      Set<String> missing,
      int sizeBytes) {
    Partial partial = new Partial(origin, key, formerKey, row, missing);
    partials.add(partial);
    versions.computeIfAbsent(key, _ -> new ArrayList<>()).add(partial);
    if (formerKey != null) {
      versions.computeIfAbsent(formerKey, _ -> new ArrayList<>());
    }
    heldBytes += sizeBytes + 32L * row.values().size();
  }

  boolean isFull() {
    return heldBytes >= HELD_BYTES_MAX;
  }

  boolean hasFormerKeys() {
    return partials.stream().anyMatch(each -> each.formerKey() != null);
  }

  /// Notes a row of a file. Every file must be shown before [#complete].
  void offer(RowKey key, Origin origin, DataFile file, int position) {
    List<Version> known = partials.isEmpty() ? null : versions.get(key);
    if (known != null) {
      known.add(new Filed(origin, file, position));
    }
  }

  /// Completes the rows that are still needed. One whose value is unknown names it in `_error`.
  void complete(
      TableVersion table, TableColumns columns, Predicate<Origin> isNeeded, Consumer<Row> out) {
    Schema schema = columns.schema();
    ReplacedColumns replaced = columns.replaced();
    versions.values().forEach(PartialRows::sort);
    Map<DataFile, Map<Integer, List<Unfinished>>> waiting = new LinkedHashMap<>();
    for (Partial partial : partials) {
      if (isNeeded.test(partial.origin())) {
        var row =
            new Unfinished(
                UnchangedValues.widened(partial.row().values(), schema),
                new LinkedHashSet<>(partial.missing()),
                partial.row().hasMisfit());
        Filed source = trace(partial, row, schema);
        if (source == null) {
          out.accept(finish(row, null, schema, replaced));
        } else {
          waiting
              .computeIfAbsent(source.file(), _ -> new HashMap<>())
              .computeIfAbsent(source.position(), _ -> new ArrayList<>())
              .add(row);
        }
      }
    }
    waiting.forEach(
        (file, rows) ->
            table.parquet.scan(
                file,
                schema,
                (source, position) ->
                    rows.getOrDefault(position, List.of())
                        .forEach(row -> out.accept(finish(row, source, schema, replaced)))));
  }

  private static void sort(List<Version> ofKey) {
    int first = ofKey.isEmpty() ? 0 : ofKey.getFirst().origin().partition();
    boolean hasMoved = ofKey.stream().anyMatch(each -> each.origin().partition() != first);
    ofKey.sort(
        Comparator.comparing(
            Version::origin,
            Comparator.<Origin>comparingLong(origin -> hasMoved ? origin.millis() : 0)
                .thenComparingInt(Origin::partition)
                .thenComparingLong(Origin::offset)));
  }

  /// Goes back through the partial rows before one, and takes the values that they have. Returns
  /// the row that has the others, or null if none is needed or known.
  private @Nullable Filed trace(Partial start, Unfinished row, Schema schema) {
    Set<Origin> seen = new HashSet<>();
    Partial current = start;
    List<Version> earlier = before(start.key(), start.origin());
    while (!row.missing().isEmpty() && seen.add(current.origin())) {
      RowKey formerKey = current.formerKey();
      earlier = formerKey == null ? earlier : before(formerKey, current.origin());
      if (earlier.isEmpty()) {
        break;
      }
      switch (earlier.getLast()) {
        case Filed filed -> {
          return filed;
        }
        case Partial previous -> current = previous;
      }
      earlier = earlier.subList(0, earlier.size() - 1);
      if (!current.missing().containsAll(row.missing())) {
        StructLike source = UnchangedValues.widened(current.row().values(), schema);
        row.missing().removeIf(name -> UnchangedValues.copy(name, source, row.row(), schema));
      }
    }
    return null;
  }

  private List<Version> before(RowKey key, Origin origin) {
    List<Version> all = versions.getOrDefault(key, List.of());
    int end = all.size();
    while (end > 0 && !isBefore(all.get(end - 1).origin(), origin)) {
      end--;
    }
    return all.subList(0, end);
  }

  /// The old and the new key of a row may be in two partitions, with the same timestamp.
  private static boolean isBefore(Origin one, Origin other) {
    return one.partition() == other.partition()
        ? one.offset() < other.offset()
        : one.millis() <= other.millis();
  }

  private static Row finish(
      Unfinished row, @Nullable StructLike source, Schema schema, ReplacedColumns replaced) {
    if (source != null) {
      replaced.fill(source);
    }
    row.missing().removeIf(name -> UnchangedValues.copy(name, source, row.row(), schema));
    replaced.fill(row.row());
    if (row.missing().isEmpty()) {
      return new Row(Row.Kind.VALUE, row.row(), 0, row.hasMisfit());
    }
    row.row()
        .set(
            Columns.position(Columns.ERROR, schema),
            "Debezium left out the unchanged value of "
                + String.join(", ", row.missing())
                + ", and the table has no earlier row with it; snapshot the source table again, or set REPLICA IDENTITY FULL on it");
    return new Row(Row.Kind.ERROR, row.row(), 0, row.hasMisfit());
  }
}
