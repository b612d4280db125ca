package io.floe.api.admin;

import io.floe.model.SegmentId;
import java.nio.file.Path;
import java.util.Map;

/// What one directory of a node's store takes of its disk.
///
/// Units: bytes.
///
/// @param isCordoned whether the directory gets no new segments
/// @param totalBytes size of the file system
/// @param usableBytes what is left of it for this process
/// @param segmentBytes the size of each replica in the directory
public record StoreUsage(
    Path directory,
    boolean isCordoned,
    long totalBytes,
    long usableBytes,
    Map<SegmentId, Long> segmentBytes) {
  public StoreUsage {
    segmentBytes = Map.copyOf(segmentBytes);
  }
}
