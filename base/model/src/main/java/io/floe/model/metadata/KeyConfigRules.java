package io.floe.model.metadata;

import io.floe.model.Partitioner;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// How the settings of [KeyConfigs] must suit a topic. The metadata state machine applies these
/// rules, so a change needs a new feature level.
public final class KeyConfigRules {
  private static final String RESTART =
      "a key that lost its records would start again at version 1";

  private static final List<PinnedConfig> PINNED =
      List.of(
          new PinnedConfig(TopicConfigs.RETENTION_MS, "-1", RESTART),
          new PinnedConfig(TopicConfigs.RETENTION_BYTES, "-1", RESTART),
          new PinnedConfig(
              TopicConfigs.DELETE_RETENTION_MS, Long.toString(Long.MAX_VALUE), RESTART),
          new PinnedConfig(
              TopicConfigs.FLOE_DURABILITY, "synced", "a lost version would be used twice"),
          new PinnedConfig(
              TopicConfigs.DEAD_LETTER_ENABLE, "false", "dead letters have no versions"));

  private KeyConfigRules() {}

  /// Adds the settings that a new topic needs if it is versioned. A cluster's default must not
  /// compact histories away either.
  public static void pin(Map<String, String> configs) {
    if (KeyConfigs.isVersioned(configs)) {
      PinnedConfig.addAll(PINNED, configs);
      configs.putIfAbsent(TopicConfigs.CLEANUP_POLICY.name(), "delete");
    }
  }

  /// Why these settings do not suit the topic's other settings, or null.
  public static @Nullable String combinationProblem(TopicRecord topic) {
    if (KeyConfigs.hasSlices(topic) && !KeyConfigs.isVersioned(topic)) {
      return "floe.keys.partitioner is only for a topic with floe.keys=versioned";
    }
    if (!KeyConfigs.hasIndex(topic)) {
      return KeyConfigs.skipsDamage(topic)
          ? "floe.keys.skip-damage is only for a topic with floe.keys"
          : null;
    }
    if (topic.isInternal() || ScheduleConfigs.target(topic) != null) {
      return "topic %s is internal or a schedule topic, and cannot have floe.keys"
          .formatted(topic.name());
    }
    if (topic.isSyncedLater()) {
      return "topic %s cannot have both floe.keys and floe.durability=written, which reuses offsets after a power loss: set floe.durability=synced on the topic"
          .formatted(topic.name());
    }
    if (!KeyConfigs.isVersioned(topic)) {
      return null;
    }
    return topic.configs().containsKey(TopicConfigs.CLEANUP_POLICY.name())
        ? PinnedConfig.problem(PINNED, "versioned", topic)
        : "versioned topic %s must have its own cleanup.policy, so that no default compacts it"
            .formatted(topic.name());
  }

  /// Why a topic cannot have this many partitions, or null.
  public static @Nullable String sizeProblem(TopicRecord topic, int partitions) {
    return KeyConfigs.hasSlices(topic)
            && (Integer.bitCount(partitions) != 1 || partitions > Partitioner.SLICES)
        ? "floe.keys.partitioner=pekko-slice needs 1, 2, 4 … or 1024 partitions, and not "
            + partitions
        : null;
  }

  /// Why a topic cannot get more partitions, or null.
  public static @Nullable String growthProblem(TopicRecord topic) {
    return KeyConfigs.isVersioned(topic)
        ? "versioned topic %s cannot get more partitions, because a key that moved would have two histories"
            .formatted(topic.name())
        : null;
  }

  /// Why a topic's settings cannot change in this way, or null.
  public static @Nullable String changeProblem(TopicRecord before, TopicRecord after) {
    if (KeyConfigs.isVersioned(before) != KeyConfigs.isVersioned(after)) {
      return "floe.keys=versioned can be set only when a topic is created, and never removed";
    }
    return KeyConfigs.hasSlices(before) == KeyConfigs.hasSlices(after)
        ? null
        : "floe.keys.partitioner can be set only when a topic is created";
  }
}
