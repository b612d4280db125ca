package io.floe.api.admin;

import io.floe.model.SegmentId;
import java.nio.file.Path;
import java.util.Map;

/// What a node's store takes of its disk.
///
/// Units: bytes.
///
/// @param directory where the store is
/// @param totalBytes size of the file system
/// @param usableBytes what is left of it for this process
/// @param segmentBytes the size of each replica in this store
public record StoreUsage(
    Path directory, long totalBytes, long usableBytes, Map<SegmentId, Long> segmentBytes) {
  public StoreUsage {
    segmentBytes = Map.copyOf(segmentBytes);
  }
}
