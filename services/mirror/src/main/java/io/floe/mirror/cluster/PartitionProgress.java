package io.floe.mirror.cluster;

import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// How far a partition's leader has copied it.
///
/// @param endOffset the local high watermark
/// @param checkedEpoch see `MirrorCore.checkedEpoch`
/// @param sourceEnd the source's high watermark at the last contact; -1 before the first
/// @param gapOffsets those between the two ends that are known to have no records
/// @param stalledMillis the time since the copy last advanced, or had nothing to copy
public record PartitionProgress(
    UUID topic,
    int index,
    int leaderEpoch,
    long endOffset,
    int checkedEpoch,
    long sourceEnd,
    long lagMillis,
    long contactAgeMillis,
    @Nullable String problem,
    long gapOffsets,
    long stalledMillis) {
  private static final long STALLED_MILLIS = 60_000;

  public boolean hasStalled() {
    return stalledMillis > STALLED_MILLIS;
  }

  public long lagRecords() {
    return Math.max(0, sourceEnd - endOffset - gapOffsets);
  }
}
