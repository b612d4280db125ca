package io.floe.cli.config;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigValue;
import io.floe.cli.logging.LogSettings;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/// The keys of the section `floe.log`, and the [LogSettings] that they make.
final class LogKeys {
  static final String FORMAT = "floe.log.format";
  private static final String LEVEL = "floe.log.level";
  private static final String LIBRARIES = "floe.log.libraries";
  private static final String REPEATS_MAX = "floe.log.repeats-max";
  private static final String REPEAT_WINDOW = "floe.log.repeat-window";
  private static final Map<String, String> LOGGERS = Map.of(LEVEL, "io.floe", LIBRARIES, "ROOT");

  private LogKeys() {}

  /// @param given the keys that the user set. A default level must not replace that of a Logback
  ///   file of the user's own
  static LogSettings read(Config config, Set<String> given) {
    Map<String, String> levels = new HashMap<>();
    LOGGERS.forEach(
        (key, logger) -> {
          if (given.contains(key)) {
            levels.put(logger, config.getString(key));
          }
        });
    return new LogSettings(
        config.getString(FORMAT).equalsIgnoreCase("json"),
        levels,
        config.getInt(REPEATS_MAX),
        config.getDuration(REPEAT_WINDOW));
  }

  /// Checks one value, which has the type of its default.
  ///
  /// @throws IllegalArgumentException with what is wrong, without the key
  static void check(String key, ConfigValue value) {
    String text = ValueTypes.text(value);
    switch (key) {
      case FORMAT -> requireOneOf(text, List.of("text", "json"));
      case LEVEL, LIBRARIES ->
          requireOneOf(text, List.of("all", "trace", "debug", "info", "warn", "error", "off"));
      case REPEATS_MAX -> require(text.matches("\\d{1,9}"), text, "a number from 0 to 999999999");
      case REPEAT_WINDOW -> {
        Duration window = value.atKey("it").getDuration("it");
        require(
            window.toSeconds() >= 1 && window.compareTo(Duration.ofHours(1)) <= 0,
            text,
            "a duration from 1 s to 1 h");
      }
      default -> {}
    }
  }

  private static void requireOneOf(String text, List<String> choices) {
    require(
        choices.contains(text.toLowerCase(Locale.ROOT)),
        text,
        "one of " + String.join(", ", choices));
  }

  private static void require(boolean isRight, String text, String expected) {
    if (!isRight) {
      throw new IllegalArgumentException("'" + text + "' is not " + expected);
    }
  }
}
