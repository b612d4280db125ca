package io.floe.schemas.json;

import com.fasterxml.jackson.databind.JsonNode;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// Compares the keywords that bound a number, a length or a count.
final class JsonBounds {
  private JsonBounds() {}

  /// A lower bound. An upper one is negated.
  private record Bound(BigDecimal value, boolean isExclusive) {
    boolean implies(Bound other) {
      int order = value.compareTo(other.value);
      return order > 0 || (order == 0 && (isExclusive || !other.isExclusive));
    }
  }

  /// Whether all values satisfy one such keyword of a schema.
  static boolean holds(String keyword, Place schema, Values values) {
    return switch (keyword) {
      case "minLength", "maxLength" -> holdsForSize(keyword, schema, values, JsonType.STRING);
      case "minItems", "maxItems" -> holdsForSize(keyword, schema, values, JsonType.ARRAY);
      case "minProperties", "maxProperties" ->
          holdsForSize(keyword, schema, values, JsonType.OBJECT);
      default -> holdsForNumber(keyword, schema, values);
    };
  }

  private static boolean holdsForSize(String keyword, Place schema, Values values, JsonType type) {
    double limit = schema.get(keyword).asDouble();
    boolean isLower = keyword.startsWith("min");
    int known = keyword.equals("minProperties") ? values.required().size() : 0;
    return !values.types().contains(type)
        || (isLower && limit <= known)
        || values
            .get(keyword)
            .anyMatch(
                own ->
                    own.isNumber()
                        && (isLower ? own.asDouble() >= limit : own.asDouble() <= limit));
  }

  private static boolean holdsForNumber(String keyword, Place schema, Values values) {
    boolean hasFractions = values.types().contains(JsonType.FRACTION);
    if (!hasFractions && !values.types().contains(JsonType.INTEGER)) {
      return true;
    }
    if (keyword.equals("multipleOf")) {
      BigDecimal divisor = schema.get(keyword).decimalValue();
      return divisor.signum() > 0
          && Stream.concat(
                  values.get(keyword).filter(JsonNode::isNumber).map(JsonNode::decimalValue),
                  hasFractions ? Stream.of() : Stream.of(BigDecimal.ONE))
              .anyMatch(step -> step.signum() > 0 && step.remainder(divisor).signum() == 0);
    }
    String side = keyword.endsWith("inimum") ? "inimum" : "aximum";
    List<Bound> known = values.schemas().stream().flatMap(each -> bounds(each, side)).toList();
    return bounds(schema, side)
        .allMatch(needed -> known.stream().anyMatch(each -> each.implies(needed)));
  }

  /// In draft 4, `exclusiveMinimum` is a flag of `minimum`. Later it is a bound of its own.
  private static Stream<Bound> bounds(Place schema, String side) {
    JsonNode plain = schema.get("m" + side);
    JsonNode exclusive = schema.get("exclusiveM" + side);
    List<Bound> bounds = new ArrayList<>();
    if (plain.isNumber()) {
      bounds.add(new Bound(plain.decimalValue(), exclusive.booleanValue()));
    }
    if (exclusive.isNumber()) {
      bounds.add(new Bound(exclusive.decimalValue(), true));
    }
    return bounds.stream()
        .map(
            each ->
                side.equals("inimum")
                    ? each
                    : new Bound(each.value().negate(), each.isExclusive()));
  }
}
