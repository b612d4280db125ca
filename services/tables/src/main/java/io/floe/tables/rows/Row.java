package io.floe.tables.rows;

import org.apache.iceberg.StructLike;

/// What a record means for its table.
///
/// @param values in Iceberg's internal representation
/// @param eventMicros when Debezium processed the change; 0 if that is unknown
/// @param hasMisfit whether a value does not fit its column, so that only `_json` has it exactly
public record Row(Kind kind, StructLike values, long eventMicros, boolean hasMisfit) {
  public enum Kind {
    VALUE,
    /// A bad record, with its bytes and the reason. It replaces its key's row, if it has a key.
    ERROR,
    /// The removal of a key's row. It is not written.
    DELETE,
    /// The removal of all earlier rows. It is not written.
    TRUNCATE
  }
}
