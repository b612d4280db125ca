package io.floe.model.batch;

import org.jspecify.annotations.Nullable;

/// Checks the values of one batch against their topic's schemas.
///
/// Thread-safety: none.
public interface ValueCheck extends AutoCloseable {
  /// The problem of the record at which a batch has used up its budget.
  String TOO_MUCH_WORK =
      "validating the batch takes too much work; simplify the schema or the values";

  /// Why the current record's value, which is not null, is refused; or null. After it has refused a
  /// value, a check may skip the others.
  @Nullable String problem(RecordCursor record);

  /// Whether [#problem] is also asked about records whose value is null.
  default boolean checksTombstones() {
    return false;
  }

  /// Whether it decodes the values, which can take seconds.
  boolean isSlow();

  /// Whether it has refused a value that a newer registry may allow.
  boolean hasMissedSchema();

  @Override
  void close();
}
