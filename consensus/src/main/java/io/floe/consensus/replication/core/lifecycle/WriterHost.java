package io.floe.consensus.replication.core.lifecycle;

import io.floe.consensus.placement.LivenessView;
import io.floe.model.metadata.SegmentRecord;
import org.jspecify.annotations.Nullable;

/// What the cores of a segment writer read from its node. No call blocks or changes anything.
public interface WriterHost {
  /// This node's view of the cluster, or null before it has one.
  @Nullable LivenessView livenessView();

  /// Whether a proposal that is made now is likely to be answered.
  boolean isMetadataAnswering();

  /// The partition's last segment in the metadata that this node has applied.
  SegmentRecord lastSegment();

  /// The bytes appended to the local replica.
  long sizeBytes();

  /// The chain digest at the end of the local replica.
  long digest();

  /// Whether the local replica is fenced.
  boolean isFenced();

  /// Whether the segment acknowledges records before they are synced.
  boolean isSyncedLater();
}
