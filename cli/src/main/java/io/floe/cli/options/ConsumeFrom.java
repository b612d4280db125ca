package io.floe.cli.options;

import io.floe.adminclient.ConsumeOptions.Start;
import io.floe.cli.output.Terminal;
import io.floe.model.units.Durations;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.Locale;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.TypeConversionException;

/// A place in a partition, as it is written after `--from` or `--to`.
///
/// @param text what was typed
/// @param isUtcAssumed whether the text is a date or time that names no zone
public record ConsumeFrom(String text, Start start, boolean isUtcAssumed) {
  /// For the help of the options.
  public static final String HELP =
      "earliest, latest, an offset, a time ('2026-01-31 12:00:00', UTC unless it names a zone), a"
          + " duration before now (1h, 7d), or @milliseconds since 1970";

  private static final Pattern TIME =
      Pattern.compile("(\\d{4}-\\d\\d-\\d\\d)(?:(?:[Tt]|\\s+)(\\d\\d?:[\\d:.,]+))?\\s*(.*)");

  /// Read as seconds, the numbers from here to [#MILLIS_MIN] are the years 1973 to 5138.
  private static final long SECONDS_MIN = 100_000_000L;

  /// Read as milliseconds, the numbers from here to [#MILLIS_MAX] are the same years.
  private static final long MILLIS_MIN = SECONDS_MIN * 1_000;

  private static final long MILLIS_MAX = MILLIS_MIN * 1_000;

  public static ConsumeFrom parse(String text) {
    return parse(text, Instant.now());
  }

  public static ConsumeFrom parse(String text, Instant now) {
    String word = text.strip();
    return switch (word.toLowerCase(Locale.ROOT)) {
      case "earliest", "beginning" -> new ConsumeFrom(word, new Start.Earliest(), false);
      case "latest", "end" -> new ConsumeFrom(word, new Start.Latest(), false);
      default -> {
        if (word.startsWith("@")) {
          yield at(word, number(word, word.substring(1)), false);
        }
        if (word.chars().allMatch(c -> c >= '0' && c <= '9')) {
          yield new ConsumeFrom(word, new Start.Offset(number(word, word)), false);
        }
        OptionalLong age = Durations.parseMillis(word.replaceFirst("^-|\\s+ago$", ""));
        yield age.isPresent() ? at(word, now.toEpochMilli() - age.getAsLong(), false) : time(word);
      }
    };
  }

  public static ConsumeFrom parseOption(String text) {
    try {
      return parse(text);
    } catch (IllegalArgumentException e) {
      throw new TypeConversionException(String.valueOf(e.getMessage()));
    }
  }

  /// Says which instant a time was taken to mean, and warns if `@` seems to have another unit.
  public void echo(String option, Terminal terminal) {
    if (!(start instanceof Start.Timestamp(long millis))) {
      return;
    }
    String meaning = option + " " + text + " is " + Instant.ofEpochMilli(millis);
    if (text.startsWith("@") && millis >= SECONDS_MIN && millis < MILLIS_MIN) {
      terminal.warn(
          "%s, because @ takes milliseconds; for %s write @%s000"
              .formatted(meaning, Instant.ofEpochSecond(millis), millis));
    } else if (text.startsWith("@") && millis >= MILLIS_MAX) {
      terminal.warn(meaning + ", because @ takes milliseconds");
    } else {
      terminal.note(meaning + (isUtcAssumed ? " (UTC, as it names no time zone)" : ""));
    }
  }

  /// Negative timestamps are commands in Kafka's protocol (-1 is "latest"), so earlier times become
  /// 1970.
  private static ConsumeFrom at(String text, long millis, boolean isUtcAssumed) {
    return new ConsumeFrom(text, new Start.Timestamp(Math.max(0, millis)), isUtcAssumed);
  }

  private static long number(String text, String digits) {
    try {
      long value = Long.parseLong(digits);
      if (value >= 0) {
        return value;
      }
    } catch (NumberFormatException e) {
      // Reported below, with the whole text.
    }
    throw new IllegalArgumentException("'" + text + "' is not an offset or @milliseconds");
  }

  private static ConsumeFrom time(String text) {
    Matcher time = TIME.matcher(text);
    if (!time.matches()) {
      throw new IllegalArgumentException(
          "'"
              + text
              + "' is not earliest, latest, an offset, a time such as '2026-01-31 12:00:00', a"
              + " duration such as 1h, or @milliseconds");
    }
    String clock = time.group(2) == null ? "00:00" : time.group(2);
    String zone = time.group(3);
    try {
      ZonedDateTime parsed =
          ZonedDateTime.of(
              LocalDate.parse(time.group(1)),
              LocalTime.parse((clock.indexOf(':') == 1 ? "0" : "") + clock.replace(',', '.')),
              zone.matches("(?i)|z|utc") ? ZoneOffset.UTC : ZoneId.of(zone));
      return at(text, parsed.toInstant().toEpochMilli(), zone.isEmpty());
    } catch (DateTimeException e) {
      throw new IllegalArgumentException(
          "'"
              + text
              + "' is not a valid time; write it like '2026-01-31 14:30:00', optionally followed by"
              + " Z, +01:00 or Europe/Berlin",
          e);
    }
  }
}
