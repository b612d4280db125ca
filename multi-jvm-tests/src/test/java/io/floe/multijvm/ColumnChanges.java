package io.floe.multijvm;

import static io.floe.multijvm.SqlDialect.BIGINT;
import static io.floe.multijvm.SqlDialect.INT;
import static io.floe.multijvm.SqlDialect.NUMERIC_12_4;
import static io.floe.multijvm.SqlDialect.NUMERIC_38_10;
import static io.floe.multijvm.SqlDialect.NUMERIC_8_2;
import static io.floe.multijvm.SqlDialect.VARCHAR;

import io.floe.multijvm.SourceTable.Column;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;

/// The columns that a [SourceTable] starts with, and the `ALTER`s that it undergoes.
final class ColumnChanges {
  /// The connector must send an event between two changes, or it shows them as one.
  interface Change {
    void apply(SourceTable table) throws SQLException;
  }

  private final SqlDialect dialect;
  private final Random random;

  ColumnChanges(SqlDialect dialect, Random random) {
    this.dialect = dialect;
    this.random = random;
  }

  /// A column of each type, and those that the changes need.
  List<Column> initialColumns() {
    List<Column> columns = new ArrayList<>(ofEachType());
    columns.addAll(
        List.of(
            new Column("price", NUMERIC_8_2),
            new Column("views", INT),
            new Column("quantity", INT),
            new Column("code", INT),
            new Column("due", dialect.date()),
            new Column("body", dialect.text()),
            new Column("retired", INT),
            new Column("reused", dialect.text()),
            new Column(
                "rate", ColumnType.nullable("numeric(12, 4)", "@", "1.005", "-0.0049", "12.5"))));
    return columns;
  }

  private List<Column> ofEachType() {
    List<Column> columns = new ArrayList<>();
    for (ColumnType type : dialect.types()) {
      columns.add(new Column(type.sql().replaceAll("\\W.*", "") + "_" + columns.size(), type));
    }
    return columns;
  }

  /// The changes after which a table still equals its source, in a random order.
  List<Change> followed() {
    List<Change> changes =
        shuffled(
            SourceTable::widenKey,
            table -> table.changeType("price", NUMERIC_12_4),
            table -> table.changeType("views", BIGINT),
            table -> table.changeType("quantity", NUMERIC_38_10),
            table -> table.changeType("code", dialect.text()),
            table -> table.changeType("due", dialect.timestamp()),
            table -> table.add("coupon", VARCHAR),
            table -> table.drop("retired"));
    if (!dialect.canAddColumnAnywhere()) {
      renames().forEach(rename -> changes.add(random.nextInt(changes.size()), rename));
    }
    int dropped = random.nextInt(changes.size());
    changes.add(dropped, table -> table.drop("reused"));
    changes.add(
        random.nextInt(dropped, changes.size()) + 1, table -> table.add("reused", dialect.text()));
    return changes;
  }

  /// The changes after which a table equals its source, but cannot know that, and warns.
  List<Change> ambiguous() {
    return dialect.canAddColumnAnywhere() ? renames() : List.of();
  }

  private List<Change> renames() {
    List<Column> typed = ofEachType();
    String name = typed.get(random.nextInt(typed.size())).name();
    return shuffled(
        table -> table.rename("body", "description"),
        table -> table.rename(name, "renamed_" + name));
  }

  /// The changes that give older rows values for which the connector sends no event, in a random
  /// order.
  List<Change> warnedOf() {
    return shuffled(
        // JsonConverter sends a column's default in place of null (`replace.null.with.default`).
        table -> table.add("state", ColumnType.withoutNull("varchar(9) DEFAULT 'new'", "@", "''")),
        table -> table.add("stock", ColumnType.withoutNull("int NOT NULL DEFAULT 7", "@", "0")),
        table -> table.changeType("rate", NUMERIC_8_2),
        table -> {
          String last = table.columns().getLast().name();
          table.rename(last, "renamed_" + last);
        });
  }

  private List<Change> shuffled(Change... changes) {
    List<Change> list = new ArrayList<>(List.of(changes));
    Collections.shuffle(list, random);
    return list;
  }
}
