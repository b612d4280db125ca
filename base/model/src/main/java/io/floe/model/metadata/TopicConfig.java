package io.floe.model.metadata;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// One setting that a topic can have. [BrokerSettingRules] describes a node's settings this way
/// too.
///
/// @param name as Kafka names it
/// @param level the lowest feature level at which a cluster accepts the setting. A new setting
///   takes the unreleased level, because nodes of a release refuse a name that they do not know.
/// @param defaultValue the built-in default
/// @param min smallest allowed number, of numbers only
/// @param max largest allowed number, of numbers only
/// @param allowed words that are allowed, of words and lists of words only
/// @param describe what it means in Floe
public record TopicConfig(
    String name,
    FeatureLevel level,
    ValueType type,
    String defaultValue,
    long min,
    long max,
    List<String> allowed,
    String describe) {

  /// Types, as Kafka tells them to its tools.
  public enum ValueType {
    BOOLEAN,
    INT,
    LONG,
    DOUBLE,
    STRING,
    LIST
  }

  public TopicConfig {
    allowed = List.copyOf(allowed);
  }

  static TopicConfig number(
      String name,
      FeatureLevel level,
      ValueType type,
      long defaultValue,
      long min,
      long max,
      String describe) {
    return new TopicConfig(
        name, level, type, Long.toString(defaultValue), min, max, List.of(), describe);
  }

  static TopicConfig word(
      String name,
      FeatureLevel level,
      ValueType type,
      String defaultValue,
      List<String> allowed,
      String describe) {
    return new TopicConfig(name, level, type, defaultValue, 0, 0, allowed, describe);
  }

  static TopicConfig flag(String name, FeatureLevel level, boolean defaultValue, String describe) {
    return word(
        name,
        level,
        ValueType.BOOLEAN,
        Boolean.toString(defaultValue),
        List.of("true", "false"),
        describe);
  }

  /// This setting's value among values by name, or its built-in default.
  public String valueIn(Map<String, String> values) {
    return values.getOrDefault(name, defaultValue);
  }

  /// False for a setting that is accepted only for the sake of Kafka's tools.
  public boolean hasEffect() {
    return !IgnoredTopicConfigs.contains(name);
  }

  /// Checks a value against the type and the allowed values. Every level's [TopicConfigRules] build
  /// on this and on [#normalized], so neither may change.
  @Nullable String problem(String value) {
    if (value.length() > MetadataLimits.CONFIG_VALUE_LENGTH_MAX) {
      return lengthProblem(value, MetadataLimits.CONFIG_VALUE_LENGTH_MAX);
    }
    return switch (type) {
      case INT, LONG -> numberProblem(value);
      case DOUBLE -> ratioProblem(value);
      case BOOLEAN, STRING ->
          allowed.contains(value)
              ? null
              : name + "=" + value + " is not supported, only " + String.join(", ", allowed);
      case LIST -> listProblem(value);
    };
  }

  String lengthProblem(String value, int lengthMax) {
    return name + " has " + value.length() + " characters, at most " + lengthMax + " are allowed";
  }

  private @Nullable String numberProblem(String value) {
    long number;
    try {
      number = Long.parseLong(value.strip());
    } catch (NumberFormatException notANumber) {
      return name + "=" + value + " is not a whole number";
    }
    return number < min || number > max
        ? name + "=" + number + " is not between " + min + " and " + max
        : null;
  }

  private @Nullable String ratioProblem(String value) {
    double ratio;
    try {
      ratio = Double.parseDouble(value.strip());
    } catch (NumberFormatException notANumber) {
      return name + "=" + value + " is not a number";
    }
    return ratio >= min && ratio <= max
        ? null
        : name + "=" + value + " is not between " + min + " and " + max;
  }

  private @Nullable String listProblem(String value) {
    for (String word : value.split(",", -1)) {
      if (!allowed.contains(word.strip())) {
        return name + "=" + value + " is not supported, only " + String.join(", ", allowed);
      }
    }
    return null;
  }

  /// The form in which a value is kept, so that equal values are equal text.
  String normalized(String value) {
    return switch (type) {
      case INT, LONG -> Long.toString(Long.parseLong(value.strip()));
      case DOUBLE -> value.strip();
      case BOOLEAN, STRING -> value;
      case LIST -> value.replace(" ", "");
    };
  }
}
