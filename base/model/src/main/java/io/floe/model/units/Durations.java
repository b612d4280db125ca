package io.floe.model.units;

import java.math.BigDecimal;
import java.time.Duration;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Durations as people write them: `7d`, `1.5 hours`, `1h30m`, or ISO-8601's `PT15M`.
public final class Durations {
  private static final Pattern TERM = Pattern.compile("(\\d+(?:\\.\\d+)?)\\s*([a-zA-Z]+)\\s*");

  /// Largest first. There is no month, whose length varies; a year is 365 days.
  private enum Unit {
    YEAR(365 * 86_400_000L, "y|yrs?|years?"),
    WEEK(7 * 86_400_000L, "w|weeks?"),
    DAY(86_400_000, "d|days?"),
    HOUR(3_600_000, "h|hrs?|hours?"),
    MINUTE(60_000, "m|mins?|minutes?"),
    SECOND(1_000, "s|secs?|seconds?"),
    MILLISECOND(1, "ms|millis|milliseconds?");

    final long millis;
    final String spellings;

    Unit(long millis, String spellings) {
      this.millis = millis;
      this.spellings = spellings;
    }
  }

  private Durations() {}

  /// The duration in milliseconds. Empty if the text is not a duration with units, is not a whole
  /// number of milliseconds, or overflows.
  public static OptionalLong parseMillis(String text) {
    String stripped = text.strip();
    try {
      return stripped.regionMatches(true, 0, "P", 0, 1) ? iso(stripped) : terms(stripped);
    } catch (ArithmeticException | DateTimeParseException e) {
      return OptionalLong.empty();
    }
  }

  private static OptionalLong iso(String text) {
    Duration duration = Duration.parse(text);
    return duration.isNegative() || duration.toNanosPart() % 1_000_000 != 0
        ? OptionalLong.empty()
        : OptionalLong.of(duration.toMillis());
  }

  private static OptionalLong terms(String text) {
    Matcher term = TERM.matcher(text);
    BigDecimal millis = BigDecimal.ZERO;
    int position = 0;
    do {
      if (!term.region(position, text.length()).lookingAt()) {
        return OptionalLong.empty();
      }
      OptionalLong unit = unitMillis(term.group(2));
      if (unit.isEmpty()) {
        return unit;
      }
      millis =
          millis.add(new BigDecimal(term.group(1)).multiply(BigDecimal.valueOf(unit.getAsLong())));
      position = term.end();
    } while (position < text.length());
    return OptionalLong.of(millis.longValueExact());
  }

  private static OptionalLong unitMillis(String word) {
    // "retention.ms=6M" more likely means months than minutes, and guessing would delete records.
    if (!word.equals("M")) {
      for (Unit unit : Unit.values()) {
        if (word.toLowerCase(Locale.ROOT).matches(unit.spellings)) {
          return OptionalLong.of(unit.millis);
        }
      }
    }
    return OptionalLong.empty();
  }

  /// The duration for a table: seconds, with tenths below ten.
  public static String seconds(long millis) {
    return millis < 10_000
        ? String.format(Locale.ROOT, "%.1f s", millis / 1_000.0)
        : millis / 1_000 + " s";
  }

  /// The exact duration in words, such as `1 hour 30 minutes`. The largest unit is the day.
  public static String describe(long millis) {
    List<String> parts = new ArrayList<>();
    long rest = millis;
    for (Unit unit : List.of(Unit.DAY, Unit.HOUR, Unit.MINUTE, Unit.SECOND, Unit.MILLISECOND)) {
      long count = rest / unit.millis;
      rest %= unit.millis;
      if (count > 0) {
        parts.add(count + " " + unit.name().toLowerCase(Locale.ROOT) + (count == 1 ? "" : "s"));
      }
    }
    return parts.isEmpty() ? "0 milliseconds" : String.join(" ", parts);
  }
}
