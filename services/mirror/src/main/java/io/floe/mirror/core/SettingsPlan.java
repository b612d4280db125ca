package io.floe.mirror.core;

import io.floe.model.metadata.FeatureLevel;
import io.floe.model.metadata.KeyConfigs;
import io.floe.model.metadata.MirrorSettings;
import io.floe.model.metadata.ScheduleConfigs;
import io.floe.model.metadata.TableConfigs;
import io.floe.model.metadata.TopicConfigRules;
import io.floe.model.metadata.TopicConfigs;
import io.floe.model.metadata.TopicRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pcollections.PSortedMap;
import org.pcollections.TreePMap;

/// The settings that a mirrored topic takes from its source.
///
/// The source's defaults are copied too: a topic that inherits unlimited retention there must not
/// inherit seven days here.
///
/// @param atCreation the settings for schedules and keys, which are copied only to a new topic
/// @param notCopied each with the reason
public record SettingsPlan(
    PSortedMap<String, String> configs,
    PSortedMap<String, String> atCreation,
    List<String> notCopied) {

  /// A setting's value at the source.
  ///
  /// @param isOwn whether the topic sets it, and not a broker
  public record Setting(String value, boolean isOwn) {}

  public static SettingsPlan of(
      SortedMap<String, Setting> source, FeatureLevel level, MirrorRules mirrorRules) {
    TopicConfigRules rules = TopicConfigRules.at(level);
    SortedMap<String, String> configs = new TreeMap<>();
    SortedMap<String, String> atCreation = new TreeMap<>();
    List<String> notCopied = new ArrayList<>();
    source.forEach(
        (name, setting) -> {
          String text = name + "=" + setting.value();
          if ((ScheduleConfigs.contains(name) || KeyConfigs.contains(name)) && setting.isOwn()) {
            String problem = rules.problem(name, setting.value());
            if (problem == null) {
              atCreation.put(name, setting.value());
            } else {
              notCopied.add(problem);
            }
          } else if (!MirrorSettings.isCopied(name)) {
            if (setting.isOwn()) {
              notCopied.add(text + ": " + whyLeftOut(name, rules));
            }
          } else if (setting.isOwn()
              || (mirrorRules.copiesBrokerDefaults() && !suitsOnlyKafka(name))) {
            String problem = rules.problem(name, setting.value());
            if (problem == null) {
              configs.put(name, rules.normalized(name, setting.value()));
              if (exceedsBatchLimit(name, setting.value())) {
                notCopied.add(
                    text
                        + ": Floe takes batches of at most 16 MiB, and a larger one stops the topic's copy");
              }
            } else {
              notCopied.add(problem);
            }
          }
        });
    if (source.containsKey(TopicConfigs.CLEANUP_POLICY.name())
        && !configs.containsKey(TopicConfigs.CLEANUP_POLICY.name())) {
      // Kafka's empty policy keeps everything, and the default here would not.
      configs.put(TopicConfigs.CLEANUP_POLICY.name(), TopicConfigs.CLEANUP_POLICY.defaultValue());
      configs.put(TopicConfigs.RETENTION_MS.name(), "-1");
      configs.put(TopicConfigs.RETENTION_BYTES.name(), "-1");
    }
    return new SettingsPlan(TreePMap.from(configs), TreePMap.from(atCreation), notCopied);
  }

  /// This plan, for a mirror that copies these topics. Without its target, a schedule topic becomes
  /// an ordinary one: it must not deliver to another topic of that name.
  public SettingsPlan withTargets(Predicate<String> isMirrored) {
    String target = ScheduleConfigs.TARGET.valueIn(atCreation);
    if (target.isEmpty() || isMirrored.test(target)) {
      return this;
    }
    String reason =
        "floe.schedule.target="
            + target
            + ": the mirror does not copy that topic, so nothing will be delivered";
    return new SettingsPlan(
        configs, TreePMap.empty(), Stream.concat(notCopied.stream(), Stream.of(reason)).toList());
  }

  private static boolean exceedsBatchLimit(String name, String validValue) {
    return name.equals(TopicConfigs.MAX_MESSAGE_BYTES.name())
        && Long.parseLong(validValue.strip()) > TopicConfigs.BATCH_BYTES_MAX;
  }

  /// Whether a topic with these settings keeps records in remote storage, in Kafka, Floe, Confluent
  /// Server or Redpanda.
  public static boolean isTiered(Map<String, Setting> source) {
    return Stream.of(
            TopicConfigs.REMOTE_STORAGE_ENABLE.name(),
            "confluent.tier.enable",
            "redpanda.remote.read")
        .map(source::get)
        .anyMatch(setting -> setting != null && Boolean.parseBoolean(setting.value().strip()));
  }

  /// Kafka's default of 1 GiB would only slow this cluster's starts and repairs.
  private static boolean suitsOnlyKafka(String name) {
    return name.equals(TopicConfigs.SEGMENT_BYTES.name());
  }

  private static String whyLeftOut(String name, TopicConfigRules rules) {
    if (TableConfigs.contains(name)) {
      return "each cluster has its own tables and schema validation";
    }
    if (MirrorSettings.isLocal(name)) {
      return "each cluster has its own replication and storage";
    }
    return rules.named(name) == null ? "Floe has no such setting" : "it has no effect in Floe";
  }

  /// The first setting in which the topic differs from the plan, or null.
  public @Nullable String difference(TopicRecord topic) {
    return Stream.concat(configs.keySet().stream(), topic.configs().keySet().stream())
        .filter(
            name ->
                MirrorSettings.isCopied(name)
                    && !Objects.equals(configs.get(name), topic.configs().get(name)))
        .findFirst()
        .map(
            name ->
                "%s is %s at the source and %s here"
                    .formatted(
                        name,
                        configs.getOrDefault(name, "not set"),
                        topic.configs().getOrDefault(name, "not set")))
        .orElse(null);
  }
}
