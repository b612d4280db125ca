package io.floe.actors.admin;

import io.floe.api.admin.StoreUsage;
import io.floe.api.admin.StoredReplica;
import io.floe.model.SegmentId;
import io.floe.storage.ReplicaStatus;
import io.floe.storage.SegmentStore;
import io.floe.storage.StoreException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import org.jspecify.annotations.Nullable;

/// Reports on a node's store. The methods wait for the disk.
record StoreReports(SegmentStore store) {

  StoreUsage usage() {
    try {
      FileStore disk = Files.getFileStore(store.directory());
      return new StoreUsage(
          store.directory(), disk.getTotalSpace(), disk.getUsableSpace(), store.sizes());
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
