package io.floe.multijvm;

import io.floe.multijvm.SourceTable.Column;
import java.sql.SQLException;
import java.util.List;
import java.util.Random;
import java.util.function.Function;
import java.util.stream.Collectors;

/// Inserts, updates and deletes rows of a [SourceTable].
///
/// Random changes keep to the first keys. The rows with higher keys stay as they were written, so
/// they show what a later `ALTER` does to older rows.
final class RowChanges {
  private static final int RANDOM_KEYS = 30;

  private final SourceTable table;
  private final Random random;
  private int nextId = RANDOM_KEYS;

  RowChanges(SourceTable table, Random random) {
    this.table = table;
    this.random = random;
  }

  /// Inserts rows that together have every value of every column.
  void insertAllValues() throws SQLException {
    int count =
        table.columns().stream().mapToInt(each -> each.type().values().size()).max().orElseThrow();
    for (int i = 0; i < count; i++) {
      int index = i;
      insert(nextId++, type -> type.value(index, random));
    }
  }

  /// Inserts a row under a new key, so that the connector is certain to send an event.
  void insertOne() throws SQLException {
    insert(nextId++, type -> type.anyValue(random));
  }

  /// Changes only the key of the first row of [#insertAllValues], whose text is large.
  void changeOneKey() throws SQLException {
    table.execute("UPDATE orders SET id = -id WHERE id = " + RANDOM_KEYS);
  }

  /// PostgreSQL leaves the large values out of these events.
  void updateAll() throws SQLException {
    table.execute("UPDATE orders SET revision = revision + 1");
  }

  void truncate() throws SQLException {
    table.execute("TRUNCATE orders");
  }

  void changeAtRandom() throws SQLException {
    int id = random.nextInt(RANDOM_KEYS);
    switch (random.nextInt(10)) {
      case 0 -> delete(id);
      case 1 -> {
        // A new key may be in another partition, where an unchanged large value can be unknown.
        // The guide says so, and this update therefore sets all columns.
        int newId = (id + 1 + random.nextInt(RANDOM_KEYS - 1)) % RANDOM_KEYS;
        delete(newId);
        update(id, "id = " + newId, table.columns());
      }
      case 2, 3 ->
          table.execute(
              "UPDATE orders SET revision = revision + 1 WHERE id BETWEEN %d AND %d"
                  .formatted(Math.max(0, id - 2), id));
      case 4, 5, 6 ->
          update(
              id,
              "revision = revision + 1",
              table.columns().stream().filter(_ -> random.nextInt(4) == 0).toList());
      default -> {
        delete(id);
        insert(id, type -> type.anyValue(random));
      }
    }
  }

  private void insert(int id, Function<ColumnType, String> value) throws SQLException {
    table.execute(
        table.columns().stream()
            .map(column -> value.apply(column.type()))
            .collect(Collectors.joining(", ", "INSERT INTO orders VALUES (" + id + ", 0, ", ")")));
  }

  private void update(int id, String assignment, List<Column> columns) throws SQLException {
    String more =
        columns.stream()
            .map(column -> ", " + column.name() + " = " + column.type().anyValue(random))
            .collect(Collectors.joining());
    table.execute("UPDATE orders SET " + assignment + more + " WHERE id = " + id);
  }

  private void delete(int id) throws SQLException {
    table.execute("DELETE FROM orders WHERE id = " + id);
  }
}
