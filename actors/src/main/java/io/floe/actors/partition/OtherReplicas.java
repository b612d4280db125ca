package io.floe.actors.partition;

import io.floe.model.LogSlice;
import io.floe.model.metadata.SegmentRecord;
import io.floe.storage.SegmentReads;
import io.floe.storage.StoreException;
import org.jspecify.annotations.Nullable;

/// The replicas of segments on other nodes. Calls block.
public interface OtherReplicas {

  /// Whole batches of a segment, from the one that holds `offset`.
  LogSlice read(SegmentRecord segment, long offset, long endOffset, int maxBytes)
      throws StoreException;

  /// The summary of a sealed segment; null when no replica answers.
  SegmentReads.@Nullable Summary summary(SegmentRecord segment);
}
