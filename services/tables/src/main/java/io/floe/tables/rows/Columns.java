package io.floe.tables.rows;

import static org.apache.iceberg.types.Types.NestedField.optional;
import static org.apache.iceberg.types.Types.NestedField.required;

import org.apache.iceberg.Schema;
import org.apache.iceberg.types.Types;

/// The columns that every table has. Their ids are those that a catalog assigns to a new table.
public final class Columns {
  /// Iceberg reserves `_partition`, and Spark refuses to read a column of that name.
  public static final String PARTITION = "_partition_id";

  public static final String OFFSET = "_offset";
  public static final String TIMESTAMP = "_timestamp";
  public static final String KEY = "_key";
  public static final String HEADERS = "_headers";
  public static final String JSON = "_json";
  public static final String VALUE = "_value";
  public static final String ERROR = "_error";

  /// The schema of a new table.
  public static final Schema INITIAL =
      new Schema(
          required(1, PARTITION, Types.IntegerType.get()),
          required(2, OFFSET, Types.LongType.get()),
          optional(3, TIMESTAMP, Types.TimestampType.withZone()),
          optional(4, KEY, Types.BinaryType.get()),
          optional(
              5,
              HEADERS,
              Types.ListType.ofRequired(
                  9,
                  Types.StructType.of(
                      required(10, "key", Types.StringType.get()),
                      optional(11, "value", Types.BinaryType.get())))),
          optional(6, JSON, Types.StringType.get()),
          optional(7, VALUE, Types.BinaryType.get()),
          optional(8, ERROR, Types.StringType.get()));

  private Columns() {}

  /// That of a top-level column, or -1.
  public static int position(String name, Schema schema) {
    Types.NestedField column = schema.asStruct().field(name);
    return column == null ? -1 : schema.columns().indexOf(column);
  }
}
