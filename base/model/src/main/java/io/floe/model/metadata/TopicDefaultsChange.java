package io.floe.model.metadata;

import static io.floe.model.metadata.TopicConfigs.CLEANUP_POLICY;
import static io.floe.model.metadata.TopicConfigs.DELETE_RETENTION_MS;
import static io.floe.model.metadata.TopicConfigs.FLOE_DURABILITY;
import static io.floe.model.metadata.TopicConfigs.MIN_COMPACTION_LAG_MS;
import static io.floe.model.metadata.TopicConfigs.RETENTION_BYTES;
import static io.floe.model.metadata.TopicConfigs.RETENTION_MS;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.pcollections.PSortedMap;

/// A change of the cluster's topic defaults, and how it puts the records of existing topics at
/// risk.
///
/// @param before as [BrokerSettings#topicDefaults] has them
public record TopicDefaultsChange(
    PSortedMap<String, String> before, PSortedMap<String, String> after) {

  /// The change that updates of the cluster's settings make.
  ///
  /// @param updates valid values by broker names; null unsets one
  public static TopicDefaultsChange of(
      BrokerSettings settings, Map<String, @Nullable String> updates) {
    PSortedMap<String, String> cluster = settings.cluster();
    for (Map.Entry<String, @Nullable String> update : updates.entrySet()) {
      String name = update.getKey();
      String value = update.getValue();
      cluster =
          value == null
              ? cluster.minus(name)
              : cluster.plus(
                  name, BrokerSettingRules.normalized(FeatureLevel.HIGHEST, name, value));
    }
    return new TopicDefaultsChange(
        settings.topicDefaults(), settings.with(null, cluster).topicDefaults());
  }

  /// Whether the change has an effect on some conceivable topic, such as one that the caller may
  /// not see.
  public boolean canAffectTopics() {
    return !effectsOn(Map.of()).isEmpty()
        || !effectsOn(Map.of(CLEANUP_POLICY.name(), "compact,delete")).isEmpty();
  }

  public List<String> effectsOn(TopicRecord topic) {
    return topic.isInternal() ? List.of() : effectsOn(topic.configs());
  }

  /// The settings whose change lets a topic remove or lose records earlier, or changes its cleanup
  /// policy, each as `NAME: OLD -> NEW`.
  ///
  /// @param own what a user's topic sets itself
  public List<String> effectsOn(Map<String, String> own) {
    Map<String, String> old = before.plusAll(own);
    Map<String, String> now = after.plusAll(own);
    List<TopicConfig> changed = new ArrayList<>();
    if (has(old, "delete") != has(now, "delete") || has(old, "compact") != has(now, "compact")) {
      changed.add(CLEANUP_POLICY);
    }
    List<TopicConfig> limits = new ArrayList<>();
    if (has(now, "delete")) {
      limits.addAll(List.of(RETENTION_MS, RETENTION_BYTES));
    }
    if (has(now, "compact")) {
      limits.addAll(List.of(DELETE_RETENTION_MS, MIN_COMPACTION_LAG_MS));
    }
    for (TopicConfig limit : limits) {
      if (TopicConfigs.retentionLimit(limit.valueIn(now))
          < TopicConfigs.retentionLimit(limit.valueIn(old))) {
        changed.add(limit);
      }
    }
    if (FLOE_DURABILITY.valueIn(now).equals(TopicConfigs.WRITTEN)
        && !FLOE_DURABILITY.valueIn(old).equals(TopicConfigs.WRITTEN)) {
      changed.add(FLOE_DURABILITY);
    }
    return changed.stream()
        .map(each -> each.name() + ": " + each.valueIn(old) + " -> " + each.valueIn(now))
        .toList();
  }

  private static boolean has(Map<String, String> settings, String policy) {
    return CLEANUP_POLICY.valueIn(settings).contains(policy);
  }
}
