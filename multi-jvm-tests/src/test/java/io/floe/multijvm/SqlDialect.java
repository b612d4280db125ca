package io.floe.multijvm;

import java.util.List;

/// The column types of a source database, and the SQL in which the databases differ.
interface SqlDialect {
  ColumnType INT = ColumnType.nullable("int", "@", "-2147483648", "2147483647", "0", "-1");
  ColumnType BIGINT =
      ColumnType.nullable(
          "bigint", "@", "-9223372036854775808", "9223372036854775807", "9007199254740993", "0");
  ColumnType SMALLINT = ColumnType.nullable("smallint", "@", "-32768", "32767", "0");
  ColumnType NUMERIC_8_2 =
      ColumnType.nullable("numeric(8, 2)", "@", "999999.99", "-999999.99", "0.01");
  ColumnType NUMERIC_12_4 =
      ColumnType.nullable("numeric(12, 4)", "@", "99999999.9999", "-99999999.9999", "0.0001", "0");
  ColumnType NUMERIC_38_10 =
      ColumnType.nullable(
          "numeric(38, 10)",
          "@",
          "9".repeat(28) + "." + "9".repeat(10),
          "-" + "9".repeat(28) + "." + "9".repeat(10),
          "-0.0000000001",
          "0");
  ColumnType VARCHAR =
      ColumnType.nullable(
          "varchar(40)",
          "@",
          "''",
          "' a ''quoted'' \"text\"\t\n '",
          "'Zoë 日本語 🧊 👩‍👩‍👧'",
          "'\u0001\u007f\u2028\ufeff\ufffd\uffff\udbff\udfff'",
          "'null'",
          "'007'");

  /// The common types, each with its extreme values.
  List<ColumnType> types();

  /// The statements that create the types which are not built in.
  default List<String> typeDefinitions() {
    return List.of();
  }

  /// Text, among whose values are large ones.
  ColumnType text();

  /// A date with only finite values.
  ColumnType date();

  /// A timestamp without a time zone.
  ColumnType timestamp();

  /// Whether a column can be added before others. Its events then look like those of a rename.
  boolean canAddColumnAnywhere();

  /// The clause of `ALTER TABLE` that changes a column's type.
  String changeType(String column, String type);

  /// An expression for the JSON text of an array of these expressions.
  String jsonArray(List<String> expressions);
}
