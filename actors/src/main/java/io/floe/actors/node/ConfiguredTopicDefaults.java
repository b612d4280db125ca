package io.floe.actors.node;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigUtil;
import com.typesafe.config.ConfigValue;
import io.floe.model.InvalidSettingsException;
import io.floe.model.metadata.BrokerSettingRules;
import io.floe.model.metadata.BrokerSettings;
import io.floe.model.metadata.FeatureLevel;
import io.floe.model.metadata.TopicDefaultNames;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// Reads the section `floe.topic-defaults`.
final class ConfiguredTopicDefaults {
  private static final String SECTION = "floe.topic-defaults";

  private ConfiguredTopicDefaults() {}

  /// The defaults by broker names. The section may also use the names of the topic settings.
  ///
  /// @param floe the section `floe`
  /// @throws InvalidSettingsException with all mistakes
  static SortedMap<String, String> read(Config floe) {
    Config section = floe.getConfig("topic-defaults");
    SortedMap<String, String> defaults = new TreeMap<>();
    List<String> mistakes = new ArrayList<>();
    for (String path : section.entrySet().stream().map(Map.Entry::getKey).sorted().toList()) {
      String given = String.join(".", ConfigUtil.splitPath(path));
      String name = TopicDefaultNames.brokerName(given);
      if (TopicDefaultNames.named(name) == null) {
        mistakes.add(given + " is no topic setting" + BrokerSettingRules.suggestion(given));
        continue;
      }
      String value = text(section, path, name);
      String problem = BrokerSettingRules.valueProblem(FeatureLevel.HIGHEST, name, value);
      if (problem != null) {
        mistakes.add(given + problem.substring(name.length()));
      } else if (defaults.put(name, value) != null) {
        mistakes.add(given + " is set twice, under both of its names");
      }
    }
    String combination =
        BrokerSettingRules.combinationProblem(BrokerSettings.asTopicSettings(defaults));
    if (combination != null) {
      mistakes.add(combination);
    }
    if (!mistakes.isEmpty()) {
      throw new InvalidSettingsException(SECTION, mistakes);
    }
    return defaults;
  }

  /// Converts a list, and a duration or a size with a unit. The rules refuse what is left wrong.
  private static String text(Config section, String path, String name) {
    ConfigValue value = section.getValue(path);
    if (value.unwrapped() instanceof List<?> items) {
      return items.stream().map(String::valueOf).collect(Collectors.joining(","));
    }
    String text = section.getString(path).strip();
    try {
      if (text.matches("[0-9.]+ *[a-zA-Z]+") && name.endsWith(".ms")) {
        return Long.toString(section.getDuration(path).toMillis());
      }
      if (text.matches("[0-9.]+ *[a-zA-Z]+") && name.endsWith(".bytes")) {
        return Long.toString(section.getBytes(path));
      }
      return text;
    } catch (ConfigException unknownUnit) {
      return text;
    }
  }
}
