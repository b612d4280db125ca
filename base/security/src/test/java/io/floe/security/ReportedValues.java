package io.floe.security;

import io.floe.api.metrics.Metric;
import io.floe.api.metrics.MetricSink;
import io.floe.api.metrics.MetricSource;
import io.floe.model.metrics.DurationHistogram;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// The counters and gauges that a source reports.
public final class ReportedValues implements MetricSink {
  private final Map<List<Object>, Double> values = new HashMap<>();

  /// The present value, or null if it is not reported.
  public static Double of(MetricSource source, Metric metric, String... labels) {
    ReportedValues sink = new ReportedValues();
    source.collect(sink);
    return sink.values.get(List.of(metric, List.of(labels)));
  }

  @Override
  public void value(Metric metric, double value, String... labels) {
    values.merge(List.of(metric, List.of(labels)), value, Double::sum);
  }

  @Override
  public void histogram(Metric metric, DurationHistogram histogram, String... labels) {}
}
