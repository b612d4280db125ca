package io.floe.model.schema;

import io.floe.model.batch.ValueCheck;
import java.util.List;
import java.util.function.Predicate;

/// Makes the [ValueCheck] of each batch. `floe-schemas` provides it through `ServiceLoader`.
///
/// Thread-safety: any thread.
public interface ValueChecks {
  ValueCheck open(Request request);

  /// What a batch is checked against.
  ///
  /// @param isFull whether values must also match their schemas
  /// @param isFirstAttempt whether the batch is checked again if a schema is missed. The check then
  ///   ends at the first miss, and does not search the registry for a GUID that is new to it
  /// @param maySee whether an error may tell the producer about a subject and its schemas
  record Request(
      SchemaState state,
      List<String> subjects,
      boolean isFull,
      boolean isFirstAttempt,
      Predicate<String> maySee) {}
}
