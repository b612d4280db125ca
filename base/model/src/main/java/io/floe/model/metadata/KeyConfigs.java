package io.floe.model.metadata;

import static io.floe.model.metadata.FeatureLevel.RELEASE_0_5;

import io.floe.model.metadata.TopicConfig.ValueType;
import java.util.List;
import java.util.Map;

/// The settings of a topic whose records can be read by key.
public final class KeyConfigs {
  public static final TopicConfig KEYS =
      TopicConfig.word(
          "floe.keys",
          RELEASE_0_5,
          ValueType.STRING,
          "off",
          List.of("off", "indexed", "versioned"),
          "With indexed, records can be read by key. With versioned, which is set only at creation, each record also needs its key's next floe.version.");
  public static final TopicConfig PARTITIONER =
      TopicConfig.word(
          "floe.keys.partitioner",
          RELEASE_0_5,
          ValueType.STRING,
          "murmur2",
          List.of("murmur2", "pekko-slice"),
          "Which partition of a versioned topic a key belongs in. Only at creation.");
  public static final TopicConfig SKIP_DAMAGE =
      TopicConfig.flag(
          "floe.keys.skip-damage",
          RELEASE_0_5,
          false,
          "Whether the key index leaves out records that are damaged on all replicas, instead of stopping. Their versions may then be used again.");

  public static final List<TopicConfig> ALL = List.of(KEYS, PARTITIONER, SKIP_DAMAGE);

  private KeyConfigs() {}

  public static boolean contains(String name) {
    return ALL.stream().anyMatch(config -> config.name().equals(name));
  }

  /// Whether the topic is `indexed` or `versioned`.
  public static boolean hasIndex(TopicRecord topic) {
    return !KEYS.valueIn(topic.configs()).equals("off");
  }

  public static boolean isVersioned(TopicRecord topic) {
    return isVersioned(topic.configs());
  }

  static boolean isVersioned(Map<String, String> configs) {
    return "versioned".equals(configs.get(KEYS.name()));
  }

  public static boolean hasSlices(TopicRecord topic) {
    return PARTITIONER.valueIn(topic.configs()).equals("pekko-slice");
  }

  public static boolean skipsDamage(TopicRecord topic) {
    return SKIP_DAMAGE.valueIn(topic.configs()).equals("true");
  }
}
