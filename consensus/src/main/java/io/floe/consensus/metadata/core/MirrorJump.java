package io.floe.consensus.metadata.core;

import io.floe.model.PartitionId;
import io.floe.model.metadata.FeatureLevel;
import io.floe.model.metadata.MetadataLimits;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.PartitionRecord;

/// Lets a mirrored log jump over a wide gap of its source.
///
/// The mirror commits a source epoch that begins behind the gap, and the next seal of the partition
/// opens its successor there. A seal knows the exact end of the log, so a jump races with no
/// append.
public final class MirrorJump {
  private MirrorJump() {}

  /// The base offset of the segment that follows a seal at `endOffset`.
  public static long nextBase(MetadataState state, PartitionId id, long endOffset) {
    PartitionRecord partition = state.partition(id);
    long next = state.mirrors().partition(id).continuation(endOffset);
    return next > endOffset
            && next <= MetadataLimits.FORCED_BASE_MAX
            && state.featureLevel().isAtLeast(FeatureLevel.RELEASE_0_4)
            && state.mirrors().isMirrored(id.topic())
            && partition != null
            && partition.gaps().size() < MetadataLimits.FORCED_GAPS_MAX
        ? next
        : endOffset;
  }
}
