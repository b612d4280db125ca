package io.floe.schemas.shape;

import com.fasterxml.jackson.databind.node.DecimalNode;
import io.floe.schemas.format.InvalidValue;
import io.floe.schemas.format.JsonText;
import io.floe.schemas.format.Messages;
import io.floe.schemas.format.Misfit;
import io.floe.schemas.format.Shape;
import io.floe.schemas.format.Shape.Scalar;
import io.floe.schemas.format.Shaped;
import io.floe.schemas.format.ValueBudget;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.RoundingMode;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoField;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The logical types that the formats share: times and decimals.
public final class Conversions {
  /// What SQL engines can hold.
  public static final int PRECISION_MAX = 38;

  /// Printing or rescaling a decimal takes more than linear time.
  private static final int DECIMAL_BYTES_MAX = 512;

  private static final int SCALE_MAX = 1_000;

  /// Sources encode an infinite date or timestamp as an extreme number, which may have overflowed.
  /// So a year with more than five digits is not taken for a real one.
  private static final long DAY_MIN = LocalDate.of(-99_999, 1, 1).toEpochDay();

  private static final long DAY_MAX = LocalDate.of(99_999, 12, 31).toEpochDay();
  private static final long MICROS_PER_DAY = TimeUnit.DAYS.toMicros(1);

  /// What Debezium sends for PostgreSQL's infinite timestamps, in any unit. As nanoseconds, these
  /// would be ordinary years.
  private static final long INFINITY = 9_223_372_036_825_200_000L;

  private static final long NEGATIVE_INFINITY = -9_223_372_036_832_400_000L;

  /// RFC 3339, and what ISO 8601, `strftime`, SQL and Java's `ZonedDateTime` commonly write. The
  /// groups are the year to the second, the microseconds, any finer digits from the first that is
  /// not 0, and the offset's sign and three parts.
  private static final Pattern TIMESTAMP_TEXT =
      Pattern.compile(
          "(\\d{4}|[+-]\\d{4,9})-(\\d\\d)-(\\d\\d)[Tt ](\\d\\d):(\\d\\d)"
              + "(?::([0-5]\\d|60)(?:[.,](\\d{0,6}+)0*+(\\d++)?)?)?"
              + "(?: ?(?:[Zz]|UTC|([+-])([01]\\d|2[0-3])(?::?([0-5]\\d)(?::?([0-5]\\d))?)?)"
              + "(?:\\[[^\\]]++\\])?)?");

  private Conversions() {}

  /// Applies a logical type of Avro, Connect or Debezium, or a `format` of JSON Schema. Returns
  /// `base` if the name is unknown or does not suit it.
  public static Shape named(String name, Shape base) {
    return switch (base.decoded()) {
      case Scalar.INT, Scalar.LONG -> ofNumber(name, base);
      case Scalar.STRING -> ofText(name, base);
      case Shape.Struct struct when name.equals("io.debezium.data.VariableScaleDecimal") ->
          variableScale(struct.fields(), base);
      default -> base;
    };
  }

  private static Shape ofNumber(String name, Shape base) {
    return switch (name) {
      case "date", "org.apache.kafka.connect.data.Date", "io.debezium.time.Date" ->
          base.as(Scalar.DATE, days -> date(((Number) days).longValue()));
      case "time-millis", "org.apache.kafka.connect.data.Time", "io.debezium.time.Time" ->
          time(base, TimeUnit.MILLISECONDS);
      case "time-micros", "io.debezium.time.MicroTime" -> time(base, TimeUnit.MICROSECONDS);
      case "io.debezium.time.NanoTime" -> time(base, TimeUnit.NANOSECONDS);
      case "timestamp-millis", "org.apache.kafka.connect.data.Timestamp" ->
          timestamp(base, Scalar.TIMESTAMP, TimeUnit.MILLISECONDS);
      case "timestamp-micros" -> timestamp(base, Scalar.TIMESTAMP, TimeUnit.MICROSECONDS);
      case "timestamp-nanos" -> timestamp(base, Scalar.TIMESTAMP, TimeUnit.NANOSECONDS);
      case "local-timestamp-millis", "io.debezium.time.Timestamp" ->
          timestamp(base, Scalar.LOCAL_TIMESTAMP, TimeUnit.MILLISECONDS);
      case "local-timestamp-micros", "io.debezium.time.MicroTimestamp" ->
          timestamp(base, Scalar.LOCAL_TIMESTAMP, TimeUnit.MICROSECONDS);
      case "local-timestamp-nanos", "io.debezium.time.NanoTimestamp" ->
          timestamp(base, Scalar.LOCAL_TIMESTAMP, TimeUnit.NANOSECONDS);
      default -> base;
    };
  }

  private static Shape timestamp(Shape base, Scalar type, TimeUnit unit) {
    return base.as(
        type,
        value -> {
          long number = ((Number) value).longValue();
          if (number == INFINITY
              || number == NEGATIVE_INFINITY
              || number == Long.MAX_VALUE
              || number == Long.MIN_VALUE) {
            throw new DateTimeException("infinite");
          }
          long micros = finite(toMicros(number, unit));
          if (unit == TimeUnit.NANOSECONDS && number % 1_000 != 0) {
            throw roundedTimestamp(type, Instant.EPOCH.plusNanos(number), micros);
          }
          return micros;
        });
  }

  private static Misfit roundedTimestamp(Scalar type, Instant exact, long micros) {
    return Misfit.roundedTime(ShapeJson.timestamp(type, exact), micros);
  }

  /// The value of a [Scalar#DATE]. Errors: `DateTimeException`.
  public static int date(long epochDay) {
    if (epochDay < DAY_MIN || epochDay > DAY_MAX) {
      throw new DateTimeException("its year has more than five digits");
    }
    return (int) epochDay;
  }

  private static long finite(long micros) {
    var _ = date(Math.floorDiv(micros, MICROS_PER_DAY));
    return micros;
  }

  private static Shape time(Shape base, TimeUnit unit) {
    return base.as(
        Scalar.STRING,
        value -> {
          long number = ((Number) value).longValue();
          return unit == TimeUnit.NANOSECONDS
              ? timeOfNanos(number)
              : timeText(toMicros(number, unit));
        });
  }

  private static long toMicros(long number, TimeUnit unit) {
    return unit == TimeUnit.NANOSECONDS
        ? Math.floorDiv(number, 1_000)
        : Math.multiplyExact(number, unit.toMicros(1));
  }

  /// The [#timeText] of nanoseconds since midnight. Errors: [Misfit#roundedTime].
  public static String timeOfNanos(long nanos) {
    String roundedDown = timeText(Math.floorDiv(nanos, 1_000));
    if (nanos % 1_000 != 0) {
      throw Misfit.roundedTime(
          (nanos < 0 ? "-" : "")
              + timeText(Math.abs(nanos / 1_000))
              + padded(Math.abs(nanos % 1_000), 3),
          roundedDown);
    }
    return roundedDown;
  }

  /// A time of day as `09:30:00.000000`. It is text because Spark reads no table that has a column
  /// of Iceberg's `time`, and because databases allow times such as 24:00 and -838:59.
  private static String timeText(long micros) {
    long size = Math.absExact(micros);
    long seconds = size / 1_000_000;
    return (micros < 0 ? "-" : "")
        + padded(seconds / 3_600, 2)
        + ":"
        + padded(seconds / 60 % 60, 2)
        + ":"
        + padded(seconds % 60, 2)
        + "."
        + padded(size % 1_000_000, 6);
  }

  private static String padded(long number, int digits) {
    String text = Long.toString(number);
    return "0".repeat(Math.max(0, digits - text.length())) + text;
  }

  private static Shape ofText(String name, Shape base) {
    return switch (name) {
      case "date", "io.debezium.time.IsoDate" ->
          base.as(
              Scalar.DATE,
              text ->
                  date(LocalDate.parse((String) text, DateTimeFormatter.ISO_DATE).toEpochDay()));
      case "io.debezium.time.IsoTime" ->
          base.as(
              Scalar.STRING,
              text ->
                  timeOfNanos(
                      LocalTime.parse((String) text, DateTimeFormatter.ISO_TIME).toNanoOfDay()));
      case "date-time", "io.debezium.time.ZonedTimestamp" ->
          base.as(Scalar.TIMESTAMP, Conversions::parseTimestamp);
      case "io.debezium.time.IsoTimestamp" ->
          base.as(Scalar.LOCAL_TIMESTAMP, Conversions::parseTimestamp);
      default -> base;
    };
  }

  /// Text without an offset, which Python often writes, is taken as UTC. A leap second is the first
  /// second of the next minute, as in Unix time.
  private static long parseTimestamp(Object value) {
    String text = (String) value;
    Matcher parts = TIMESTAMP_TEXT.matcher(text);
    if (!parts.matches()) {
      throw new DateTimeException("not a timestamp");
    }
    long minute =
        LocalDateTime.of(
                group(text, parts, 1),
                group(text, parts, 2),
                group(text, parts, 3),
                group(text, parts, 4),
                group(text, parts, 5))
            .toEpochSecond(ZoneOffset.UTC);
    int nanos = group(text, parts, 7);
    for (int digits = parts.end(7) - parts.start(7); digits < 9; digits++) {
      nanos *= 10;
    }
    int offset =
        group(text, parts, 10) * 3_600 + group(text, parts, 11) * 60 + group(text, parts, 12);
    long micros =
        micros(
            minute + group(text, parts, 6) + ("-".equals(parts.group(9)) ? offset : -offset),
            nanos);
    if (parts.start(8) >= 0) {
      throw Misfit.roundedTime(text, micros);
    }
    return micros;
  }

  /// 0 if the group is absent or empty.
  private static int group(String text, Matcher parts, int group) {
    int from = parts.start(group);
    int to = parts.end(group);
    return from == to ? 0 : Integer.parseInt(text, from, to, 10);
  }

  /// Errors: `ArithmeticException`, `DateTimeException`, [Misfit#roundedTime].
  public static long micros(long seconds, int nanos) {
    long micros =
        finite(
            Math.addExact(
                Math.multiplyExact(seconds, 1_000_000),
                ChronoField.NANO_OF_SECOND.checkValidValue(nanos) / 1_000));
    if (nanos % 1_000 != 0) {
      throw roundedTimestamp(Scalar.TIMESTAMP, Instant.ofEpochSecond(seconds, nanos), micros);
    }
    return micros;
  }

  private static Shape variableScale(List<Shape.Field> fields, Shape base) {
    if (!fields.stream()
        .map(field -> field.shape().decoded())
        .toList()
        .equals(List.of(Scalar.INT, Scalar.BYTES))) {
      return base;
    }
    return new Shape.Encoded(
        Scalar.STRING,
        (value, budget) -> {
          String reason = "a decimal lacks its scale or its value";
          try {
            if (base.decode(value, budget) instanceof Object[] parts
                && fields.getFirst().shape().decode(parts[0], budget) instanceof Integer scale
                && fields.getLast().shape().decode(parts[1], budget) instanceof ByteBuffer bytes
                && isReadable(bytes)) {
              return text(unscaled(bytes, scale), budget);
            }
          } catch (Misfit part) {
            reason = part.reason();
          }
          throw new Misfit(reason, new Shaped(base, value));
        });
  }

  /// The shape for any `BigDecimal` of a declared type. It is text if no SQL decimal has that type.
  ///
  /// @param scale negative if it is unknown
  public static Shape decimal(int precision, int scale) {
    if (precision < 1 || precision > PRECISION_MAX || scale < 0 || scale > precision) {
      return new Shape.Encoded(Scalar.STRING, (value, budget) -> text((BigDecimal) value, budget));
    }
    return new Shape.Encoded(
        new Shape.Decimal(precision, scale),
        (value, _) -> {
          BigDecimal given = (BigDecimal) value;
          if (hasModerateScale(given)) {
            BigDecimal scaled = given.setScale(scale, RoundingMode.DOWN);
            if (scaled.precision() <= precision && scaled.compareTo(given) == 0) {
              return scaled;
            }
          }
          throw new Misfit(
              "%s does not fit decimal(%s, %s)".formatted(Messages.brief(given), precision, scale),
              new Shaped(Scalar.JSON, DecimalNode.valueOf(given)));
        });
  }

  private static String text(BigDecimal number, ValueBudget budget) {
    return budget.counted(hasModerateScale(number) ? number.toPlainString() : number.toString());
  }

  private static boolean hasModerateScale(BigDecimal number) {
    return Math.abs((long) number.scale()) <= SCALE_MAX;
  }

  /// Reads an unscaled value in big-endian two's complement. Errors: [InvalidValue].
  public static BigDecimal unscaled(ByteBuffer bytes, int scale) {
    if (!isReadable(bytes)) {
      throw new InvalidValue("a decimal has " + bytes.remaining() + " bytes");
    }
    return new BigDecimal(
        new BigInteger(bytes.array(), bytes.arrayOffset(), bytes.remaining()), scale);
  }

  private static boolean isReadable(ByteBuffer unscaled) {
    return unscaled.hasRemaining() && unscaled.remaining() <= DECIMAL_BYTES_MAX;
  }

  /// Like [JsonText#utf8], but fast for valid text.
  public static String utf8(byte[] bytes, int from, int length) {
    String text = new String(bytes, from, length, StandardCharsets.UTF_8);
    return text.indexOf('\uFFFD') < 0
        ? text
        : JsonText.utf8(Arrays.copyOfRange(bytes, from, from + length));
  }
}
