package io.floe.api.log;

import io.floe.model.metadata.TableConfigs;
import io.floe.model.metadata.TopicConfig;
import io.floe.model.metadata.TopicConfigs;
import io.floe.model.metadata.TopicRecord;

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

  private static TopicRecord with(TopicRecord topic, TopicConfig config, String value) {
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
