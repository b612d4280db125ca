package io.floe.multijvm;

import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// A column type of a source database, with the values that a test stores in it.
///
/// @param sql the type in a column's definition
/// @param expected an SQL expression of the column `@` whose JSON equals what `read_table.py`
///   prints. `{"_json": VALUE}` stands for a null column whose value is in `_json`.
/// @param values SQL expressions. `$hex` becomes random digits and `$ints` a random list, both so
///   long that PostgreSQL stores them out of line.
/// @param isDocument whether the text is JSON whose layout the database does not keep
record ColumnType(String sql, String expected, List<String> values, boolean isDocument) {
  /// A type that also has the value null.
  static ColumnType nullable(String sql, String expected, String... values) {
    return new ColumnType(
        sql, expected, Stream.concat(Stream.of(values), Stream.of("NULL")).toList(), false);
  }

  static ColumnType withoutNull(String sql, String expected, String... values) {
    return new ColumnType(sql, expected, List.of(values), false);
  }

  ColumnType asDocument() {
    return new ColumnType(sql, expected, values, true);
  }

  /// The value at an index, which wraps around.
  String value(int index, Random random) {
    String value = values.get(index % values.size());
    if (value.contains("$hex")) {
      byte[] bytes = new byte[4_000];
      random.nextBytes(bytes);
      return value.replace("$hex", HexFormat.of().formatHex(bytes));
    }
    if (value.contains("$ints")) {
      return value.replace(
          "$ints", random.ints(1_000).mapToObj(Integer::toString).collect(Collectors.joining(",")));
    }
    return value;
  }

  String anyValue(Random random) {
    return value(random.nextInt(values.size()), random);
  }
}
