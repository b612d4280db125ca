package io.floe.mirror.core;

import io.floe.model.mirror.MirrorPartition;
import io.floe.model.mirror.MirrorTopic;
import java.util.UUID;

/// The rules that the simulator replaces to plant a bug. Nodes use [#SAFE].
public interface MirrorRules {
  MirrorRules SAFE = new MirrorRules() {};

  /// Whether the source's topic of the same name is the one that is being copied.
  default boolean isSameTopic(MirrorTopic topic, UUID idAtSource) {
    return topic.isCopyOf(idAtSource);
  }

  default boolean dropsAborted() {
    return true;
  }

  default boolean clearsProducers() {
    return true;
  }

  /// How far a response is covered. Beyond its last whole batch lie records that were not received.
  default long coveredEnd(long lastBatchEnd, long highWatermark) {
    return lastBatchEnd;
  }

  /// Whether the source's log must be compared with the copy before it is read.
  default boolean checksEpoch(int sourceEpoch) {
    return sourceEpoch != MirrorPartition.Epoch.UNKNOWN;
  }

  /// Whether an older epoch that reaches the copy's end proves nothing.
  default boolean probesOlderEpoch() {
    return true;
  }

  /// Whether a copy that continues without proof must be verified before its promotion.
  default boolean verifiesWithoutProof() {
    return true;
  }

  default boolean copiesBrokerDefaults() {
    return true;
  }

  /// The offset to commit for a group that is at `sourceOffset` (M4). Beyond the local end, a
  /// consumer would skip what clients write there after a failover.
  default long groupOffset(long sourceOffset, long localEnd) {
    return Math.min(sourceOffset, localEnd);
  }

  /// A periodic copy that is still in flight would replace the promotion's group offsets.
  default boolean fencesBeforePromotion() {
    return true;
  }

  default boolean rechecksBeforePromotion() {
    return true;
  }
}
