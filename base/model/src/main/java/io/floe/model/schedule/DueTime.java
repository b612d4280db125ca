package io.floe.model.schedule;

import io.floe.model.batch.RecordCursor;
import java.io.Serial;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;

/// Reads when a scheduled record is due. A stored record is read again after each failover, so a
/// value that this class accepts must keep its meaning.
///
/// Units: milliseconds since 1970, rounded up.
public final class DueTime {
  /// The record has neither header.
  public static final long NONE = -1;

  private static final byte[] AT = ScheduleHeaders.AT.getBytes(StandardCharsets.US_ASCII);
  private static final byte[] AFTER = ScheduleHeaders.AFTER.getBytes(StandardCharsets.US_ASCII);
  private static final int VALUE_BYTES_MAX = 80;
  private static final int SECONDS_DIGITS = 10;
  private static final int MILLIS_DIGITS = 13;
  private static final long MILLIS_MIN = 1_000_000_000_000L;
  private static final long MILLIS_END = 10 * MILLIS_MIN;
  private static final int NUMBER_DIGITS_MAX = 18;

  /// A header's value is refused. The message has an example, and does not quote the value.
  public static final class Malformed extends RuntimeException {
    @Serial private static final long serialVersionUID = 1L;

    Malformed(String message) {
      super(message, null, false, false);
    }
  }

  private DueTime() {}

  /// The time that the current record asks for, but not before its append; or [#NONE].
  ///
  /// Errors: [Malformed].
  public static long of(RecordCursor record, long appendMillis) {
    if (record.findLastHeader(AFTER)) {
      return appendMillis
          + delay(record.buffer(), record.foundHeaderPosition(), record.foundHeaderSize());
    }
    return record.findLastHeader(AT)
        ? Math.max(
            appendMillis,
            time(record.buffer(), record.foundHeaderPosition(), record.foundHeaderSize()))
        : NONE;
  }

  static long delay(ByteBuffer bytes, int start, int size) {
    long millis = -1;
    try {
      if (size > 0 && size <= VALUE_BYTES_MAX) {
        millis =
            bytes.get(start) == 'P'
                ? roundedUp(Duration.parse(text(bytes, start, size)))
                : terms(bytes, start, start + size);
      }
    } catch (ArithmeticException | DateTimeException e) {
      millis = -1;
    }
    if (millis < 0 || millis >= MILLIS_END) {
      throw new Malformed(
          ScheduleHeaders.AFTER
              + " must be a delay with a unit, such as 500ms, 30s, 15m, 2h, 7d, 1h30m or PT15M");
    }
    return millis;
  }

  /// Numbers with units, such as `1h30m` or `1.5s`; -1 for other text.
  private static long terms(ByteBuffer bytes, int start, int end) {
    long millis = 0;
    long lastUnit = Long.MAX_VALUE;
    for (int at = start; at < end; ) {
      int wholeEnd = digitsEnd(bytes, at, end);
      int numberEnd = numberEnd(bytes, wholeEnd, end);
      if (wholeEnd == at || numberEnd == end) {
        return -1;
      }
      boolean isMillis =
          bytes.get(numberEnd) == 'm' && numberEnd + 1 < end && bytes.get(numberEnd + 1) == 's';
      long unit =
          isMillis
              ? 1
              : switch (bytes.get(numberEnd)) {
                case 's' -> 1_000;
                case 'm' -> 60_000;
                case 'h' -> 3_600_000;
                case 'd' -> 86_400_000;
                default -> Long.MAX_VALUE;
              };
      if (unit >= lastUnit) {
        return -1;
      }
      millis = Math.addExact(millis, scaled(bytes, at, wholeEnd, numberEnd, unit));
      lastUnit = unit;
      at = numberEnd + (isMillis ? 2 : 1);
    }
    return millis;
  }

  static long time(ByteBuffer bytes, int start, int size) {
    int end = start + size;
    int digits = digitsEnd(bytes, start, end) - start;
    try {
      if (size == Long.BYTES
          && bytes.getLong(start) >= MILLIS_MIN
          && bytes.getLong(start) < MILLIS_END) {
        return bytes.getLong(start);
      }
      if ((digits == SECONDS_DIGITS || digits == MILLIS_DIGITS)
          && size <= VALUE_BYTES_MAX
          && numberEnd(bytes, start + digits, end) == end) {
        return scaled(bytes, start, start + digits, end, digits == SECONDS_DIGITS ? 1_000 : 1);
      }
      if (digits == 4 && size <= VALUE_BYTES_MAX) {
        return iso(text(bytes, start, size));
      }
    } catch (ArithmeticException | DateTimeException e) {
      // The message below covers it.
    }
    throw new Malformed(
        ScheduleHeaders.AT
            + " must be a time with its offset, such as 2026-01-31T12:00:00Z or 2026-01-31T13:00:00+01:00, or seconds (10 digits) or milliseconds (13 digits) since 1970");
  }

  /// Also takes Python's space before the time, and Java's zone after the offset. The offset
  /// decides, because a zone's rules can change.
  private static long iso(String text) {
    int zone = text.endsWith("]") ? text.indexOf('[') : -1;
    Instant time =
        OffsetDateTime.parse((zone < 0 ? text : text.substring(0, zone)).replace(' ', 'T'))
            .toInstant();
    return time.plusNanos(999_999).toEpochMilli();
  }

  private static long roundedUp(Duration delay) {
    return delay.isNegative() ? -1 : delay.plusNanos(999_999).toMillis();
  }

  private static int digitsEnd(ByteBuffer bytes, int start, int end) {
    int at = start;
    while (at < end && bytes.get(at) >= '0' && bytes.get(at) <= '9') {
      at++;
    }
    return at;
  }

  /// The end of the fraction that follows a number's whole part, if there is one.
  private static int numberEnd(ByteBuffer bytes, int wholeEnd, int end) {
    int fractionEnd =
        wholeEnd < end && bytes.get(wholeEnd) == '.'
            ? digitsEnd(bytes, wholeEnd + 1, end)
            : wholeEnd;
    return fractionEnd > wholeEnd + 1 ? fractionEnd : wholeEnd;
  }

  private static long scaled(ByteBuffer bytes, int start, int wholeEnd, int end, long unit) {
    if (end > wholeEnd || end - start > NUMBER_DIGITS_MAX) {
      return new BigDecimal(text(bytes, start, end - start))
          .multiply(BigDecimal.valueOf(unit))
          .setScale(0, RoundingMode.CEILING)
          .longValueExact();
    }
    long number = 0;
    for (int at = start; at < end; at++) {
      number = number * 10 + bytes.get(at) - '0';
    }
    return Math.multiplyExact(number, unit);
  }

  private static String text(ByteBuffer bytes, int start, int size) {
    byte[] copy = new byte[size];
    bytes.get(start, copy);
    return new String(copy, StandardCharsets.ISO_8859_1);
  }
}
