package io.floe.api.log;

import io.floe.model.metadata.TableConfigs;
import io.floe.model.metadata.TopicConfig;
import io.floe.model.metadata.TopicConfigs;
import io.floe.model.metadata.TopicRecord;
import java.util.List;

/// The rules of a topic for a record that a node copies into it. Such a record was admitted once,
/// and a refusal would hold up those behind it.
public final class CopyRules {
  private CopyRules() {}

  /// The topic with only the limits of all topics.
  public static TopicRecord withoutSizeLimits(TopicRecord topic) {
    String none = String.valueOf(Integer.MAX_VALUE);
    TopicRecord unlimited = with(withoutValidation(topic), TopicConfigs.MAX_MESSAGE_BYTES, none);
    return with(unlimited, TopicConfigs.MAX_DECOMPRESSED_MESSAGE_BYTES, none);
  }

  /// The topic without schema validation. A record often becomes a dead letter because it breaks
  /// its schema.
  public static TopicRecord withoutValidation(TopicRecord topic) {
    return with(topic, TableConfigs.SCHEMA_VALIDATION, TableConfigs.OFF);
  }

  /// As [#withoutSizeLimits], and with no rule about keys or timestamps.
  static TopicRecord withoutRules(TopicRecord topic) {
    TopicRecord rules = with(withoutSizeLimits(topic), TopicConfigs.CLEANUP_POLICY, "delete");
    for (TopicConfig limit :
        List.of(
            TopicConfigs.MESSAGE_TIMESTAMP_BEFORE_MAX_MS,
            TopicConfigs.MESSAGE_TIMESTAMP_AFTER_MAX_MS,
            TopicConfigs.MESSAGE_TIMESTAMP_DIFFERENCE_MAX_MS)) {
      rules = with(rules, limit, String.valueOf(Long.MAX_VALUE));
    }
    return rules;
  }

  static TopicRecord with(TopicRecord topic, TopicConfig config, String value) {
    return new TopicRecord(
        topic.id(),
        topic.name(),
        topic.replicationFactor(),
        topic.configs().plus(config.name(), value),
        topic.partitions(),
        topic.version(),
        topic.defaults());
  }
}
