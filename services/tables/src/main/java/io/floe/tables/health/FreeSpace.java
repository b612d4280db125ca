package io.floe.tables.health;

import io.floe.actors.log.LogService;
import io.floe.api.Caller;
import io.floe.api.admin.StoreUsage;
import io.floe.model.NodeId;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/// Asks nodes how many bytes their disks have left for new segments.
record FreeSpace(LogService node) {
  static FreeSpace serve(LogService node) {
    return new FreeSpace(node);
  }

  CompletableFuture<Long> of(NodeId id) {
    return id.equals(node.log().nodeId())
        ? node.admin().storeUsage(Caller.NODE).thenApply(FreeSpace::bytes).toCompletableFuture()
        : CompletableFuture.failedFuture(new IOException("not this node"));
  }

  /// Counts each file system once. It waits for the disks.
  static long bytes(List<StoreUsage> directories) {
    Map<FileStore, Long> free = new HashMap<>();
    try {
      for (StoreUsage usage : directories) {
        if (!usage.isCordoned()) {
          free.put(Files.getFileStore(usage.directory()), usage.usableBytes());
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return free.values().stream().mapToLong(Long::longValue).sum();
  }
}
