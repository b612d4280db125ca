package io.floe.actors.metrics;

import io.floe.api.limits.LimitRefusals;
import io.floe.api.log.AppendResult;
import io.floe.api.metrics.Metric;
import io.floe.api.metrics.MetricSink;
import io.floe.api.metrics.MetricSource;
import io.floe.model.TopicId;
import io.floe.model.metrics.DurationHistogram;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.LongAdder;

/// What clients append to and read from this node, by topic.
///
/// Thread-safety: any thread. The data path uses [TopicTraffic] and never takes this lock.
public final class TrafficMetrics implements MetricSource {
  final DurationHistogram appendDurations = new DurationHistogram();

  /// An append that is not authorized never reaches a partition.
  final EnumCounters<AppendResult.Reason> refusals =
      new EnumCounters<>(
          AppendResult.Reason.class,
          EnumSet.complementOf(EnumSet.of(AppendResult.Reason.NOT_AUTHORIZED)));

  final LongAdder invalidBatches = new LongAdder();
  final LimitRefusals limits;

  private final Map<TopicId, TopicTraffic> topics = new HashMap<>();

  /// Keeps the sums over all topics from falling when a topic is deleted.
  private final TopicTraffic deleted = new TopicTraffic(this, Metric.DELETED_TOPICS);

  public TrafficMetrics() {
    this(LimitRefusals.LOG_ONLY);
  }

  /// @param limits is told of the appends that a limit refuses
  public TrafficMetrics(LimitRefusals limits) {
    this.limits = limits;
  }

  /// Starts the counters of a topic, unless it has them.
  public synchronized void created(TopicId id, String name) {
    topics.computeIfAbsent(id, _ -> new TopicTraffic(this, name));
  }

  public synchronized void deleted(TopicId id) {
    TopicTraffic topic = topics.remove(id);
    if (topic != null) {
      deleted.inBytes.add(topic.inBytes.sum());
      deleted.inRecords.add(topic.inRecords.sum());
      deleted.outBytes.add(topic.outBytes.sum());
    }
  }

  /// The counters of a topic; those of the deleted topics if it does not exist.
  public synchronized TopicTraffic of(TopicId id) {
    return Objects.requireNonNullElse(topics.get(id), deleted);
  }

  /// Counts a batch that a listener has refused before it reached a partition.
  public void invalidBatch() {
    invalidBatches.increment();
  }

  /// The appends that were refused for this reason since the node started.
  public long refused(AppendResult.Reason reason) {
    return refusals.get(reason);
  }

  @Override
  public void collect(MetricSink sink) {
    for (Counts topic : counts()) {
      sink.value(Metric.TOPIC_IN_BYTES_TOTAL, topic.inBytes(), topic.name());
      sink.value(Metric.TOPIC_IN_RECORDS_TOTAL, topic.inRecords(), topic.name());
      sink.value(Metric.TOPIC_OUT_BYTES_TOTAL, topic.outBytes(), topic.name());
    }
    sink.histogram(Metric.APPEND_DURATION_SECONDS, appendDurations);
    refusals.report(Metric.APPENDS_REFUSED_TOTAL, sink);
    sink.value(Metric.APPENDS_REFUSED_TOTAL, invalidBatches.doubleValue(), "invalid");
  }

  /// A copy, so that the actor that creates partitions never waits for a sink.
  private synchronized List<Counts> counts() {
    List<Counts> counts = new ArrayList<>(topics.size() + 1);
    topics.values().forEach(topic -> counts.add(new Counts(topic)));
    counts.add(new Counts(deleted));
    return counts;
  }

  private record Counts(String name, double inBytes, double inRecords, double outBytes) {
    Counts(TopicTraffic topic) {
      this(
          topic.name,
          topic.inBytes.doubleValue(),
          topic.inRecords.doubleValue(),
          topic.outBytes.doubleValue());
    }
  }
}
