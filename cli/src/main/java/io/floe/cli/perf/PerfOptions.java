package io.floe.cli.perf;

import io.floe.cli.output.CommandFailure;
import io.floe.model.units.Durations;
import io.floe.model.units.Sizes;
import java.time.Duration;
import java.util.OptionalLong;

/// Parses and bounds the values of the options of `floe perf`.
final class PerfOptions {
  static final int CONNECTIONS_MAX = 1_000;

  private static final Duration DURATION_MAX = Duration.ofDays(30);

  private PerfOptions() {}

  static int count(String option, int value, int max) {
    if (value < 1 || value > max) {
      throw CommandFailure.usage("%s %d: must be from 1 to %d".formatted(option, value, max));
    }
    return value;
  }

  /// A number of bytes, or a size with a unit.
  static int size(String option, String text, int min, int max) {
    OptionalLong bytes = Sizes.parseBytes(isNumber(text) ? text + "b" : text);
    if (bytes.isEmpty() || bytes.getAsLong() < min || bytes.getAsLong() > max) {
      throw CommandFailure.usage(
          "%s %s: must be a size from %s to %s, such as 100 or 1KiB"
              .formatted(option, text, Sizes.describe(min), Sizes.describe(max)));
    }
    return (int) bytes.getAsLong();
  }

  /// A number of seconds, or a duration with a unit.
  static Duration duration(String option, String text, boolean mayBeZero) {
    OptionalLong millis = Durations.parseMillis(isNumber(text) ? text + "s" : text);
    if (millis.isEmpty()
        || (millis.getAsLong() == 0 && !mayBeZero)
        || millis.getAsLong() > DURATION_MAX.toMillis()) {
      throw CommandFailure.usage(
          "%s %s: must be a duration %s %d days, such as 30s or 10m"
              .formatted(
                  option,
                  text,
                  mayBeZero ? "of at most" : "above 0 and at most",
                  DURATION_MAX.toDays()));
    }
    return Duration.ofMillis(millis.getAsLong());
  }

  private static boolean isNumber(String text) {
    return text.strip().matches("\\d+(\\.\\d+)?");
  }
}
