package io.floe.storage.write;

import io.floe.storage.SegmentSpec;
import io.floe.storage.format.SparseIndex;
import java.nio.ByteBuffer;

/// An unsealed segment. The tail journal carries its last record over into each new generation.
public interface Journaled {
  SegmentSpec spec();

  /// A copy of the index of the synced bytes; empty if the segment is damaged.
  SparseIndex syncedIndex();

  /// Puts a record of the durable end without an image, nothing if no byte is durable yet, or the
  /// release of a segment that is being deleted.
  void putCarried(ByteBuffer target);
}
