package io.floe.http.metrics;

import io.floe.api.metrics.Metric;
import io.floe.api.metrics.MetricSink;
import io.floe.api.metrics.MetricSource;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metrics.DurationHistogram;
import java.util.function.Supplier;

/// The metrics of one node, with a bounded number of series for topics and groups.
///
/// Thread-safety: any thread. Scrapes take turns, because each continues the one before it.
final class LimitedMetrics {
  /// The most topics, groups, and pairs of group and topic that have series of their own.
  static final int SERIES_MAX = 1_000;

  private final MetricSource source;
  private final Supplier<MetadataState> metadata;
  private final TopicSeries topics = new TopicSeries(SERIES_MAX);
  private final GroupSeries groups = new GroupSeries(SERIES_MAX);

  LimitedMetrics(MetricSource source, Supplier<MetadataState> metadata) {
    this.source = source;
    this.metadata = metadata;
  }

  synchronized Samples collect() {
    Samples samples = new Samples();
    topics.begin(metadata.get());
    source.collect(
        new MetricSink() {
          @Override
          public void value(Metric metric, double value, String... labels) {
            if (!topics.report(metric, value, labels)) {
              samples.value(metric, value, labels);
            }
          }

          @Override
          public void histogram(Metric metric, DurationHistogram histogram, String... labels) {
            samples.histogram(metric, histogram, labels);
          }
        });
    topics.end(metadata.get(), samples);
    groups.limit(samples, topics::exists);
    return samples;
  }
}
