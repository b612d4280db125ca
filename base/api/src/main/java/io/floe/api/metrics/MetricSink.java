package io.floe.api.metrics;

import io.floe.model.metrics.DurationHistogram;

/// Receives the present values of metrics. Label values come in the order of [Metric#labels].
/// Reports with the same metric and label values are added up.
public interface MetricSink {
  /// Reports a counter or a gauge.
  void value(Metric metric, double value, String... labels);

  void histogram(Metric metric, DurationHistogram histogram, String... labels);
}
