package io.floe.schemas.format;

import io.floe.model.schema.SchemaRefusal;
import java.util.Objects;

/// Messages that quote a user's schema or value, and so need a bound.
public final class Messages {
  private static final int CHARS_MAX = 600;
  private static final int NAME_CHARS_MAX = 100;

  private Messages() {}

  public static SchemaRefusal invalid(String problem) {
    return new SchemaRefusal(
        SchemaRefusal.Cause.INVALID_SCHEMA, "invalid schema: " + shorten(problem));
  }

  /// What a library says about a failure.
  public static String of(Throwable failure) {
    return Objects.requireNonNullElse(failure.getMessage(), failure.getClass().getSimpleName());
  }

  public static String shorten(String message) {
    return cut(message, CHARS_MAX);
  }

  /// A name or value as one part of a message.
  public static String brief(Object name) {
    return cut(name.toString(), NAME_CHARS_MAX);
  }

  private static String cut(String text, int chars) {
    if (text.length() <= chars) {
      return text;
    }
    return text.substring(0, Character.isLowSurrogate(text.charAt(chars)) ? chars - 1 : chars)
        + "…";
  }
}
