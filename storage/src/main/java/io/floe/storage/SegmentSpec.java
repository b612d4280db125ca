package io.floe.storage;

import io.floe.model.PartitionId;
import io.floe.model.SegmentId;

/// What a store is told of a segment that it shall hold.
///
/// @param baseOffset its first offset (B)
/// @param epoch stamped into every batch; the lowest one of a rewritten segment
/// @param isHot whether much is expected of it (its predecessor was filled): then it gets a large
///   pre-written file at once, otherwise it starts with kilobytes
/// @param isSyncedLater whether its batches are reported durable when they are written; the sync
///   follows within a second, and in any case before a fence is reported or a footer written
/// @param isRewritten whether compaction wrote it. The epochs of its batches may then rise, and
///   offsets may have no record. It enters a store only as a [SegmentCopy]
public record SegmentSpec(
    SegmentId id,
    PartitionId partition,
    long baseOffset,
    int epoch,
    boolean isHot,
    boolean isSyncedLater,
    boolean isRewritten) {

  /// A segment that a writer appends to.
  public SegmentSpec(
      SegmentId id,
      PartitionId partition,
      long baseOffset,
      int epoch,
      boolean isHot,
      boolean isSyncedLater) {
    this(id, partition, baseOffset, epoch, isHot, isSyncedLater, false);
  }

  /// A segment that reports what is synced.
  public SegmentSpec(
      SegmentId id, PartitionId partition, long baseOffset, int epoch, boolean isHot) {
    this(id, partition, baseOffset, epoch, isHot, false);
  }

  /// The output of a rewrite.
  ///
  /// @param epoch of its oldest input
  public static SegmentSpec rewritten(
      SegmentId id, PartitionId partition, long baseOffset, int epoch) {
    return new SegmentSpec(id, partition, baseOffset, epoch, false, false, true);
  }
}
