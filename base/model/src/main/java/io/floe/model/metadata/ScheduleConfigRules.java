package io.floe.model.metadata;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// How the settings of [ScheduleConfigs] must suit a topic and its target. The metadata state
/// machine applies these rules, so a change needs a new feature level.
public final class ScheduleConfigRules {

  private static final List<PinnedConfig> PINNED =
      List.of(
          new PinnedConfig(
              TopicConfigs.MESSAGE_TIMESTAMP_TYPE,
              TopicConfigs.LOG_APPEND_TIME,
              "a delay counts from the append"),
          new PinnedConfig(
              TopicConfigs.CLEANUP_POLICY,
              "delete",
              "compaction could remove a pending record; use floe.schedule.replace=key"),
          new PinnedConfig(TopicConfigs.FLOE_DURABILITY, "synced", "deliveries are transactions"),
          new PinnedConfig(
              TopicConfigs.DEAD_LETTER_ENABLE,
              "false",
              "dead letters would reach its target without a right to it"));

  private ScheduleConfigRules() {}

  static @Nullable String nameProblem(String target) {
    String problem = target.isEmpty() ? null : TopicNames.problem(target);
    return problem == null ? null : "floe.schedule.target must name a topic: " + problem;
  }

  /// Adds the settings that a new topic needs if it is a schedule topic.
  public static void pin(Map<String, String> configs) {
    if (!configs.getOrDefault(ScheduleConfigs.TARGET.name(), "").isEmpty()) {
      PinnedConfig.addAll(PINNED, configs);
    }
  }

  /// Why these settings do not suit the topic's other settings, or null.
  static @Nullable String combinationProblem(TopicRecord topic) {
    if (ScheduleConfigs.target(topic) == null) {
      return ScheduleConfigs.ALL.stream()
          .filter(config -> !config.valueIn(topic.configs()).equals(config.defaultValue()))
          .findFirst()
          .map(
              config ->
                  config.name() + " is only for a topic that was created with floe.schedule.target")
          .orElse(null);
    }
    String name = "schedule topic " + topic.name();
    String unpinned = PinnedConfig.problem(PINNED, "schedule", topic);
    if (unpinned != null) {
      return unpinned;
    }
    for (TopicConfig config :
        List.of(TableConfigs.TABLE, TableConfigs.SCHEMA_VALIDATION, TableConfigs.SCHEMA_SUBJECTS)) {
      if (!config.valueIn(topic.configs()).equals(config.defaultValue())) {
        return name + " cannot have " + config.name() + ": set it on its target";
      }
    }
    return topic.number(ScheduleConfigs.DELAY_MS) > topic.number(ScheduleConfigs.DELAY_MAX_MS)
        ? "floe.schedule.delay.ms of " + name + " is above its floe.schedule.delay.max.ms"
        : null;
  }

  /// Why a client cannot create a topic with this target and this many partitions, or null.
  public static @Nullable String creationProblem(
      MetadataState state, String name, String target, int partitions) {
    TopicRecord found = state.topic(target);
    String problem = targetProblem(target, found);
    if (problem != null || found == null) {
      return problem;
    }
    if (scheduleOf(state, name) != null) {
      return "topic %s cannot be a schedule topic, because it is the target of %s"
          .formatted(name, scheduleOf(state, name));
    }
    return found.partitions().size() == partitions
        ? null
        : "schedule topic %s needs as many partitions as its target %s, which has %s, and not %s"
            .formatted(name, target, found.partitions().size(), partitions);
  }

  /// Why nothing can be delivered to a target, or null.
  ///
  /// @param target null if there is no topic with that name
  public static @Nullable String targetProblem(String name, @Nullable TopicRecord target) {
    String fault =
        target == null
            ? "does not exist"
            : target.isInternal()
                ? "is internal"
                : ScheduleConfigs.target(target) != null
                    ? "is a schedule topic itself"
                    : target.isSyncedLater()
                        ? "has floe.durability=written, and so takes no transactions"
                        : KeyConfigs.isVersioned(target)
                            ? "is versioned, and so takes no transactions"
                            : null;
    return fault == null ? null : "the target " + name + " " + fault;
  }

  /// Why a topic cannot get more partitions, or null.
  public static @Nullable String growthProblem(TopicRecord topic) {
    return ScheduleConfigs.replacesByKey(topic)
        ? "topic "
            + topic.name()
            + " cannot get more partitions, because with floe.schedule.replace=key a cancellation could miss its record"
        : null;
  }

  /// Why a topic's settings cannot change in this way, or null.
  public static @Nullable String changeProblem(
      MetadataState state, TopicRecord before, TopicRecord after) {
    for (TopicConfig config : ScheduleConfigs.FIXED) {
      if (!before.config(config).equals(after.config(config))) {
        return config.name() + " can be set only when a topic is created";
      }
    }
    String schedule =
        after.isSyncedLater() && !before.isSyncedLater() ? scheduleOf(state, after.name()) : null;
    return schedule == null
        ? null
        : "topic %s cannot have floe.durability=written, because it is the target of %s"
            .formatted(after.name(), schedule);
  }

  /// The name of a schedule topic with this target, or null.
  private static @Nullable String scheduleOf(MetadataState state, String target) {
    return state.topics().stream()
        .filter(topic -> target.equals(ScheduleConfigs.target(topic)))
        .map(TopicRecord::name)
        .min(Comparator.naturalOrder())
        .orElse(null);
  }
}
