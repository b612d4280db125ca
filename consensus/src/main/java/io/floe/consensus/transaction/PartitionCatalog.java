package io.floe.consensus.transaction;

import io.floe.model.PartitionId;
import io.floe.model.metadata.MetadataState;
import java.util.function.Supplier;

/// The partitions in the metadata that the coordinator's node has applied so far.
public interface PartitionCatalog {
  /// The version of that metadata. Never falls.
  long version();

  boolean contains(PartitionId partition);

  static PartitionCatalog of(Supplier<MetadataState> metadata) {
    return new PartitionCatalog() {
      @Override
      public long version() {
        return metadata.get().version();
      }

      @Override
      public boolean contains(PartitionId partition) {
        return metadata.get().partition(partition) != null;
      }
    };
  }
}
