package io.floe.schemas.shape;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.floe.schemas.format.InvalidValue;
import io.floe.schemas.format.Messages;
import io.floe.schemas.format.Misfit;
import io.floe.schemas.format.Shape;
import io.floe.schemas.format.Shape.Scalar;
import io.floe.schemas.format.Shaped;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The shapes whose encoded values are `JsonNode`s. JSON's null is Java's.
public final class JsonValues {
  public static final Shape BOOLEAN =
      scalar(Scalar.BOOLEAN, node -> expect(node.isBoolean(), "a boolean", node).booleanValue());
  public static final Shape LONG = scalar(Scalar.LONG, JsonValues::integer);
  public static final Shape DOUBLE = scalar(Scalar.DOUBLE, JsonValues::toDouble);
  public static final Shape STRING =
      scalar(
          Scalar.STRING,
          node -> unicode(expect(node.isTextual(), "a string", node).textValue(), node));

  static final Shape INT = scalar(Scalar.INT, node -> Math.toIntExact(integer(node)));
  static final Shape FLOAT = scalar(Scalar.FLOAT, JsonValues::toFloat);
  static final Shape BYTES = scalar(Scalar.BYTES, JsonValues::bytes);

  private static final Set<String> NOT_FINITE = Set.of("NaN", "Infinity", "-Infinity");

  /// Every decimal with this many digits survives a double, unless its exponent is extreme.
  private static final int DOUBLE_DIGITS = 15;

  private static final int DOUBLE_SCALE_MAX = 290;

  private JsonValues() {}

  public static @Nullable JsonNode orNull(JsonNode node) {
    return node.isNull() || node.isMissingNode() ? null : node;
  }

  public static Shape list(Shape element) {
    return new Shape.Encoded(
        new Shape.ListOf(element),
        (value, _) -> {
          JsonNode node = (JsonNode) value;
          List<@Nullable JsonNode> elements = new ArrayList<>(node.size());
          expect(node.isArray(), "an array", node).forEach(each -> elements.add(orNull(each)));
          return elements;
        });
  }

  public static Shape map(Shape values) {
    return new Shape.Encoded(
        new Shape.MapOf(Scalar.STRING, values),
        (value, _) -> {
          Map<String, @Nullable JsonNode> entries = new LinkedHashMap<>();
          object(value)
              .forEachEntry(
                  (key, each) -> entries.put(unicode(key, (JsonNode) value), orNull(each)));
          return entries;
        });
  }

  public static Shape struct(Supplier<List<Shape.Field>> fields) {
    Shape.Struct struct = new Shape.Struct(fields);
    Map<String, Integer> positions = new HashMap<>();
    return new Shape.Encoded(
        struct,
        (value, budget) -> {
          if (positions.isEmpty()) {
            struct.fields().forEach(field -> positions.put(field.name(), positions.size()));
          }
          JsonNode object = object(value);
          budget.countValues(Math.max(0, positions.size() - object.size()));
          @Nullable Object[] values = new Object[positions.size() + 1];
          Map<String, JsonNode> undeclared = new LinkedHashMap<>();
          object.forEachEntry(
              (name, each) -> {
                Integer position = positions.get(name);
                if (position == null) {
                  undeclared.put(name, each);
                } else {
                  values[position] = orNull(each);
                }
              });
          values[positions.size()] = undeclared.isEmpty() ? null : undeclared;
          return values;
        });
  }

  /// A number, or an unscaled value in base64.
  static Shape decimal(int precision, int scale) {
    return scalar(
        Conversions.decimal(precision, scale),
        // "NaN" and "Infinity" happen to be base64.
        node ->
            node.isTextual() && !isNotFinite(node)
                ? Conversions.unscaled(bytes(node), scale)
                : exact(node));
  }

  /// An array of a key and a value, as a struct.
  static Shape pair(Shape key, Shape value) {
    return scalar(
        new Shape.Struct(
            () -> List.of(new Shape.Field("key", key), new Shape.Field("value", value))),
        node ->
            expect(node.isArray() && node.size() == 2, "a key and a value", node)
                .valueStream()
                .map(JsonValues::orNull)
                .toArray());
  }

  private static Shape scalar(Shape type, Function<JsonNode, Object> conversion) {
    return Scalar.JSON.as(type, node -> conversion.apply((JsonNode) node));
  }

  private static JsonNode object(Object value) {
    return expect(value instanceof ObjectNode, "an object", (JsonNode) value);
  }

  private static long integer(JsonNode node) {
    if (node.isLong()) {
      return node.longValue();
    }
    return exact(node).longValueExact();
  }

  private static BigDecimal exact(JsonNode node) {
    return expect(node.isNumber() && !isNotFinite(node), "a number", node).decimalValue();
  }

  /// Jackson, and so Connect, writes these values as strings.
  private static boolean isNotFinite(JsonNode node) {
    return (node.isDouble() && !Double.isFinite(node.doubleValue()))
        || (node.isTextual() && NOT_FINITE.contains(node.textValue()));
  }

  private static double toDouble(JsonNode node) {
    if (node.isDouble() || isNotFinite(node)) {
      return Double.parseDouble(node.asText());
    }
    BigDecimal given = exact(node);
    double nearest = given.doubleValue();
    if (given.precision() > DOUBLE_DIGITS || Math.abs((long) given.scale()) > DOUBLE_SCALE_MAX) {
      requireUnchanged(node, nearest);
    }
    return nearest;
  }

  private static float toFloat(JsonNode node) {
    if (node.isDouble() || isNotFinite(node)) {
      return Float.parseFloat(node.asText());
    }
    float nearest = exact(node).floatValue();
    requireUnchanged(node, nearest);
    return nearest;
  }

  /// A number is unchanged if the shortest text of its nearest value gives it back, as for 0.1.
  private static void requireUnchanged(JsonNode node, Number nearest) {
    if (Double.isInfinite(nearest.doubleValue())) {
      throw new ArithmeticException();
    }
    if (new BigDecimal(nearest.toString()).compareTo(node.decimalValue()) != 0) {
      throw new Misfit("its type would round it", new Shaped(Scalar.JSON, node), nearest);
    }
  }

  private static ByteBuffer bytes(JsonNode node) {
    try {
      return ByteBuffer.wrap(
          Base64.getDecoder().decode(expect(node.isTextual(), "base64", node).textValue()));
    } catch (IllegalArgumentException _) {
      throw new InvalidValue("its text is not base64");
    }
  }

  private static String unicode(String text, JsonNode whole) {
    if (ShapeJson.unpairedSurrogate(text, 0) >= 0) {
      throw new Misfit(
          "its text has an unpaired surrogate, which is not valid Unicode",
          new Shaped(Scalar.JSON, whole));
    }
    return text;
  }

  private static JsonNode expect(boolean isMet, String expected, JsonNode node) {
    if (!isMet) {
      String found =
          node.isValueNode() ? Messages.brief(node) : node.isArray() ? "an array" : "an object";
      throw new Misfit(
          "expected " + expected + ", but found " + found, new Shaped(Scalar.JSON, node));
    }
    return node;
  }
}
