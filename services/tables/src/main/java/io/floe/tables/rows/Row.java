package io.floe.tables.rows;

import java.util.List;
import org.apache.iceberg.StructLike;

/// What a record means for its table.
///
/// @param values in Iceberg's internal representation
/// @param eventMicros when Debezium processed the change; 0 if that is unknown
/// @param hasMisfit whether a value does not fit its column, so that only `_json` has it exactly
/// @param warnings how the record shows that older rows may differ from the source table
/// @param isOutdated whether that concerns this row too
public record Row(
    Kind kind,
    StructLike values,
    long eventMicros,
    boolean hasMisfit,
    List<String> warnings,
    boolean isOutdated) {
  public Row(Kind kind, StructLike values, long eventMicros, boolean hasMisfit) {
    this(kind, values, eventMicros, hasMisfit, List.of(), false);
  }

  public enum Kind {
    VALUE,
    /// A bad record, with its bytes and the reason. It replaces its key's row, if it has a key.
    ERROR,
    /// The removal of a key's row. It is not written.
    DELETE,
    /// The removal of all earlier rows. It is not written.
    TRUNCATE,
    /// No result, because the record needs a change of the columns that was not accepted.
    DEFERRED
  }
}
