package io.floe.model.metadata;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The broker settings that hold the defaults of topic settings, by Kafka's names. A topic setting
/// that is not in the table keeps its name.
///
/// The metadata stores these names, so they must never change.
public final class TopicDefaultNames {
  private static final long MINUTE_MILLIS = 60_000;
  private static final long HOUR_MILLIS = 60 * MINUTE_MILLIS;

  private static final Map<String, String> BROKER_NAMES =
      Map.ofEntries(
          Map.entry("cleanup.policy", "log.cleanup.policy"),
          Map.entry("delete.retention.ms", "log.cleaner.delete.retention.ms"),
          Map.entry("file.delete.delay.ms", "log.segment.delete.delay.ms"),
          Map.entry("flush.messages", "log.flush.interval.messages"),
          Map.entry("flush.ms", "log.flush.interval.ms"),
          Map.entry("index.interval.bytes", "log.index.interval.bytes"),
          Map.entry("local.retention.bytes", "log.local.retention.bytes"),
          Map.entry("local.retention.ms", "log.local.retention.ms"),
          Map.entry("max.compaction.lag.ms", "log.cleaner.max.compaction.lag.ms"),
          Map.entry("max.message.bytes", "message.max.bytes"),
          Map.entry("message.downconversion.enable", "log.message.downconversion.enable"),
          Map.entry("message.format.version", "log.message.format.version"),
          Map.entry("message.timestamp.after.max.ms", "log.message.timestamp.after.max.ms"),
          Map.entry("message.timestamp.before.max.ms", "log.message.timestamp.before.max.ms"),
          Map.entry(
              "message.timestamp.difference.max.ms", "log.message.timestamp.difference.max.ms"),
          Map.entry("message.timestamp.type", "log.message.timestamp.type"),
          Map.entry("min.cleanable.dirty.ratio", "log.cleaner.min.cleanable.ratio"),
          Map.entry("min.compaction.lag.ms", "log.cleaner.min.compaction.lag.ms"),
          Map.entry("preallocate", "log.preallocate"),
          Map.entry("remote.copy.lag.bytes", "log.remote.copy.lag.bytes"),
          Map.entry("remote.copy.lag.ms", "log.remote.copy.lag.ms"),
          Map.entry("retention.bytes", "log.retention.bytes"),
          Map.entry("retention.ms", "log.retention.ms"),
          Map.entry("segment.bytes", "log.segment.bytes"),
          Map.entry("segment.index.bytes", "log.index.size.max.bytes"),
          Map.entry("segment.jitter.ms", "log.roll.jitter.ms"),
          Map.entry("segment.ms", "log.roll.ms"));

  /// Names in a coarser unit, in the order of precedence.
  private static final Map<String, List<Map.Entry<String, Long>>> COARSER =
      Map.of(
          "retention.ms",
          List.of(
              Map.entry("log.retention.minutes", MINUTE_MILLIS),
              Map.entry("log.retention.hours", HOUR_MILLIS)),
          "segment.ms",
          List.of(Map.entry("log.roll.hours", HOUR_MILLIS)),
          "segment.jitter.ms",
          List.of(Map.entry("log.roll.jitter.hours", HOUR_MILLIS)));

  private static final Map<String, Synonym> BY_NAME =
      TopicConfigRules.highest().all().stream()
          .flatMap(config -> synonyms(config).stream())
          .collect(Collectors.toUnmodifiableMap(Synonym::name, synonym -> synonym));

  /// One broker name of a topic setting's default.
  ///
  /// @param factor converts a value of this name to the unit of the topic setting
  public record Synonym(String name, TopicConfig config, long factor) {
    /// As in Kafka, a name in a coarser unit cannot be set at run time.
    public boolean isOnlyForFiles() {
      return factor != 1;
    }

    /// Converts a value to the topic setting's. Any negative number of minutes or hours is -1.
    ///
    /// Errors: `NumberFormatException` if such a number is not an `int`.
    public String topicValue(String value) {
      return factor == 1
          ? value
          : Long.toString(Math.max(-1, Integer.parseInt(value.strip()) * factor));
    }
  }

  private TopicDefaultNames() {}

  /// The name by which the default is set at run time.
  public static String brokerName(TopicConfig config) {
    return BROKER_NAMES.getOrDefault(config.name(), config.name());
  }

  /// Translates the name of a topic setting; any other name stays as it is.
  public static String brokerName(String name) {
    return BROKER_NAMES.getOrDefault(name, name);
  }

  /// Every broker name of a setting's default, in the order of precedence.
  public static List<Synonym> synonyms(TopicConfig config) {
    List<Synonym> synonyms = new ArrayList<>(List.of(new Synonym(brokerName(config), config, 1)));
    COARSER
        .getOrDefault(config.name(), List.of())
        .forEach(each -> synonyms.add(new Synonym(each.getKey(), config, each.getValue())));
    return synonyms;
  }

  /// Null if this broker setting is no topic default.
  public static @Nullable Synonym named(String brokerName) {
    return BY_NAME.get(brokerName);
  }

  static List<String> all() {
    return BY_NAME.keySet().stream().sorted().toList();
  }
}
