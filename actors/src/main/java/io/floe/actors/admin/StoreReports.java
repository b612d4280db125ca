package io.floe.actors.admin;

import io.floe.api.admin.StoreUsage;
import io.floe.api.admin.StoredReplica;
import io.floe.model.SegmentId;
import io.floe.storage.ReplicaStatus;
import io.floe.storage.SegmentStore;
import io.floe.storage.StoreDisk;
import io.floe.storage.StoreException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Reports on a node's store. The methods wait for the disk.
record StoreReports(SegmentStore store) {

  List<StoreUsage> usage() {
    return store.disks().stream().map(StoreReports::usage).toList();
  }

  private static StoreUsage usage(StoreDisk disk) {
    SegmentStore part = disk.store();
    try {
      FileStore fileSystem = Files.getFileStore(part.directory());
      return new StoreUsage(
          part.directory(),
          disk.isCordoned(),
          fileSystem.getTotalSpace(),
          fileSystem.getUsableSpace(),
          part.sizes());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Null if the store does not hold the segment.
  @Nullable StoredReplica replica(SegmentId segment) {
    Long size = store.size(segment);
    return size == null ? null : new StoredReplica(segment, size, maxTimestamp(segment));
  }

  private @Nullable Long maxTimestamp(SegmentId segment) {
    ReplicaStatus unsealed = store.status(segment);
    try {
      var newest =
          store
              .reads()
              .maxTimestamp(segment, unsealed == null ? Long.MAX_VALUE : unsealed.durableEnd());
      return newest == null || newest.timestamp() < 0 ? null : newest.timestamp();
    } catch (StoreException _) {
      // Damaged, or deleted just now.
      return null;
    }
  }
}
