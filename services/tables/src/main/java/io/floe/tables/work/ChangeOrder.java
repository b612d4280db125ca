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
        String[] parts = pair.split(":", -1);
        if (parts.length != 2) {
          throw new NumberFormatException(pair);
        }
        deletionsFrom.put(Integer.parseInt(parts[0]), Long.parseLong(parts[1]));
      }
    }
    String truncation = values.getOrDefault(TRUNCATION, "");
    return new ChangeOrder(truncation.isEmpty() ? null : Origin.parse(truncation), deletionsFrom);
  }

  Map<String, String> properties() {
    Origin last = truncation;
    return Map.of(
        TRUNCATION,
        last == null ? "" : last.format(),
        DELETIONS,
        new TreeMap<>(deletionsFrom)
            .entrySet().stream()
                .map(each -> each.getKey() + ":" + each.getValue())
                .collect(Collectors.joining(",")));
  }
}
