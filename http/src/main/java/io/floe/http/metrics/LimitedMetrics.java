package io.floe.http.metrics;

import io.floe.api.metrics.MetricSource;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.TopicRecord;
import java.util.HashMap;
import java.util.Map;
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
    MetadataState before = metadata.get();
    Samples samples = new Samples();
    source.collect(samples);
    MetadataState after = metadata.get();

    // The values of a topic that was re-created meanwhile may be those of its predecessor.
    Map<String, TopicRecord> existing = HashMap.newHashMap(after.topicCount());
    for (TopicRecord topic : after.topics()) {
      if (before.version() == after.version() || before.topic(topic.id()) != null) {
        existing.put(topic.name(), topic);
      }
    }
    topics.limit(samples, existing);
    groups.limit(samples, existing.keySet());
    return samples;
  }
}
