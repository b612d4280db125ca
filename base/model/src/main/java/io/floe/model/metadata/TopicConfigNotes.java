package io.floe.model.metadata;

import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/// Explains the settings of a topic that do not apply as they are written.
public final class TopicConfigNotes {
  private TopicConfigNotes() {}

  /// A short note for each setting that has no effect or counts as another value, by name.
  ///
  /// @param configs as a node stores them
  public static SortedMap<String, String> of(Map<String, String> configs, int replicationFactor) {
    SortedMap<String, String> notes = new TreeMap<>();
    configs.forEach(
        (name, value) -> {
          TopicConfig config = TopicConfigRules.highest().named(name);
          String note = config == null ? null : note(config, value, replicationFactor);
          if (note != null) {
            notes.put(name, note);
          }
        });
    return notes;
  }

  /// The same for a topic of a cluster at this level.
  public static SortedMap<String, String> of(TopicRecord topic, FeatureLevel level) {
    SortedMap<String, String> notes =
        of(topic.defaults().plusAll(topic.configs()), topic.replicationFactor());
    String policy = topic.config(TopicConfigs.CLEANUP_POLICY);
    String reason = whyNotCompacted(policy, topic.isInternal(), level::number);
    if (reason != null) {
      notes.put(TopicConfigs.CLEANUP_POLICY.name(), "not compacted: " + reason);
    }
    return notes;
  }

  /// Why a topic is not compacted although its policy says so, or null.
  ///
  /// @param level the cluster's, which is asked for only if it matters
  public static @Nullable String whyNotCompacted(
      String cleanupPolicy, boolean isInternal, IntSupplier level) {
    if (!cleanupPolicy.contains("compact")) {
      return null;
    }
    if (isInternal) {
      return "checkpoints keep an internal topic small instead";
    }
    int needed = FeatureLevel.COMPACTION.number();
    return level.getAsInt() >= needed
        ? null
        : "compaction needs feature level "
            + needed
            + "; upgrade every node, then run 'floe cluster upgrade finalize'";
  }

  private static @Nullable String note(TopicConfig config, String value, int replicationFactor) {
    if (!config.hasEffect()) {
      return "no effect in Floe";
    }
    if (config.equals(TopicConfigs.MIN_INSYNC_REPLICAS)
        && Long.parseLong(value) > replicationFactor) {
      return "capped at the replication factor, " + replicationFactor;
    }
    if (config.equals(TopicConfigs.MAX_MESSAGE_BYTES)
        && Long.parseLong(value) > TopicConfigs.BATCH_BYTES_MAX) {
      return "capped at " + TopicConfigs.BATCH_BYTES_MAX;
    }
    if (config.equals(TopicConfigs.SEGMENT_MS)
        && Long.parseLong(value) < TopicConfigs.SEGMENT_AGE_MILLIS_MIN) {
      return "raised to " + TopicConfigs.SEGMENT_AGE_MILLIS_MIN;
    }
    return null;
  }
}
