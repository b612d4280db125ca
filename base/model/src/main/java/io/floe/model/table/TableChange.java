package io.floe.model.table;

import io.floe.model.TopicId;
import java.util.List;

/// A change of a table. One with a `version` is refused unless the table still has it.
///
/// Errors: `IllegalArgumentException` for a URL or offsets that the metadata cannot hold.
public sealed interface TableChange {
  int URL_LENGTH_MAX = 4_096;

  /// Registers the table of a topic that has these settings. It starts at the log start offsets.
  record Create(TopicId topic, TableMode mode, String catalog, String location)
      implements TableChange {
    public Create {
      checkUrl(location);
    }
  }

  /// Publishes a metadata file. Refused for a table that another cluster owns, that has missed a
  /// compaction, or that is being dropped. Offsets may fall, after a rollback in an external
  /// catalog.
  record Commit(String name, long version, String metadataLocation, List<Long> offsets)
      implements TableChange {
    public Commit {
      checkUrl(metadataLocation);
      offsets = checked(offsets);
    }
  }

  /// As [Commit], after an operator has accepted a loss: this cluster becomes the owner, and a
  /// missed compaction is forgotten.
  record Adopt(String name, long version, String metadataLocation, List<Long> offsets)
      implements TableChange {
    public Adopt {
      checkUrl(metadataLocation);
      offsets = checked(offsets);
    }
  }

  /// Ends all commits, so that the files can be deleted. Refused while its topic has it enabled,
  /// and for a table that another cluster owns.
  record BeginDrop(String name, long version) implements TableChange {}

  /// Removes the record. Refused while its topic has it enabled.
  record Forget(String name, long version) implements TableChange {}

  private static void checkUrl(String url) {
    if (url.length() > URL_LENGTH_MAX) {
      throw new IllegalArgumentException(
          "a table's URL has " + url.length() + " characters, more than " + URL_LENGTH_MAX);
    }
  }

  private static List<Long> checked(List<Long> offsets) {
    if (offsets.size() > TableRecord.PARTITIONS_MAX
        || offsets.stream().anyMatch(each -> each < 0)) {
      throw new IllegalArgumentException(
          "a table has at most " + TableRecord.PARTITIONS_MAX + " offsets, and no negative one");
    }
    return List.copyOf(offsets);
  }
}
