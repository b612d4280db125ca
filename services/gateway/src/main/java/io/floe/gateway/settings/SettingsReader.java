package io.floe.gateway.settings;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import io.floe.model.InvalidSettingsException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/// Reads the keys of one section and collects their mistakes, so that they can be fixed at once.
public abstract class SettingsReader {
  private final String section;
  protected final Config config;

  /// Each begins with a key of the section.
  protected final List<String> mistakes = new ArrayList<>();

  protected SettingsReader(Config root, String section) {
    this.section = section;
    this.config = root.getConfig(section);
  }

  /// Errors: [InvalidSettingsException] if there was a mistake.
  protected final void requireNoMistakes() {
    if (!mistakes.isEmpty()) {
      throw new InvalidSettingsException(section, mistakes);
    }
  }

  /// Returns `fallback` for a key that is missing or has the wrong type.
  protected final <T> T value(String key, Function<String, T> getter, T fallback) {
    try {
      return getter.apply(key);
    } catch (ConfigException e) {
      mistakes.add(key + ": " + e.getMessage());
      return fallback;
    }
  }

  protected final boolean flag(String key) {
    return value(key, config::getBoolean, false);
  }

  protected final int number(String key, int min, int max) {
    return inRange(key, config::getInt, min, max, "");
  }

  protected final long longNumber(String key, long min, long max) {
    return inRange(key, config::getLong, min, max, "");
  }

  protected final int bytes(String key, int min, int max) {
    return (int) longBytes(key, min, max);
  }

  protected final long longBytes(String key, long min, long max) {
    return inRange(key, config::getBytes, min, max, " bytes");
  }

  protected final Duration duration(String key, Duration min, Duration max) {
    return inRange(key, config::getDuration, min, max, "");
  }

  private <T extends Comparable<T>> T inRange(
      String key, Function<String, T> getter, T min, T max, String unit) {
    T value = value(key, getter, min);
    if (value.compareTo(min) < 0 || value.compareTo(max) > 0) {
      mistakes.add(key + " is " + value + unit + ", not from " + min + " to " + max);
    }
    return value;
  }
}
