package io.floe.model.metadata;

import static io.floe.model.metadata.FeatureLevel.RELEASE_0_5;

import io.floe.model.metadata.TopicConfig.ValueType;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The settings of a schedule topic, whose records are copied to a target topic when they are due.
public final class ScheduleConfigs {
  private static final long DAY_MILLIS = 86_400_000;

  /// A hundred years keep every due time within 13 digits.
  private static final long DELAY_MILLIS_MAX = 36_500 * DAY_MILLIS;

  public static final TopicConfig TARGET =
      TopicConfig.word(
          "floe.schedule.target",
          RELEASE_0_5,
          ValueType.STRING,
          "",
          List.of(),
          "The topic in which this topic's records appear when they are due. Only at creation.");
  public static final TopicConfig REPLACE =
      TopicConfig.word(
          "floe.schedule.replace",
          RELEASE_0_5,
          ValueType.STRING,
          "off",
          List.of("off", "key"),
          "With key, a scheduled record replaces the pending one with its key, and a tombstone without a time cancels it. Only at creation.");
  public static final TopicConfig DELAY_MS =
      TopicConfig.number(
          "floe.schedule.delay.ms",
          RELEASE_0_5,
          ValueType.LONG,
          -1,
          -1,
          DELAY_MILLIS_MAX,
          "The delay of a scheduled record that names no time, or -1 to refuse it. Only at creation.");
  public static final TopicConfig DELAY_MAX_MS =
      TopicConfig.number(
          "floe.schedule.delay.max.ms",
          RELEASE_0_5,
          ValueType.LONG,
          31 * DAY_MILLIS,
          0,
          DELAY_MILLIS_MAX,
          "The longest delay that a scheduled record may ask for.");

  public static final List<TopicConfig> ALL = List.of(TARGET, REPLACE, DELAY_MS, DELAY_MAX_MS);

  /// A change would alter what stored records mean.
  static final List<TopicConfig> FIXED = List.of(TARGET, REPLACE, DELAY_MS);

  private ScheduleConfigs() {}

  public static boolean contains(String name) {
    return ALL.stream().anyMatch(config -> config.name().equals(name));
  }

  /// The name of the topic's target; null unless it is a schedule topic.
  public static @Nullable String target(TopicRecord topic) {
    String name = topic.configs().get(TARGET.name());
    return name == null || name.isEmpty() ? null : name;
  }

  public static boolean replacesByKey(TopicRecord topic) {
    return topic.config(REPLACE).equals("key");
  }
}
