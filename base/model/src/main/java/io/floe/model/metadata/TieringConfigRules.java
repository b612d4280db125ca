package io.floe.model.metadata;

import org.jspecify.annotations.Nullable;

/// How the topic settings of tiered storage must suit each other, from [FeatureLevel#TIERING] on.
/// The rules for local retention are Kafka's.
final class TieringConfigRules {
  private TieringConfigRules() {}

  static @Nullable String problem(TopicRecord topic) {
    if (topic.isInternal() && topic.hasStoreTransit()) {
      return "topic %s is internal and cannot have floe.transit=store".formatted(topic.name());
    }
    if (!topic.isTiered()) {
      return null;
    }
    if (topic.isInternal()) {
      return "topic %s is internal and cannot be tiered; restore points have the group offsets"
          .formatted(topic.name());
    }
    if (topic.isCompacted() && !topic.isUploading()) {
      return "remote.log.copy.disable=true would stop the compaction of topic " + topic.name();
    }
    if (topic.isCompacted()
        && topic.partitions().stream().anyMatch(each -> each.chain().get(0).isArchive())) {
      return "topic %s cannot be compacted, because its oldest segments are archived"
          .formatted(topic.name());
    }
    String problem =
        localProblem(topic, TopicConfigs.LOCAL_RETENTION_MS, TopicConfigs.RETENTION_MS);
    return problem != null
        ? problem
        : localProblem(topic, TopicConfigs.LOCAL_RETENTION_BYTES, TopicConfigs.RETENTION_BYTES);
  }

  private static @Nullable String localProblem(
      TopicRecord topic, TopicConfig local, TopicConfig total) {
    if (topic.number(local) == TopicConfigs.SAME_AS_RETENTION) {
      return null;
    }
    long localLimit = TopicConfigs.retentionLimit(topic.config(local));
    long totalLimit = TopicConfigs.retentionLimit(topic.config(total));
    if (localLimit == totalLimit || (localLimit < totalLimit && topic.isUploading())) {
      return null;
    }
    return "%s=%s %s %s=%s of topic %s"
        .formatted(
            local.name(),
            topic.config(local),
            localLimit > totalLimit
                ? "keeps more than"
                : "must, with remote.log.copy.disable=true, be -2 or equal",
            total.name(),
            topic.config(total),
            topic.name());
  }
}
