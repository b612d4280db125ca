package io.floe.gateway.group;

import io.floe.api.group.GroupSummary;
import io.floe.api.group.Lag;
import io.floe.api.metrics.Metric;
import io.floe.api.metrics.MetricSink;
import io.floe.api.metrics.MetricSource;
import java.time.Duration;
import org.apache.kafka.common.metrics.KafkaMetric;
import org.apache.kafka.common.metrics.Metrics;
import org.jspecify.annotations.Nullable;

/// The metrics of the groups that this node coordinates. Lag that is unknown has no series.
///
/// Thread-safety: any thread.
final class GroupMetrics implements MetricSource {
  /// How long a leader may read timestamps for one refresh.
  private static final Duration BUDGET = Duration.ofSeconds(4);

  private final GroupListings listings;
  private final Metrics kafka;
  private volatile GroupListings.@Nullable Snapshot latest;

  /// @param kafka the registry of Kafka's coordinator
  GroupMetrics(GroupListings listings, Metrics kafka) {
    this.listings = listings;
    this.kafka = kafka;
  }

  /// Measures the lag. Blocks.
  void refresh() {
    GroupListings.Snapshot measured = null;
    try {
      measured = listings.measure(BUDGET);
    } finally {
      // After a failure, old values must not pass as current.
      latest = measured;
    }
  }

  @Override
  public void collect(MetricSink sink) {
    sink.value(Metric.OFFSET_COMMITS_TOTAL, count("offset-commit-count"));
    sink.value(
        Metric.GROUP_REBALANCES_TOTAL,
        count("group-completed-rebalance-count")
            + count("consumer-group-rebalance-count")
            + count("streams-group-rebalance-count"));
    GroupListings.Snapshot snapshot = latest;
    if (snapshot == null) {
      return;
    }
    for (GroupSummary group : snapshot.listing().groups()) {
      sink.value(Metric.GROUP_MEMBERS, group.memberCount(), group.id());
      group.lagByTopic().forEach((topic, lag) -> report(sink, lag, group.id(), topic));
    }
  }

  private static void report(MetricSink sink, Lag lag, String... labels) {
    Long records = lag.records();
    if (records != null) {
      sink.value(Metric.GROUP_LAG_RECORDS, records.doubleValue(), labels);
    }
    Double seconds = lag.seconds();
    if (seconds != null) {
      sink.value(Metric.GROUP_LAG_SECONDS, seconds, labels);
    }
  }

  private double count(String name) {
    KafkaMetric metric = kafka.metric(kafka.metricName(name, "group-coordinator-metrics"));
    // The coordinator removes its metrics when it stops.
    return metric == null ? 0 : (double) metric.metricValue();
  }
}
