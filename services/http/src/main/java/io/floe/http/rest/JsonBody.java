package io.floe.http.rest;

import com.fasterxml.jackson.databind.JsonNode;
import io.floe.api.limits.Limit;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/// A value in a request's body. Each accessor checks its type, and throws a [Problem] that names
/// the value's place, such as `records[2].key`.
public final class JsonBody {
  private final JsonNode value;
  private final String place;
  private final boolean isSecret;

  private JsonBody(JsonNode value, String place, boolean isSecret) {
    this.isSecret = isSecret;
    this.value = value;
    this.place = place;
  }

  static JsonBody of(JsonNode value, String place, String... fields) {
    return new JsonBody(value, place, false).object(fields);
  }

  /// A body of another system's API, whose unknown fields are ignored.
  public static JsonBody lenient(byte[] body) {
    JsonBody json = new JsonBody(Json.parse(body), "", false);
    json.require(json.value.isObject(), "an object");
    return json;
  }

  /// A body whose values no error quotes.
  static JsonBody ofSecrets(JsonNode value, String... fields) {
    return new JsonBody(value, "", true).object(fields);
  }

  /// Checks that this is an object with no other fields than these.
  public JsonBody object(String... fields) {
    List<String> known = List.of(fields);
    for (String name : entries().keySet()) {
      if (!known.contains(name)) {
        String hint =
            known.isEmpty() ? "there are none" : "the fields are " + String.join(", ", known);
        throw get(name).invalid("is not a field; " + hint);
      }
    }
    return this;
  }

  /// A field of this object, which may be absent.
  public JsonBody get(String name) {
    return new JsonBody(value.path(name), place.isEmpty() ? name : place + "." + name, isSecret);
  }

  /// Whether it is neither absent nor null.
  public boolean isPresent() {
    return !value.isMissingNode() && !value.isNull();
  }

  /// Whether it holds anything but null, false, and empty arrays and objects.
  public boolean hasContent() {
    return hasContent(value);
  }

  private static boolean hasContent(JsonNode node) {
    return node.isBoolean()
        ? node.booleanValue()
        : node.isTextual() || node.isNumber() || node.valueStream().anyMatch(JsonBody::hasContent);
  }

  /// Whether it is an explicit null.
  public boolean isNull() {
    return value.isNull();
  }

  public boolean isString() {
    return value.isTextual();
  }

  public String string() {
    require(value.isTextual(), "a string");
    String text = value.textValue();
    // JSON can spell half of a surrogate pair, which UTF-8 would store as a question mark.
    if (text.codePoints().anyMatch(point -> Character.getType(point) == Character.SURROGATE)) {
      throw invalid("has an unpaired surrogate, so it is not Unicode text");
    }
    return text;
  }

  public boolean flag() {
    require(value.isBoolean(), "true or false");
    return value.booleanValue();
  }

  public long number(long min, long max) {
    require(
        value.isIntegralNumber()
            && value.canConvertToLong()
            && value.longValue() >= min
            && value.longValue() <= max,
        "an integer from " + min + " to " + max);
    return value.longValue();
  }

  public int integer(int min, int max) {
    return (int) number(min, max);
  }

  /// A number above zero, which may have a fraction.
  public double positiveNumber() {
    require(
        value.isNumber() && value.doubleValue() > 0 && Double.isFinite(value.doubleValue()),
        "a number above 0");
    return value.doubleValue();
  }

  /// The constant that a string names.
  public <E extends Enum<E>> E word(Class<E> type) {
    return Json.ofWord(place, string(), type);
  }

  /// The elements of an array.
  public List<JsonBody> elements(int countMax) {
    require(value.isArray(), "an array");
    if (value.size() > countMax) {
      throw invalid("has " + value.size() + " elements; the limit is " + countMax)
          .exceeding(Limit.HTTP_REQUEST_PARTS, countMax);
    }
    return IntStream.range(0, value.size())
        .mapToObj(i -> new JsonBody(value.get(i), place + "[" + i + "]", isSecret))
        .toList();
  }

  /// The fields of an object, in their order.
  public Map<String, JsonBody> entries() {
    require(value.isObject(), "an object");
    Map<String, JsonBody> entries = new LinkedHashMap<>();
    value.properties().forEach(entry -> entries.put(entry.getKey(), get(entry.getKey())));
    return entries;
  }

  /// The error for this value.
  ///
  /// @param fault continues a sentence that begins with this value's place
  public Problem invalid(String fault) {
    return Problem.invalid(place.isEmpty() ? "body" : place, fault);
  }

  private void require(boolean isRight, String expected) {
    if (value.isMissingNode()) {
      throw invalid("is required, and must be " + expected);
    }
    if (!isRight && isSecret) {
      throw invalid("must be " + expected);
    }
    if (!isRight) {
      String found =
          value.isTextual()
              ? "the string " + Problem.quote(value.textValue())
              : value.isArray() ? "an array" : value.isObject() ? "an object" : value.asText();
      throw invalid("must be " + expected + ", not " + found);
    }
  }
}
