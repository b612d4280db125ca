package io.floe.consensus.metadata.core;

import io.floe.model.table.TableRecord;

/// A change of the tables.
public sealed interface TableEvent extends MetadataEvent {
  /// Adds or replaces the table of this name.
  record TableSet(TableRecord table) implements TableEvent {}

  record TableRemoved(String name) implements TableEvent {}
}
