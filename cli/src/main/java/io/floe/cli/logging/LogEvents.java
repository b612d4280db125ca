package io.floe.cli.logging;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.IThrowableProxy;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import io.floe.http.diagnostics.Level;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.event.KeyValuePair;

/// Reads the parts of a Logback event as text.
final class LogEvents {
  private LogEvents() {}

  static String message(ILoggingEvent event) {
    return String.valueOf(event.getFormattedMessage());
  }

  /// The key-value pairs in their order. A key that occurs again gets an underscore appended.
  static Map<String, String> fields(ILoggingEvent event) {
    Map<String, String> fields = new LinkedHashMap<>();
    List<KeyValuePair> pairs = Objects.requireNonNullElse(event.getKeyValuePairs(), List.of());
    for (KeyValuePair pair : pairs) {
      String key = String.valueOf(pair.key);
      while (fields.containsKey(key)) {
        key += "_";
      }
      fields.put(key, String.valueOf(pair.value));
    }
    return fields;
  }

  /// The first pairs, with `edit` applied to each value.
  static Map<String, String> fields(ILoggingEvent event, int countMax, UnaryOperator<String> edit) {
    Map<String, String> fields = new LinkedHashMap<>();
    fields(event).entrySet().stream()
        .limit(countMax)
        .forEach(field -> fields.put(field.getKey(), edit.apply(field.getValue())));
    return fields;
  }

  static @Nullable String stackTrace(ILoggingEvent event) {
    IThrowableProxy thrown = event.getThrowableProxy();
    return thrown == null ? null : ThrowableProxyUtil.asString(thrown).stripTrailing();
  }

  static Level level(ch.qos.logback.classic.Level level) {
    return level.isGreaterOrEqual(ch.qos.logback.classic.Level.TRACE)
        ? Level.valueOf(level.toString())
        : Level.TRACE;
  }

  static String shorten(String text, int charsMax) {
    if (text.length() <= charsMax) {
      return text;
    }
    int end = Character.isHighSurrogate(text.charAt(charsMax - 1)) ? charsMax - 1 : charsMax;
    return text.substring(0, end) + "…";
  }
}
