package io.floe.mirror.cluster;

import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// How far a partition's leader has copied it.
///
/// @param endOffset the local high watermark
/// @param checkedEpoch see `MirrorCore.checkedEpoch`
/// @param sourceEnd the source's last stable offset at the last contact; -1 before the first
public record PartitionProgress(
    UUID topic,
    int index,
    int leaderEpoch,
    long endOffset,
    int checkedEpoch,
    long sourceEnd,
    long lagMillis,
    long contactAgeMillis,
    @Nullable String problem) {

  public long lagRecords() {
    return Math.max(0, sourceEnd - endOffset);
  }
}
