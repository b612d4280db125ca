package io.floe.model.metadata;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// A setting that one kind of topic must have. The topic gets it as its own, so that no default
/// changes it.
record PinnedConfig(TopicConfig config, String value, String reason) {
  static void addAll(List<PinnedConfig> pinned, Map<String, String> configs) {
    pinned.forEach(each -> configs.putIfAbsent(each.config.name(), each.value));
  }

  /// Which of the settings the topic lacks, or null.
  static @Nullable String problem(List<PinnedConfig> pinned, String kind, TopicRecord topic) {
    for (PinnedConfig each : pinned) {
      if (!each.value.equals(topic.configs().get(each.config.name()))) {
        return "%s topic %s must have %s=%s, because %s"
            .formatted(kind, topic.name(), each.config.name(), each.value, each.reason);
      }
    }
    return null;
  }
}
