package io.floe.multijvm;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.floe.multijvm.cluster.Pyiceberg;
import java.io.IOException;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/// The table `orders` of a source database. It has the key `id`, a counter `revision`, and columns
/// that come and go.
final class SourceTable {
  record Column(String name, ColumnType type) {}

  private final Connection connection;
  private final SqlDialect dialect;
  private final List<Column> columns;

  /// Creates the table.
  SourceTable(Connection connection, SqlDialect dialect, List<Column> columns) throws SQLException {
    this.connection = connection;
    this.dialect = dialect;
    this.columns = new ArrayList<>(columns);
    for (String definition : dialect.typeDefinitions()) {
      execute(definition);
    }
    execute(
        columns.stream()
            .map(column -> column.name() + " " + column.type().sql())
            .collect(
                Collectors.joining(
                    ", ",
                    "CREATE TABLE orders (id int PRIMARY KEY, revision int NOT NULL, ",
                    ")")));
  }

  /// The columns after `id` and `revision`, in order.
  List<Column> columns() {
    return List.copyOf(columns);
  }

  void add(String name, ColumnType type) throws SQLException {
    alter("ADD COLUMN " + name + " " + type.sql());
    columns.add(new Column(name, type));
  }

  void drop(String name) throws SQLException {
    alter("DROP COLUMN " + name);
    columns.remove(position(name));
  }

  void rename(String name, String newName) throws SQLException {
    alter("RENAME COLUMN " + name + " TO " + newName);
    int position = position(name);
    columns.set(position, new Column(newName, columns.get(position).type()));
  }

  void changeType(String name, ColumnType type) throws SQLException {
    alter(dialect.changeType(name, type.sql()));
    columns.set(position(name), new Column(name, type));
  }

  void widenKey() throws SQLException {
    alter(dialect.changeType("id", "bigint"));
  }

  private void alter(String clause) throws SQLException {
    System.out.println("ALTER TABLE orders " + clause);
    execute("ALTER TABLE orders " + clause);
  }

  private int position(String name) {
    return columns.stream().map(Column::name).toList().indexOf(name);
  }

  void execute(String statement) throws SQLException {
    try (Statement sql = connection.createStatement()) {
      sql.setEscapeProcessing(false);
      sql.execute(statement);
    }
  }

  /// The database's own rendering of its rows, as [ColumnType#expected] describes it.
  List<JsonNode> rows() throws SQLException, IOException {
    List<String> names = new ArrayList<>(List.of("id", "revision"));
    List<String> expressions = new ArrayList<>(names);
    for (Column column : columns) {
      names.add(column.name());
      expressions.add(column.type().expected().replace("@", column.name()));
    }
    List<JsonNode> rows = new ArrayList<>();
    String query = "SELECT " + dialect.jsonArray(expressions) + " FROM orders ORDER BY id";
    try (Statement sql = connection.createStatement();
        ResultSet result = sql.executeQuery(query)) {
      while (result.next()) {
        JsonNode values = Pyiceberg.JSON.readTree(result.getString(1));
        ObjectNode row = Pyiceberg.JSON.createObjectNode();
        for (int i = 0; i < names.size(); i++) {
          row.set(names.get(i), values.get(i));
        }
        rows.add(row);
      }
    }
    return rows;
  }
}
