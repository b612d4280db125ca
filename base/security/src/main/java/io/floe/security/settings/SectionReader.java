package io.floe.security.settings;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigValueType;
import io.floe.api.Caller;
import io.floe.model.InvalidSettingsException;
import io.floe.model.security.Acl;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Reads the keys of one section and collects their mistakes. A key with a mistake reads as some
/// harmless value, so that the reading can go on.
final class SectionReader {
  private static final Duration DURATION_MAX = Duration.ofDays(365);

  private final String section;
  private final Config config;
  private final List<String> mistakes = new ArrayList<>();

  SectionReader(String section, Config config) {
    this.section = section;
    this.config = config;
  }

  /// Notes a mistake, whose text begins with a key of this section.
  void mistake(String text) {
    if (!mistakes.contains(text)) {
      mistakes.add(text);
    }
  }

  /// Errors: [InvalidSettingsException] if there was a mistake.
  void requireNoMistakes() {
    if (!mistakes.isEmpty()) {
      throw new InvalidSettingsException(section, mistakes);
    }
  }

  private <T> T read(String key, Function<String, T> getter, T fallback) {
    try {
      return getter.apply(key);
    } catch (ConfigException e) {
      mistake(key + ": " + e.getMessage());
      return fallback;
    }
  }

  boolean flag(String key) {
    return read(key, config::getBoolean, false);
  }

  String text(String key) {
    return read(key, config::getString, "");
  }

  List<String> texts(String key) {
    return read(key, config::getStringList, List.of());
  }

  /// A list, or one text as [PrincipalList] splits it.
  List<String> principals(String key) {
    return config.hasPath(key) && config.getValue(key).valueType() == ConfigValueType.STRING
        ? PrincipalList.split(text(key))
        : texts(key).stream().flatMap(PrincipalList::splitEntry).toList();
  }

  /// One of `choices`, in any case; the first after a mistake.
  String choice(String key, List<String> choices) {
    String value = read(key, config::getString, choices.getFirst());
    // HOCON has several spellings of on and off.
    String name =
        switch (value.toLowerCase(Locale.ROOT)) {
          case "true", "yes" -> "on";
          case "false", "no" -> "off";
          case String other -> other;
        };
    if (choices.contains(name)) {
      return name;
    }
    mistake("%s is \"%s\", must be one of %s".formatted(key, value, String.join(", ", choices)));
    return choices.getFirst();
  }

  int number(String key, int min, int max) {
    return inRange(key, read(key, config::getLong, (long) min), min, max, "");
  }

  int bytes(String key, int min, int max) {
    return inRange(key, read(key, config::getBytes, (long) min), min, max, " bytes");
  }

  private int inRange(String key, long value, int min, int max, String unit) {
    if (value < min || value > max) {
      mistake("%s is %d%s, must be from %d to %d".formatted(key, value, unit, min, max));
    }
    return Math.clamp(value, min, max);
  }

  Duration duration(String key, Duration min) {
    return duration(key, min, DURATION_MAX);
  }

  Duration duration(String key, Duration min, Duration max) {
    Duration value = read(key, config::getDuration, min);
    if (value.compareTo(min) >= 0 && value.compareTo(max) <= 0) {
      return value;
    }
    mistake(
        "%s is %s, must be from %d ms to %d s"
            .formatted(key, text(key), min.toMillis(), max.toSeconds()));
    return min;
  }

  /// Null if it is empty.
  @Nullable Path path(String key) {
    String value = text(key);
    try {
      return value.isEmpty() ? null : Path.of(value);
    } catch (InvalidPathException e) {
      mistake(key + " is no file name: " + e.getReason());
      return null;
    }
  }

  /// Whether all of some keys are set. It is a mistake if only some are.
  boolean hasAll(String... keys) {
    List<String> set = new ArrayList<>();
    List<String> empty = new ArrayList<>();
    for (String key : keys) {
      (text(key).isEmpty() ? empty : set).add(key);
    }
    if (!set.isEmpty()) {
      empty.forEach(key -> mistake(key + " is not set, but " + set.getFirst() + " needs it"));
    }
    return empty.isEmpty();
  }

  void checkPrincipal(String key, String principal) {
    if (!principal.startsWith(Caller.USER_PREFIX)
        || principal.equals(Caller.USER_PREFIX)
        || principal.equals(Acl.ANY_USER)
        || PrincipalList.splitEntry(principal).count() > 1
        || principal.chars().anyMatch(Character::isISOControl)) {
      mistake(
          "%s has \"%s\", but a principal is User: and one user's name, such as User:alice"
              .formatted(key, principal.replaceAll("\\p{Cc}", "?")));
    }
  }
}
