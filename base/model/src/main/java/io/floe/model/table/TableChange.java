package io.floe.model.table;

import io.floe.model.TopicId;
import java.util.List;

/// A change of [TableState]. One with a `version` is refused unless the table still has it.
public sealed interface TableChange {
  /// Registers the table of a topic that has these settings. It starts at the log start offsets.
  record Create(TopicId topic, TableMode mode, String catalog, String location)
      implements TableChange {}

  /// Publishes a metadata file. Refused for a table that another cluster owns, that has missed a
  /// compaction, or that is being dropped. Offsets may fall, after a rollback in an external
  /// catalog.
  record Commit(String name, long version, String metadataLocation, List<Long> offsets)
      implements TableChange {}

  /// As [Commit], after an operator has accepted a loss: this cluster becomes the owner, and a
  /// missed compaction is forgotten.
  record Adopt(String name, long version, String metadataLocation, List<Long> offsets)
      implements TableChange {}

  /// Ends all commits, so that the files can be deleted. Refused while its topic has it enabled,
  /// and for a table that another cluster owns.
  record BeginDrop(String name, long version) implements TableChange {}

  /// Removes the record. Refused while its topic has it enabled, unless it is being dropped.
  record Forget(String name, long version) implements TableChange {}
}
