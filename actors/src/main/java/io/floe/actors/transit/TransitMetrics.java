package io.floe.actors.transit;

import io.floe.api.metrics.Metric;
import io.floe.api.metrics.MetricSink;
import io.floe.api.metrics.MetricSource;
import io.floe.consensus.transit.Route;
import io.floe.model.metrics.DurationHistogram;
import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.LongAdder;

/// Counts the bytes that `floe.transit=store` topics replicate to other racks, and times the
/// requests for their parcels.
///
/// Thread-safety: any thread.
final class TransitMetrics implements MetricSource {
  final DurationHistogram puts = new DurationHistogram();
  final DurationHistogram gets = new DurationHistogram();
  private final Map<Route, LongAdder> bytes = new EnumMap<>(Route.class);

  TransitMetrics() {
    for (Route route : Route.values()) {
      bytes.put(route, new LongAdder());
    }
  }

  void sent(Route route, int sizeBytes) {
    Objects.requireNonNull(bytes.get(route)).add(sizeBytes);
  }

  /// The bytes of each route since the node's start.
  Map<Route, Long> totals() {
    Map<Route, Long> totals = new EnumMap<>(Route.class);
    bytes.forEach((route, sum) -> totals.put(route, sum.sum()));
    return totals;
  }

  static String name(Route route) {
    return route.name().toLowerCase(Locale.ROOT);
  }

  @Override
  public void collect(MetricSink sink) {
    totals()
        .forEach(
            (route, sum) -> {
              boolean isStore = route == Route.STORE;
              sink.value(
                  Metric.TRANSIT_BYTES_TOTAL,
                  sum.doubleValue(),
                  isStore ? "store" : "direct",
                  isStore ? "none" : name(route));
            });
    sink.histogram(Metric.TRANSIT_PUT_SECONDS, puts);
    sink.histogram(Metric.TRANSIT_GET_SECONDS, gets);
  }
}
