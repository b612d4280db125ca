package io.floe.schemas.avro;

import io.floe.schemas.format.InvalidValue;
import java.math.BigInteger;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.avro.LogicalType;
import org.apache.avro.Schema;
import org.jspecify.annotations.Nullable;

/// Avro's dates, times and timestamps as ISO 8601 text.
final class AvroTimes {
  private static final Pattern NAME =
      Pattern.compile("(time|timestamp|local-timestamp)-(millis|micros|nanos)|date");

  private final String kind;
  private final ChronoUnit unit;

  private AvroTimes(String kind, ChronoUnit unit) {
    this.kind = kind;
    this.unit = unit;
  }

  /// Null if the type is a plain number.
  static @Nullable AvroTimes of(Schema schema) {
    LogicalType type = schema.getLogicalType();
    Matcher name = type == null ? null : NAME.matcher(type.getName());
    if (name == null || !name.matches()) {
      return null;
    }
    return name.group(1) == null
        ? new AvroTimes("date", ChronoUnit.DAYS)
        : new AvroTimes(name.group(1), ChronoUnit.valueOf(name.group(2).toUpperCase(Locale.ROOT)));
  }

  /// Null for a time that no day has.
  @Nullable String format(long value) {
    Instant instant = Instant.EPOCH.plus(value, unit);
    LocalDateTime local = LocalDateTime.ofInstant(instant, ZoneOffset.UTC);
    return switch (kind) {
      case "date" -> local.toLocalDate().toString();
      case "time" ->
          local.toLocalDate().equals(LocalDate.EPOCH)
              ? DateTimeFormatter.ISO_LOCAL_TIME.format(local)
              : null;
      case "timestamp" -> instant.toString();
      default -> DateTimeFormatter.ISO_LOCAL_DATE_TIME.format(local);
    };
  }

  /// Errors: [InvalidValue], also if the text is more precise than the type.
  long parse(String text) {
    try {
      Instant instant =
          switch (kind) {
            case "date" -> LocalDate.parse(text).atStartOfDay().toInstant(ZoneOffset.UTC);
            case "time" -> LocalDate.EPOCH.atTime(LocalTime.parse(text)).toInstant(ZoneOffset.UTC);
            case "timestamp" -> Instant.parse(text);
            default -> LocalDateTime.parse(text).toInstant(ZoneOffset.UTC);
          };
      BigInteger nanos =
          BigInteger.valueOf(instant.getEpochSecond())
              .multiply(BigInteger.TEN.pow(9))
              .add(BigInteger.valueOf(instant.getNano()));
      BigInteger[] units =
          nanos.divideAndRemainder(BigInteger.valueOf(unit.getDuration().toNanos()));
      if (units[1].signum() == 0) {
        return units[0].longValueExact();
      }
    } catch (DateTimeException | ArithmeticException _) {
      // The message below covers it.
    }
    throw new InvalidValue(
        "expected a %s such as \"%s\", in whole %s"
            .formatted(kind, format(0), unit.toString().toLowerCase(Locale.ROOT)));
  }
}
