package io.floe.consensus.compaction;

import io.floe.model.metadata.FeatureLevel;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.TopicConfigs;
import io.floe.model.metadata.TopicRecord;

/// The topic settings that govern compaction.
///
/// @param maxLagMillis [Long#MAX_VALUE] for no limit
/// @param isDeleting whether `cleanup.policy` also has `delete`
public record CompactionPolicy(
    long minLagMillis,
    long maxLagMillis,
    double dirtyRatioMin,
    long deleteRetentionMillis,
    long segmentBytes,
    long segmentMillis,
    boolean isDeleting) {

  public static CompactionPolicy of(TopicRecord topic) {
    return new CompactionPolicy(
        topic.number(TopicConfigs.MIN_COMPACTION_LAG_MS),
        topic.number(TopicConfigs.MAX_COMPACTION_LAG_MS),
        Double.parseDouble(topic.config(TopicConfigs.MIN_CLEANABLE_DIRTY_RATIO)),
        topic.number(TopicConfigs.DELETE_RETENTION_MS),
        topic.number(TopicConfigs.SEGMENT_BYTES),
        topic.number(TopicConfigs.SEGMENT_MS),
        topic.allowsDeletion());
  }

  /// Whether passes run on this topic.
  public static boolean applies(MetadataState metadata, TopicRecord topic) {
    return metadata.featureLevel().isAtLeast(FeatureLevel.COMPACTION) && topic.isCompacted();
  }

  boolean hasMaxLag() {
    return maxLagMillis != Long.MAX_VALUE;
  }
}
