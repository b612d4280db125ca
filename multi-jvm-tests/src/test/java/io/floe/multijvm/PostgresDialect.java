package io.floe.multijvm;

import static io.floe.multijvm.ColumnType.nullable;

import java.util.List;

/// PostgreSQL's types and SQL.
final class PostgresDialect implements SqlDialect {
  private static final String TIMESTAMP_TEXT = "to_char(@, 'YYYY-MM-DD\"T\"HH24:MI:SS.US')";

  @Override
  public List<ColumnType> types() {
    return List.of(
        SMALLINT,
        INT,
        BIGINT,
        // Debezium sends null for a numeric that is NaN or infinite, so none is.
        NUMERIC_38_10,
        // Iceberg has no decimal for these two, so they are text.
        nullable("numeric(50, 5)", "@::text", "9".repeat(45) + ".99999", "-0.00001", "0"),
        nullable(
            "numeric", "trim_scale(@)::text", "1e1000", "-1e-1000", "1.500", "100", "0", "1 / 7.0"),
        nullable(
            "real",
            "@::float8",
            "'3.4028235e38'",
            "'-1e-45'",
            "0.1",
            "16777216",
            "'NaN'",
            "'Infinity'",
            "'-Infinity'"),
        nullable(
            "float8",
            "@",
            "'1.7976931348623157e308'",
            "'-5e-324'",
            "0.1",
            "0",
            "'NaN'",
            "'Infinity'",
            "'-Infinity'"),
        nullable("boolean", "@", "true", "false"),
        VARCHAR,
        nullable("char(3)", "@", "''", "'é'", "'abc'"),
        text(),
        nullable(
            "bytea", "translate(encode(@, 'base64'), E'\\n', '')", "''", "'\\x00ff'", "'\\x$hex'"),
        date(),
        nullable("date", orInfinite("@", "2146033979", "-2147472691"), "'infinity'", "'-infinity'"),
        timestamp(),
        nullable(
            "timestamp(3)",
            orInfinite(TIMESTAMP_TEXT, "9223372036825200000", "-9223372036832400000"),
            "'0001-01-01 00:00'",
            "'9999-12-31 23:59:59.999'",
            "'1969-12-31 23:59:59.999'",
            "'infinity'",
            "'-infinity'"),
        nullable(
            "timestamptz",
            orInfinite(
                TIMESTAMP_TEXT.replace("@", "@ AT TIME ZONE 'UTC'") + " || 'Z'",
                "\"infinity\"",
                "\"-infinity\""),
            "'0001-01-01 00:00+00'",
            "'9999-12-31 23:59:59.999999+00'",
            "'1969-12-31 23:59:59.999999+00'",
            "'2024-02-29 12:00+05:45'",
            "'infinity'",
            "'-infinity'"),
        nullable(
            "time",
            "to_char(@, 'HH24:MI:SS.US')",
            "'00:00'",
            "'00:00:00.000001'",
            "'23:59:59.999999'",
            "'24:00'"),
        nullable(
            "uuid",
            "@",
            "'00000000-0000-0000-0000-000000000000'",
            "'FFFFFFFF-FFFF-FFFF-FFFF-FFFFFFFFFFFF'"),
        nullable("json", "@::text", "'null'", "' {\"a\": 1e400,  \"a\": \"🧊\"}'", "'[$ints]'"),
        nullable(
            "jsonb", "@::text", "'null'", "'{}'", "'[1.10, \"\\u0001🧊\"]'", "'{\"a\": \"$hex\"}'"),
        nullable("mood", "@", "'calm'", "'très, bien'"),
        nullable("int[]", "@", "'{}'", "'{-2147483648, NULL, 2147483647}'", "'{$ints}'"),
        nullable("bigint[]", "@", "'{-9223372036854775808, 9223372036854775807}'", "'{$ints}'"),
        nullable("text[]", "@", "'{}'", "ARRAY['', NULL, 'NULL', 'a,\"b\"', '🧊']", "'{$hex}'"),
        // Debezium has no placeholder for these three, and sends null if a large one is unchanged.
        // It also sends only nulls for an array of arrays.
        nullable("boolean[]", "@", "'{true, NULL, false}'"),
        nullable("float8[]", "@", "'{0.1, NaN, -Infinity, NULL}'"),
        nullable("numeric(8, 2)[]", "@", "'{-999999.99, NULL, 0}'"),
        nullable(
            "date[]",
            "@",
            "'{1969-12-31, NULL, 9999-12-31}'",
            largeArray("date '2000-01-01' + n % 99999")),
        nullable(
            "uuid[]",
            "@",
            "'{ffffffff-ffff-ffff-ffff-ffffffffffff}'",
            largeArray("md5(n::text)::uuid")));
  }

  @Override
  public List<String> typeDefinitions() {
    return List.of("CREATE TYPE mood AS ENUM ('calm', 'très, bien')");
  }

  @Override
  public ColumnType text() {
    return nullable("text", "@", "'$hex'", "''", "'🧊$hex'", "'\\'", "repeat('long ', 2000)");
  }

  @Override
  public ColumnType date() {
    return nullable(
        "date",
        "@",
        "'0001-01-01'",
        "'9999-12-31'",
        "'1582-10-10'",
        "'1969-12-31'",
        "'2024-02-29'");
  }

  @Override
  public ColumnType timestamp() {
    return nullable(
        "timestamp",
        orInfinite(TIMESTAMP_TEXT, "9223372036854775807", "-9223372036854775808"),
        "'0001-01-01 00:00'",
        "'9999-12-31 23:59:59.999999'",
        "'1582-10-10 12:00'",
        "'1969-12-31 23:59:59.999999'",
        "'infinity'",
        "'-infinity'");
  }

  /// @param element an expression of the random int `n`
  private static String largeArray(String element) {
    return "ARRAY(SELECT " + element + " FROM unnest('{$ints}'::int[]) n)";
  }

  /// Iceberg has no infinite time, so `_json` has what Debezium sends for it.
  private static String orInfinite(String finite, String positive, String negative) {
    return ("CASE @ WHEN 'infinity' THEN '{\"_json\": %s}' WHEN '-infinity' THEN '{\"_json\": %s}'"
            + " ELSE to_jsonb(%s) END")
        .formatted(positive, negative, finite);
  }

  @Override
  public boolean canAddColumnAnywhere() {
    return false;
  }

  @Override
  public String changeType(String column, String type) {
    return "ALTER " + column + " TYPE " + type;
  }

  @Override
  public String jsonArray(List<String> expressions) {
    return "json_build_array(" + String.join(", ", expressions) + ")";
  }
}
