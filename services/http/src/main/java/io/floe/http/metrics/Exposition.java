package io.floe.http.metrics;

import io.floe.api.metrics.Metric;
import io.floe.http.rest.ApiResponse;
import io.floe.model.metrics.DurationHistogram;
import io.prometheus.metrics.expositionformats.ExpositionFormatWriter;
import io.prometheus.metrics.expositionformats.OpenMetricsTextFormatWriter;
import io.prometheus.metrics.expositionformats.PrometheusTextFormatWriter;
import io.prometheus.metrics.instrumentation.jvm.JvmBufferPoolMetrics;
import io.prometheus.metrics.instrumentation.jvm.JvmGarbageCollectorMetrics;
import io.prometheus.metrics.instrumentation.jvm.JvmMemoryMetrics;
import io.prometheus.metrics.instrumentation.jvm.JvmRuntimeInfoMetric;
import io.prometheus.metrics.instrumentation.jvm.JvmThreadsMetrics;
import io.prometheus.metrics.instrumentation.jvm.ProcessMetrics;
import io.prometheus.metrics.model.registry.MultiCollector;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.prometheus.metrics.model.snapshots.ClassicHistogramBuckets;
import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.prometheus.metrics.model.snapshots.CounterSnapshot.CounterDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot.GaugeDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot.HistogramDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.InfoSnapshot;
import io.prometheus.metrics.model.snapshots.InfoSnapshot.InfoDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricMetadata;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.Supplier;

/// Writes the metrics of a node and its JVM with the Prometheus client. The registry is its own, so
/// that an application in the same JVM keeps the default one to itself.
///
/// Thread-safety: any thread.
final class Exposition {
  private static final double[] BOUNDS = DurationHistogram.upperBoundsSeconds();

  private final PrometheusRegistry registry = new PrometheusRegistry();
  private final ExpositionFormatWriter text = PrometheusTextFormatWriter.create();
  private final ExpositionFormatWriter openMetrics = OpenMetricsTextFormatWriter.create();

  Exposition(Supplier<Samples> node) {
    registry.register((MultiCollector) () -> snapshots(node.get()));
    JvmBufferPoolMetrics.builder().register(registry);
    JvmGarbageCollectorMetrics.builder().register(registry);
    JvmMemoryMetrics.builder().register(registry);
    JvmRuntimeInfoMetric.builder().register(registry);
    JvmThreadsMetrics.builder().register(registry);
    ProcessMetrics.builder().register(registry);
  }

  ApiResponse scrape(String accept) {
    ExpositionFormatWriter writer = openMetrics.accepts(accept) ? openMetrics : text;
    ByteArrayOutputStream body = new ByteArrayOutputStream();
    try {
      writer.write(body, registry.scrape());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return ApiResponse.of(200, writer.getContentType(), body.toByteArray());
  }

  private static MetricSnapshots snapshots(Samples samples) {
    return new MetricSnapshots(
        Arrays.stream(Metric.values())
            .map(metric -> snapshot(metric, samples))
            .filter(snapshot -> !snapshot.getDataPoints().isEmpty())
            .toList());
  }

  private static MetricSnapshot snapshot(Metric metric, Samples samples) {
    // The client adds these suffixes itself.
    MetricMetadata metadata =
        new MetricMetadata(metric.exposedName().replaceFirst("_(total|info)$", ""), metric.help());
    Map<List<String>, Double> values = samples.values(metric);
    if (metric.exposedName().endsWith("_info")) {
      return new InfoSnapshot(
          metadata, points(metric, values, (labels, _) -> new InfoDataPointSnapshot(labels)));
    }
    return switch (metric.type()) {
      case COUNTER ->
          new CounterSnapshot(
              metadata,
              points(
                  metric,
                  values,
                  (labels, value) -> new CounterDataPointSnapshot(value, labels, null, 0)));
      case GAUGE ->
          new GaugeSnapshot(
              metadata,
              points(
                  metric,
                  values,
                  (labels, value) -> new GaugeDataPointSnapshot(value, labels, null)));
      case HISTOGRAM ->
          new HistogramSnapshot(
              metadata, points(metric, samples.histograms(metric), Exposition::histogram));
    };
  }

  private static HistogramDataPointSnapshot histogram(Labels labels, Samples.Durations durations) {
    return HistogramDataPointSnapshot.builder()
        .labels(labels)
        .classicHistogramBuckets(ClassicHistogramBuckets.of(BOUNDS, durations.counts()))
        .sum(durations.sumSeconds())
        .build();
  }

  private static <V, P> List<P> points(
      Metric metric, Map<List<String>, V> series, BiFunction<Labels, V, P> point) {
    return series.entrySet().stream()
        .map(each -> point.apply(Labels.of(metric.labels(), each.getKey()), each.getValue()))
        .toList();
  }
}
