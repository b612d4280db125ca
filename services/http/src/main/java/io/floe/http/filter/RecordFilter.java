package io.floe.http.filter;

import java.io.Serial;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.StringJoiner;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/// Conditions that a record must all meet. A filter is data: its work is linear in a record's size.
///
/// @param text occurs in the key, the value or a header
/// @param key equals the whole key, always in the same letter case
/// @param headers each `NAME=VALUE`, or `NAME` for any value
/// @param fields of a JSON value: each `PATH=VALUE`, or `PATH` for any value
public record RecordFilter(
    @Nullable String text,
    @Nullable String key,
    List<String> headers,
    List<String> fields,
    boolean ignoresCase) {
  public static final int TEXT_CHARS_MAX = 256;
  public static final int CONDITION_CHARS_MAX = 1_024;
  public static final int CONDITIONS_MAX = 8;

  /// A condition is malformed. The message continues a sentence that begins with its name.
  public static final class Invalid extends IllegalArgumentException {
    @Serial private static final long serialVersionUID = 1L;

    private final String condition;
    private final int limit;

    Invalid(String condition, String fault, int limit) {
      super(fault);
      this.condition = condition;
      this.limit = limit;
    }

    /// One of `search`, `key`, `header` and `field`.
    public String condition() {
      return condition;
    }

    /// The limit that was exceeded, or 0.
    public int limit() {
      return limit;
    }
  }

  public RecordFilter {
    headers = List.copyOf(headers);
    fields = List.copyOf(fields);
    if (text != null) {
      requireLength("search", text, 1, TEXT_CHARS_MAX);
    }
    if (key != null) {
      requireLength("key", key, 0, CONDITION_CHARS_MAX);
    }
    requireNamed("header", headers, "source=web");
    requireNamed("field", fields, "customer.name=Ada");
    fields.forEach(FieldCondition::new);
  }

  private static void requireNamed(String name, List<String> conditions, String example) {
    if (conditions.size() > CONDITIONS_MAX) {
      throw new Invalid(name, "may be given at most " + CONDITIONS_MAX + " times", CONDITIONS_MAX);
    }
    for (String condition : conditions) {
      if (condition.isEmpty() || condition.startsWith("=")) {
        throw new Invalid(name, "must begin with a name, as in " + example, 0);
      }
      requireLength(name, condition, 1, CONDITION_CHARS_MAX);
    }
  }

  private static void requireLength(String name, String value, int min, int max) {
    int length = value.codePointCount(0, value.length());
    if (length < min || length > max) {
      throw new Invalid(name, "must have " + min + " to " + max + " characters", max);
    }
  }

  /// Whether there is a condition other than [#text].
  public boolean namesParts() {
    return key != null || !headers.isEmpty() || !fields.isEmpty();
  }

  /// The filter as the query of a route.
  public String query() {
    StringJoiner query = new StringJoiner("&").add("ignoreCase=" + ignoresCase);
    BiConsumer<String, String> add =
        (name, value) -> query.add(name + "=" + URLEncoder.encode(value, StandardCharsets.UTF_8));
    if (text != null) {
      add.accept("search", text);
    }
    if (key != null) {
      add.accept("key", key);
    }
    headers.forEach(header -> add.accept("header", header));
    fields.forEach(field -> add.accept("field", field));
    return query.toString();
  }
}
