package io.floe.tables.rows;

import io.floe.model.schema.SchemaState;

/// The schema registry, as a table's worker sees it.
public interface SchemaSource {
  /// What this node has applied, which may be outdated.
  SchemaState current();

  /// The registry with every change that completed before the call. Blocks.
  ///
  /// Errors: `TableException` without a quorum. It must end the round, and never become a row.
  SchemaState latest();
}
