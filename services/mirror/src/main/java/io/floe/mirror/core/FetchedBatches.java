package io.floe.mirror.core;

import java.nio.ByteBuffer;
import java.util.List;

/// One partition's part of a `read_committed` fetch response.
///
/// @param batches between position and limit; the last one may be cut off. They are changed in
///   place
/// @param highWatermark of the source, read after the batches
public record FetchedBatches(ByteBuffer batches, List<Abort> aborts, long highWatermark) {
  /// A transaction that was aborted, and overlaps the batches.
  public record Abort(long producerId, long firstOffset) {}
}
