package io.floe.api.admin;

import io.floe.model.NodeId;
import io.floe.model.metadata.CompactionState;
import org.jspecify.annotations.Nullable;

/// The compaction of one partition, as its leader sees it.
///
/// @param cleanBytes size of the segments below the clean offset
/// @param dirtyBytes size of the sealed segments after them that a pass may cover now
/// @param progress of the running pass, from 0 to 1
/// @param problem why a pass cannot start or did not reach its end
public record PartitionCompaction(
    int partition,
    NodeId leader,
    State state,
    long cleanOffset,
    long cleanBytes,
    long dirtyBytes,
    double progress,
    CompactionState.@Nullable Pass lastPass,
    @Nullable String problem) {

  public enum State {
    IDLE,
    /// A pass is due or was requested, and waits for its turn.
    QUEUED,
    SCANNING,
    REWRITING,
    /// A pass is due, but cannot go on.
    BLOCKED,
    /// The leader did not answer, so the sizes are unknown.
    UNKNOWN
  }

  public double dirtyRatio() {
    return dirtyBytes == 0 ? 0 : (double) dirtyBytes / (cleanBytes + dirtyBytes);
  }
}
