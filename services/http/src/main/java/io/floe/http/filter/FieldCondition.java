package io.floe.http.filter;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.json.JsonReadFeature;
import io.floe.schemas.format.UnpairedSurrogates;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// A condition on one field of a JSON value, such as `items.sku=A7`.
///
/// Dots separate the names of a path, and may also be part of a name. In an array, a number selects
/// one element; otherwise any element may match. Numbers are equal by their value.
///
/// Thread-safety: none.
final class FieldCondition {
  /// Python writes `NaN`. Interned names would let records fill the JVM's string table.
  private static final JsonFactory JSON =
      JsonFactory.builder()
          .enable(JsonReadFeature.ALLOW_NON_NUMERIC_NUMBERS)
          .disable(JsonFactory.Feature.INTERN_FIELD_NAMES)
          .build();

  private static final Pattern NUMBER = Pattern.compile("-?\\d+(\\.\\d+)?([eE][-+]?\\d{1,3})?");
  private static final int INDEX_DIGITS_MAX = 9;

  private final String path;
  private final @Nullable String expected;
  private final @Nullable BigDecimal number;
  private byte[] copy = new byte[0];

  /// Also takes the paths of jq and JSONPath, such as `.items[].sku` and `$.items[0].sku`.
  FieldCondition(String condition) {
    String[] parts = condition.split("=", 2);
    path =
        parts[0]
            .strip()
            .replaceAll("\\[\\*?]", "")
            .replaceAll("\\[(\\d+)]", ".$1")
            .replaceFirst("^\\$?\\.", "");
    expected = parts.length == 1 ? null : parts[1];
    if (path.isEmpty()
        || path.matches("(?s).*([<>].*|[!~])")
        || (expected != null && expected.startsWith("="))) {
      throw new RecordFilter.Invalid(
          "field",
          "must be PATH or PATH=VALUE, as in customer.name=Ada; there is no other comparison",
          0);
    }
    number =
        expected != null && NUMBER.matcher(expected).matches() ? new BigDecimal(expected) : null;
  }

  /// False for bytes that are not JSON up to the field.
  boolean holdsIn(@Nullable ByteBuffer json, boolean ignoresCase) {
    if (json == null) {
      return false;
    }
    int length = json.remaining();
    if (copy.length < length) {
      copy = new byte[length];
    }
    json.get(json.position(), copy, 0, length);
    if (!beginsContainer(length)) {
      return false;
    }
    try (JsonParser in = JSON.createParser(copy, 0, length)) {
      in.nextToken();
      return holdsAt(in, 0, ignoresCase);
    } catch (IOException | NumberFormatException _) {
      String text = UnpairedSurrogates.unescape(copy, length);
      return text != null && holdsInText(text, ignoresCase);
    }
  }

  private boolean holdsInText(String json, boolean ignoresCase) {
    try (JsonParser in = JSON.createParser(json)) {
      in.nextToken();
      return holdsAt(in, 0, ignoresCase);
    } catch (IOException | NumberFormatException _) {
      return false;
    }
  }

  /// Saves an exception for each record of a topic that is not JSON.
  private boolean beginsContainer(int length) {
    int at = length > 3 && copy[0] == (byte) 0xEF ? 3 : 0;
    while (at < length && Character.isWhitespace(copy[at])) {
      at++;
    }
    return at < length && (copy[at] == '{' || copy[at] == '[');
  }

  /// Tests the current value against the path from `from` on. Unless it holds, the value is
  /// consumed.
  private boolean holdsAt(JsonParser in, int from, boolean ignoresCase) throws IOException {
    boolean isReached = from > path.length();
    if (isReached && expected == null) {
      return true;
    }
    if (in.isExpectedStartArrayToken()) {
      return holdsInArray(in, from, ignoresCase);
    }
    if (!in.isExpectedStartObjectToken()) {
      return isReached && isExpected(in, ignoresCase);
    }
    for (String name = in.nextFieldName(); name != null; name = in.nextFieldName()) {
      int end = from + name.length();
      in.nextToken();
      if (!isReached
          && endsName(end)
          && path.regionMatches(ignoresCase, from, name, 0, name.length())) {
        if (holdsAt(in, end + 1, ignoresCase)) {
          return true;
        }
      } else {
        in.skipChildren();
      }
    }
    return false;
  }

  private boolean holdsInArray(JsonParser in, int from, boolean ignoresCase) throws IOException {
    int end = from;
    while (end < path.length()
        && end - from < INDEX_DIGITS_MAX
        && Character.isDigit(path.charAt(end))) {
      end++;
    }
    int only = end > from && endsName(end) ? Integer.parseInt(path, from, end, 10) : -1;
    for (int index = 0; in.nextToken() != JsonToken.END_ARRAY; index++) {
      if (only >= 0 && index != only) {
        in.skipChildren();
      } else if (holdsAt(in, only < 0 ? from : end + 1, ignoresCase)) {
        return true;
      }
    }
    return false;
  }

  private boolean endsName(int at) {
    return at == path.length() || (at < path.length() && path.charAt(at) == '.');
  }

  private boolean isExpected(JsonParser in, boolean ignoresCase) throws IOException {
    if (number != null && in.currentToken().isNumeric() && !in.isNaN()) {
      return number.compareTo(in.getDecimalValue()) == 0;
    }
    return ignoresCase ? in.getText().equalsIgnoreCase(expected) : in.getText().equals(expected);
  }
}
