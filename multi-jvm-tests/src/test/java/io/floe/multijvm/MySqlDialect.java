package io.floe.multijvm;

import static io.floe.multijvm.ColumnType.nullable;

import java.util.List;

/// MySQL's types and SQL.
final class MySqlDialect implements SqlDialect {
  private static final String TIMESTAMP_TEXT = "DATE_FORMAT(@, '%Y-%m-%dT%H:%i:%s.%f')";
  private static final String BASE64 = "REPLACE(TO_BASE64(@), '\\n', '')";

  @Override
  public List<ColumnType> types() {
    return List.of(
        nullable("tinyint", "@", "-128", "127", "0"),
        SMALLINT,
        nullable("mediumint", "@", "-8388608", "8388607"),
        INT,
        BIGINT,
        nullable("tinyint unsigned", "@", "0", "128", "255"),
        nullable("smallint unsigned", "@", "0", "32768", "65535"),
        nullable("mediumint unsigned", "@", "0", "8388608", "16777215"),
        nullable("int unsigned", "@", "0", "2147483648", "4294967295"),
        // Debezium sends larger values as negative numbers (`bigint.unsigned.handling.mode`).
        nullable("bigint unsigned", "@", "0", "9223372036854775807"),
        nullable("numeric", "@", "9999999999", "-9999999999", "0"),
        NUMERIC_38_10,
        // Iceberg has no such decimal, so it is text.
        nullable(
            "numeric(65, 30)",
            "CAST(@ AS CHAR)",
            "9".repeat(35) + "." + "9".repeat(30),
            "-0." + "0".repeat(29) + "1",
            "0"),
        // A snapshot rounds a float to six digits, so these have no more.
        nullable("float", "CAST(@ AS DOUBLE)", "3.40282e38", "-1.17549e-38", "0.1", "0"),
        nullable("double", "@", "1.7976931348623157e308", "-5e-324", "0.1", "0"),
        // This is another name of tinyint(1).
        nullable("boolean", "@", "true", "false"),
        nullable("bit(1)", "CAST(IF(@, 'true', IF(@ IS NULL, NULL, 'false')) AS JSON)", "1", "0"),
        VARCHAR,
        nullable("char(3)", "@", "''", "'é'", "'abc'"),
        text(),
        nullable("binary(4)", BASE64, "x'00ff0000'", "x'ffffffff'", "''"),
        nullable("varbinary(4)", BASE64, "x'00ff0000'", "''"),
        nullable("longblob", BASE64, "''", "x'00ff'", "x'$hex'"),
        date(),
        // Debezium moves a year below 100 by 1900 or 2000 years (`enable.time.adjuster`).
        nullable(
            "date", nullIfZero("CAST(@ AS CHAR)"), "'0000-00-00'", "'2024-00-00'", "'0101-01-01'"),
        timestamp(),
        nullable(
            "datetime",
            nullIfZero(TIMESTAMP_TEXT),
            "'1000-01-01 00:00:00'",
            "'9999-12-31 23:59:59'",
            "'0000-00-00 00:00:00'"),
        nullable(
            "timestamp(6)",
            nullIfZero("CONCAT(" + TIMESTAMP_TEXT + ", 'Z')"),
            "'1970-01-01 00:00:01'",
            "'2038-01-19 03:14:07.999999'",
            "'2024-02-29 12:00:00+05:45'",
            "'0000-00-00 00:00:00'"),
        nullable(
            "time(6)",
            "CAST(@ AS CHAR)",
            "'-838:59:59'",
            "'838:59:59'",
            "'00:00:00'",
            "'-00:00:00.000001'",
            "'-01:02:03.5'",
            "'23:59:59.999999'"),
        // Debezium sends the year 0000 as 1900 or 2000.
        nullable("year", "@ + 0", "1901", "2155"),
        nullable(
                "json",
                "CAST(@ AS CHAR)",
                "'null'",
                "'{}'",
                "'[1.5, 18446744073709551615, \"🧊\"]'",
                "'{\"a\": \"$hex\"}'")
            .asDocument(),
        nullable("enum('calm', 'très bien', 'a,b')", "@", "'calm'", "'très bien'", "'a,b'"),
        nullable("set('a', 'b')", "@", "''", "'b'", "'b,a'"));
  }

  @Override
  public ColumnType text() {
    return nullable("longtext", "@", "'$hex'", "''", "'🧊$hex'", "'\\\\'", "repeat('long ', 2000)");
  }

  @Override
  public ColumnType date() {
    return nullable(
        "date",
        "CAST(@ AS CHAR)",
        "'1000-01-01'",
        "'9999-12-31'",
        "'1582-10-10'",
        "'1969-12-31'",
        "'2024-02-29'");
  }

  @Override
  public ColumnType timestamp() {
    return nullable(
        "datetime(6)",
        TIMESTAMP_TEXT,
        "'1000-01-01 00:00:00'",
        "'9999-12-31 23:59:59.999999'",
        // A snapshot adds ten days to the ten days before this one.
        "'1582-10-15 12:00:00'",
        "'1969-12-31 23:59:59.999999'");
  }

  /// Debezium sends null for a date whose month or day is zero.
  private static String nullIfZero(String expected) {
    return "IF(MONTH(@) = 0 OR DAYOFMONTH(@) = 0, NULL, " + expected + ")";
  }

  @Override
  public boolean canAddColumnAnywhere() {
    return true;
  }

  @Override
  public String changeType(String column, String type) {
    return "MODIFY " + column + " " + type;
  }

  @Override
  public String jsonArray(List<String> expressions) {
    return "JSON_ARRAY(" + String.join(", ", expressions) + ")";
  }
}
