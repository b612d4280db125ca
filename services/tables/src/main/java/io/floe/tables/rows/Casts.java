package io.floe.tables.rows;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.math.BigDecimal;
import java.math.RoundingMode;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.time.DateTimeException;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.iceberg.types.Type;
import org.apache.iceberg.types.Type.TypeID;
import org.apache.iceberg.types.Types;
import org.apache.iceberg.util.DateTimeUtil;
import org.jspecify.annotations.Nullable;

/// Converts a column's values to another type, as a database's `ALTER` does.
final class Casts {
  private static final int PRECISION_MAX = 38;
  private static final long DAY_MICROS = TimeUnit.DAYS.toMicros(1);

  /// Bounds the work for a text such as `1e999999999`.
  private static final int DIGITS_MAX = 400;

  /// Whether a value was lost, or rounded to a floating-point number.
  boolean isInexact;

  /// The narrowest type for the values of two numeric types, or of a date and a timestamp. Null if
  /// there is none. A double stands for any number.
  static Type.@Nullable PrimitiveType common(Type one, Type other) {
    if (one.isPrimitiveType() && one.equals(other)) {
      return one.asPrimitiveType();
    }
    if (isNumber(one) && isNumber(other)) {
      if (isFloating(one) || isFloating(other)) {
        return Types.DoubleType.get();
      }
      if (one.typeId() != TypeID.DECIMAL && other.typeId() != TypeID.DECIMAL) {
        return Types.LongType.get();
      }
      int scale = Math.max(scale(one), scale(other));
      int digits = Math.max(integerDigits(one), integerDigits(other));
      return Types.DecimalType.of(Math.min(PRECISION_MAX, digits + scale), scale);
    }
    Types.TimestampType local = Types.TimestampType.withoutZone();
    return List.of(one, other).containsAll(List.of(Types.DateType.get(), local)) ? local : null;
  }

  /// Whether one type is the [#common] one of both, also for the elements of lists and maps.
  static boolean holds(Type wide, Type narrow) {
    if (wide instanceof Types.ListType list && narrow instanceof Types.ListType other) {
      return holds(list.elementType(), other.elementType());
    }
    if (wide instanceof Types.MapType map && narrow instanceof Types.MapType other) {
      return map.keyType().equals(other.keyType()) && holds(map.valueType(), other.valueType());
    }
    return wide.equals(common(wide, narrow));
  }

  /// Whether the result is the same in every database and time zone.
  static boolean isPredictable(Type from, Type to) {
    return holds(to, from) || (isNumber(from) && !isFloating(from) && to.typeId() == TypeID.STRING);
  }

  /// Null if the type has no such value. A time without a zone is taken to be in UTC.
  @Nullable Object cast(Type from, Type to, @Nullable Object value) {
    if (value == null) {
      return null;
    }
    Object result;
    try {
      result = convert(from, to, value);
    } catch (ArithmeticException
        | NumberFormatException
        | DateTimeException
        | CharacterCodingException _) {
      result = null;
    }
    isInexact |= result == null;
    return result;
  }

  private @Nullable Object convert(Type from, Type to, Object value)
      throws CharacterCodingException {
    if (value instanceof List<?> list && to instanceof Types.ListType target) {
      List<@Nullable Object> elements = new ArrayList<>();
      Type element = from.asListType().elementType();
      list.forEach(each -> elements.add(cast(element, target.elementType(), each)));
      return elements;
    }
    if (value instanceof Map<?, ?> map
        && to instanceof Types.MapType target
        && target.keyType().equals(from.asMapType().keyType())) {
      Map<Object, @Nullable Object> entries = new LinkedHashMap<>();
      Type element = from.asMapType().valueType();
      map.forEach((key, each) -> entries.put(key, cast(element, target.valueType(), each)));
      return entries;
    }
    if (from.isNestedType() || to.isNestedType()) {
      return null;
    }
    return switch (to.typeId()) {
      case STRING -> text(from, value);
      case BINARY -> value instanceof ByteBuffer ? value : ByteBuffer.wrap(bytes(from, value));
      case BOOLEAN -> flag(text(from, value).strip());
      case DATE -> Math.toIntExact(Math.floorDiv(micros(from, value), DAY_MICROS));
      case TIMESTAMP -> micros(from, value);
      case INTEGER -> number(from, value).setScale(0, RoundingMode.HALF_UP).intValueExact();
      case LONG -> number(from, value).setScale(0, RoundingMode.HALF_UP).longValueExact();
      case FLOAT, DOUBLE -> floating(from, to, value);
      case DECIMAL -> {
        BigDecimal rounded = number(from, value).setScale(scale(to), RoundingMode.HALF_UP);
        yield rounded.precision() > ((Types.DecimalType) to).precision() ? null : rounded;
      }
      default -> null;
    };
  }

  private Number floating(Type from, Type to, Object value) throws CharacterCodingException {
    Number source = isFloating(from) ? (Number) value : number(from, value);
    Number result = source.doubleValue();
    if (to.typeId() == TypeID.FLOAT) {
      result = source.floatValue();
    }
    isInexact |=
        source instanceof BigDecimal exact
            && exact.compareTo(new BigDecimal(result.toString())) != 0;
    return result;
  }

  private static String text(Type from, Object value) throws CharacterCodingException {
    return switch (value) {
      case ByteBuffer bytes -> UTF_8.newDecoder().decode(bytes.duplicate()).toString();
      case BigDecimal number -> number.toPlainString();
      case Integer days when from.typeId() == TypeID.DATE -> DateTimeUtil.daysToIsoDate(days);
      case Long micros when from instanceof Types.TimestampType type ->
          type.shouldAdjustToUTC()
              ? DateTimeUtil.microsToIsoTimestamptz(micros)
              : DateTimeUtil.microsToIsoTimestamp(micros);
      default -> value.toString();
    };
  }

  private static byte[] bytes(Type from, Object value) throws CharacterCodingException {
    return text(from, value).getBytes(UTF_8);
  }

  private static @Nullable Boolean flag(String text) {
    return switch (text.toLowerCase(Locale.ROOT)) {
      case "true", "t", "yes", "y" -> true;
      case "false", "f", "no", "n" -> false;
      default -> parse(text).signum() != 0;
    };
  }

  private static BigDecimal number(Type from, Object value) throws CharacterCodingException {
    return switch (value) {
      case BigDecimal number -> number;
      case Boolean flag -> flag ? BigDecimal.ONE : BigDecimal.ZERO;
      default -> parse(text(from, value).strip());
    };
  }

  private static BigDecimal parse(String text) {
    BigDecimal number = text.length() > DIGITS_MAX ? null : new BigDecimal(text);
    if (number == null || Math.abs((long) number.scale()) > DIGITS_MAX) {
      throw new NumberFormatException();
    }
    return number;
  }

  private static long micros(Type from, Object value) throws CharacterCodingException {
    if (from.typeId() == TypeID.TIMESTAMP) {
      return (Long) value;
    }
    String text = text(from, value).strip().replace(' ', 'T');
    return DateTimeUtil.microsFromTimestamp(
        text.contains("T") ? LocalDateTime.parse(text) : LocalDate.parse(text).atStartOfDay());
  }

  private static boolean isNumber(Type type) {
    return isFloating(type)
        || List.of(TypeID.INTEGER, TypeID.LONG, TypeID.DECIMAL).contains(type.typeId());
  }

  private static boolean isFloating(Type type) {
    return type.typeId() == TypeID.FLOAT || type.typeId() == TypeID.DOUBLE;
  }

  private static int scale(Type number) {
    return number instanceof Types.DecimalType decimal ? decimal.scale() : 0;
  }

  private static int integerDigits(Type number) {
    return number instanceof Types.DecimalType decimal
        ? decimal.precision() - decimal.scale()
        : number.typeId() == TypeID.INTEGER ? 10 : 19;
  }
}
