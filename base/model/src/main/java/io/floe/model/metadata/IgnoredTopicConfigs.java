package io.floe.model.metadata;

import static io.floe.model.metadata.FeatureLevel.INITIAL;
import static io.floe.model.metadata.FeatureLevel.SHARE_GROUPS;
import static io.floe.model.metadata.FeatureLevel.TOPIC_SETTINGS;
import static io.floe.model.metadata.TopicConfig.ValueType.INT;
import static io.floe.model.metadata.TopicConfig.ValueType.LONG;
import static io.floe.model.metadata.TopicConfig.ValueType.STRING;

import io.floe.model.metadata.TopicConfig.ValueType;
import java.util.List;

/// Kafka's topic settings that have no effect in Floe. They are validated, stored and shown, so
/// that tools which set or copy them work, and each description says why it has no effect.
final class IgnoredTopicConfigs {
  private static final String NO_EFFECT = "No effect in Floe: ";

  private static final String SYNCS = "floe.durability controls syncs.";
  private static final String INDEX = "the index of a segment needs no tuning.";
  private static final String FORMAT = "batches are always stored and served in format v2.";

  private static final String UPLOADS = "a segment is uploaded as soon as it is sealed.";

  static final TopicConfig MESSAGE_DOWNCONVERSION_ENABLE =
      TopicConfig.flag("message.downconversion.enable", TOPIC_SETTINGS, true, NO_EFFECT + FORMAT);
  static final TopicConfig MESSAGE_FORMAT_VERSION =
      text("message.format.version", TOPIC_SETTINGS, STRING, "3.0-IV1", FORMAT);

  static final List<TopicConfig> ALL =
      List.of(
          atLeast(
              "file.delete.delay.ms",
              TOPIC_SETTINGS,
              LONG,
              60_000,
              0,
              "the node decides when to remove files."),
          atLeast("flush.messages", INITIAL, LONG, Long.MAX_VALUE, 1, SYNCS),
          atLeast("flush.ms", INITIAL, LONG, Long.MAX_VALUE, 0, SYNCS),
          atLeast("index.interval.bytes", TOPIC_SETTINGS, INT, 4_096, 0, INDEX),
          MESSAGE_DOWNCONVERSION_ENABLE,
          MESSAGE_FORMAT_VERSION,
          TopicConfig.flag(
              "preallocate",
              TOPIC_SETTINGS,
              false,
              NO_EFFECT + "the node allocates space as needed."),
          atLeast("remote.copy.lag.bytes", SHARE_GROUPS, LONG, -1, -1, UPLOADS),
          atLeast("remote.copy.lag.ms", SHARE_GROUPS, LONG, 0, -1, UPLOADS),
          atLeast("segment.index.bytes", TOPIC_SETTINGS, INT, 10 << 20, 4, INDEX),
          atLeast(
              "segment.jitter.ms",
              TOPIC_SETTINGS,
              LONG,
              0,
              0,
              "segments roll at segment.ms without jitter."));

  private IgnoredTopicConfigs() {}

  static boolean contains(String name) {
    return ALL.stream().anyMatch(ignored -> ignored.name().equals(name));
  }

  private static TopicConfig atLeast(
      String name, FeatureLevel level, ValueType type, long defaultValue, long min, String reason) {
    long max = type == INT ? Integer.MAX_VALUE : Long.MAX_VALUE;
    return TopicConfig.number(name, level, type, defaultValue, min, max, NO_EFFECT + reason);
  }

  /// A setting whose values [CurrentTopicConfigRules] checks.
  private static TopicConfig text(
      String name, FeatureLevel level, ValueType type, String defaultValue, String reason) {
    return TopicConfig.word(name, level, type, defaultValue, List.of(), NO_EFFECT + reason);
  }
}
