package io.floe.storage;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// How a store stands with a segment that is not sealed here: what a replica tells of it in a new
/// session.
///
/// @param durableEnd end of what is synced and verified
/// @param digest chain digest at `durableEnd`
/// @param inDoubt as in [FenceAnswer.Fenced]
/// @param damaged as in [FenceAnswer.Fenced]
/// @param fence null when it is not fenced
/// @param isOpen whether an [OpenSegment] takes appends for it; otherwise it is as recovery or a
///   fence left it, and [SegmentStore#resume] opens it
public record ReplicaStatus(
    SegmentSpec spec,
    long durableEnd,
    long digest,
    OffsetRange inDoubt,
    List<OffsetRange> damaged,
    @Nullable Fence fence,
    boolean isOpen) {
  public ReplicaStatus {
    damaged = List.copyOf(damaged);
  }
}
