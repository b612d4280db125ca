package io.floe.actors.metrics;

import io.floe.api.metrics.Metric;
import io.floe.api.metrics.MetricSink;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.LongAdder;

/// A counter for each constant of an enum, whose name in lower case is the label value.
///
/// Thread-safety: any thread.
final class EnumCounters<E extends Enum<E>> {
  private final Map<E, LongAdder> counters;

  EnumCounters(Class<E> type) {
    this(type, EnumSet.allOf(type));
  }

  /// @param keys the constants that can occur
  EnumCounters(Class<E> type, Set<E> keys) {
    counters = new EnumMap<>(type);
    for (E key : keys) {
      counters.put(key, new LongAdder());
    }
  }

  void add(E key, long count) {
    Objects.requireNonNull(counters.get(key)).add(count);
  }

  long get(E key) {
    return Objects.requireNonNull(counters.get(key)).sum();
  }

  void report(Metric metric, MetricSink sink) {
    counters.forEach(
        (key, count) ->
            sink.value(metric, count.doubleValue(), key.name().toLowerCase(Locale.ROOT)));
  }
}
