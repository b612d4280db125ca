package io.floe.http.metrics;

import io.floe.api.metrics.Metric;
import io.floe.api.metrics.MetricSink;
import io.floe.model.metrics.DurationHistogram;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// The values that the sources of a node reported at one time, by metric and label values.
///
/// Thread-safety: none.
final class Samples implements MetricSink {
  private final Map<Metric, Map<List<String>, Double>> values = new EnumMap<>(Metric.class);
  private final Map<Metric, Map<List<String>, Durations>> histograms = new EnumMap<>(Metric.class);

  /// A copy of a [DurationHistogram].
  @SuppressWarnings("ArrayRecordComponent") // Never compared.
  record Durations(long[] counts, double sumSeconds) {
    Durations plus(Durations other) {
      long[] both = counts.clone();
      for (int i = 0; i < both.length; i++) {
        both[i] += other.counts[i];
      }
      return new Durations(both, sumSeconds + other.sumSeconds);
    }
  }

  /// Errors: [IllegalArgumentException] for what the Prometheus client would refuse later, where it
  /// would fail the whole scrape.
  @Override
  public void value(Metric metric, double value, String... labels) {
    if (metric.type() == Metric.Type.HISTOGRAM
        || (metric.type() == Metric.Type.COUNTER && !(value >= 0))) {
      throw new IllegalArgumentException(value + " is not a value of " + metric);
    }
    values(metric).merge(series(metric, labels), value, Double::sum);
  }

  @Override
  public void histogram(Metric metric, DurationHistogram histogram, String... labels) {
    if (metric.type() != Metric.Type.HISTOGRAM) {
      throw new IllegalArgumentException(metric + " is not a histogram");
    }
    histograms(metric)
        .merge(
            series(metric, labels),
            new Durations(histogram.counts(), histogram.sumSeconds()),
            Durations::plus);
  }

  /// The series of a counter or gauge. Changes to the map change these samples.
  Map<List<String>, Double> values(Metric metric) {
    return values.computeIfAbsent(metric, _ -> new HashMap<>());
  }

  Map<List<String>, Durations> histograms(Metric metric) {
    return histograms.computeIfAbsent(metric, _ -> new HashMap<>());
  }

  /// Removes the series of a counter or gauge, and returns them.
  Map<List<String>, Double> take(Metric metric) {
    Map<List<String>, Double> taken = values(metric);
    values.remove(metric);
    return taken;
  }

  private static List<String> series(Metric metric, String[] labels) {
    if (labels.length != metric.labels().size()) {
      throw new IllegalArgumentException(
          metric + " has the labels " + metric.labels() + ", but got " + List.of(labels));
    }
    return List.of(labels);
  }
}
