package io.floe.model.metadata;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.pcollections.PSortedMap;
import org.pcollections.TreePMap;

/// The topic settings and values that a cluster accepts at one feature level.
///
/// Every node applies these rules to each committed command, so the rules of a released level must
/// never change.
///
/// Thread-safety: immutable.
public abstract sealed class TopicConfigRules
    permits InitialTopicConfigRules, CurrentTopicConfigRules {
  private final PSortedMap<String, TopicConfig> byName;

  TopicConfigRules(List<TopicConfig> configs) {
    PSortedMap<String, TopicConfig> sorted = TreePMap.empty();
    for (TopicConfig config : configs) {
      sorted = sorted.plus(config.name(), config);
    }
    byName = sorted;
  }

  public static TopicConfigRules at(FeatureLevel level) {
    return level.isAtLeast(FeatureLevel.TOPIC_SETTINGS)
        ? CurrentTopicConfigRules.of(level)
        : InitialTopicConfigRules.INSTANCE;
  }

  /// The rules of the highest level that this release supports.
  public static TopicConfigRules highest() {
    return at(FeatureLevel.HIGHEST);
  }

  /// Every setting, in name order.
  public final Collection<TopicConfig> all() {
    return byName.values();
  }

  /// The settings to show for a topic, in name order. Names that Kafka 4 removed appear only when
  /// they are set, so that a tool which copies every setting to Kafka 4 does not send them.
  public final List<TopicConfig> shown(Map<String, String> set) {
    return all().stream()
        .filter(
            config ->
                set.containsKey(config.name())
                    || !CurrentTopicConfigRules.REMOVED_IN_KAFKA_4.contains(config))
        .toList();
  }

  /// The same for what a topic sets or inherits from the cluster.
  public final List<TopicConfig> shown(TopicRecord topic) {
    return shown(topic.defaults().plusAll(topic.configs()));
  }

  /// The setting, or null when there is none of this name.
  public final @Nullable TopicConfig named(String name) {
    return byName.get(name);
  }

  /// Says what is wrong with a setting, or null when it may be set.
  public final @Nullable String problem(String name, String value) {
    TopicConfig config = named(name);
    return config == null
        ? "topic config " + shortened(name) + " " + whyAbsent(name)
        : valueProblem(config, value);
  }

  /// The form in which a valid value is stored, so that equal values are equal text.
  public final String normalized(String name, String value) {
    TopicConfig config = named(name);
    return config == null ? value : normalizedValue(config, value);
  }

  /// Says why valid settings do not suit the topic or each other, or null when they do.
  public @Nullable String combinationProblem(TopicRecord topic) {
    return topic.isSyncedLater() && topic.isInternal()
        ? TopicConfigs.FLOE_DURABILITY.name()
            + "="
            + TopicConfigs.WRITTEN
            + " is not for topic "
            + topic.name()
            + ": committed offsets are always synced"
        : null;
  }

  abstract String whyAbsent(String name);

  abstract @Nullable String valueProblem(TopicConfig config, String value);

  abstract String normalizedValue(TopicConfig config, String value);

  static String shortened(String text) {
    return text.length() <= 100 ? text : text.substring(0, 100) + "…";
  }
}
