package io.floe.tables.work;

import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The removals that a keyed table must remember, because a partition may still bring an older row.
///
/// @param truncation the last one, or null
/// @param deletionsFrom by partition, the first deletion that is newer than an unread record
record ChangeOrder(@Nullable Origin truncation, Map<Integer, Long> deletionsFrom) {
  static final ChangeOrder NONE = new ChangeOrder(null, Map.of());

  private static final String TRUNCATION = "floe.truncation";
  private static final String DELETIONS = "floe.deletions-from";

  /// Errors: `NumberFormatException`.
  static ChangeOrder parse(Map<String, String> values) {
    Map<Integer, Long> deletionsFrom = new HashMap<>();
    for (String pair : values.getOrDefault(DELETIONS, "").split(",", -1)) {
      if (!pair.isEmpty()) {
        String[] parts = parts(pair, 2);
        deletionsFrom.put(Integer.parseInt(parts[0]), Long.parseLong(parts[1]));
      }
    }
    String truncation = values.getOrDefault(TRUNCATION, "");
    if (truncation.isEmpty()) {
      return new ChangeOrder(null, deletionsFrom);
    }
    String[] parts = parts(truncation, 4);
    return new ChangeOrder(
        new Origin(
            Integer.parseInt(parts[0]),
            Long.parseLong(parts[1]),
            Long.parseLong(parts[2]),
            Long.parseLong(parts[3])),
        deletionsFrom);
  }

  private static String[] parts(String text, int count) {
    String[] parts = text.split(":", -1);
    if (parts.length != count) {
      throw new NumberFormatException(text);
    }
    return parts;
  }

  Map<String, String> properties() {
    Origin last = truncation;
    return Map.of(
        TRUNCATION,
        last == null
            ? ""
            : last.partition()
                + ":"
                + last.offset()
                + ":"
                + last.millis()
                + ":"
                + last.eventMicros(),
        DELETIONS,
        new TreeMap<>(deletionsFrom)
            .entrySet().stream()
                .map(each -> each.getKey() + ":" + each.getValue())
                .collect(Collectors.joining(",")));
  }
}
