package io.floe.http.metrics;

import io.floe.api.metrics.Metric;
import io.floe.model.TopicId;
import io.floe.model.metadata.TopicRecord;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Decides which topics have series of their own, and adds up the others in an overflow series.
///
/// Each increase of a topic's counter is added to exactly one series: the one that the topic has at
/// that scrape. So no counter falls or jumps when topics come, go or cross the limit. A topic that
/// has counted something in its own series keeps it until the topic is deleted. Idle topics fill
/// the remaining places, and yield them to topics with traffic.
///
/// Thread-safety: none.
final class TopicSeries {
  private static final List<Metric> COUNTERS = byTopic(Metric.Type.COUNTER);
  private static final List<Metric> GAUGES = byTopic(Metric.Type.GAUGE);

  private final int topicsMax;
  private final double[] overflow = new double[COUNTERS.size()];
  private Map<TopicId, Topic> known = Map.of();
  private boolean hasOverflowed;

  private static final class Topic {
    final List<String> labels;

    /// The counters as the node last reported them, their last increase, and the topic's series.
    final double[] reported = new double[COUNTERS.size()];

    final double[] increase = new double[COUNTERS.size()];
    final double[] exposed = new double[COUNTERS.size()];
    double traffic;
    double sizeBytes;
    boolean hasSeries;
    boolean keepsSeries;

    Topic(String name) {
      labels = List.of(name);
    }
  }

  private static final Comparator<Topic> PRECEDENCE =
      Comparator.<Topic, Boolean>comparing(topic -> !topic.keepsSeries)
          .thenComparingDouble(topic -> -topic.traffic)
          .thenComparing(topic -> !topic.hasSeries)
          .thenComparingDouble(topic -> -topic.sizeBytes)
          .thenComparing(topic -> topic.labels.getFirst());

  TopicSeries(int topicsMax) {
    this.topicsMax = topicsMax;
  }

  private static List<Metric> byTopic(Metric.Type type) {
    return Arrays.stream(Metric.values())
        .filter(metric -> metric.type() == type && metric.labels().equals(List.of("topic")))
        .toList();
  }

  /// Replaces the topics' series in `samples` by those to expose.
  void limit(Samples samples, Map<String, TopicRecord> existing) {
    List<Topic> topics = update(samples, existing);
    if (topics.size() > topicsMax) {
      topics.sort(PRECEDENCE);
      hasOverflowed = true;
    }
    for (int rank = 0; rank < topics.size(); rank++) {
      Topic topic = topics.get(rank);
      topic.hasSeries = rank < topicsMax;
      topic.keepsSeries |= topic.hasSeries && topic.traffic > 0;
      double[] series = topic.hasSeries ? topic.exposed : overflow;
      Arrays.setAll(series, i -> series[i] + topic.increase[i]);
    }

    for (int i = 0; i < COUNTERS.size(); i++) {
      Metric counter = COUNTERS.get(i);
      if (samples.take(counter).isEmpty() && !topics.isEmpty()) {
        continue; // The node has stopped.
      }
      for (Topic topic : topics.subList(0, Math.min(topicsMax, topics.size()))) {
        samples.values(counter).put(topic.labels, topic.exposed[i]);
      }
      if (hasOverflowed) {
        samples.value(counter, overflow[i], LabelValues.OVERFLOW);
      }
    }
    for (Metric gauge : GAUGES) {
      Map<List<String>, Double> reported = samples.take(gauge);
      for (Topic topic : topics) {
        Double value = reported.get(topic.labels);
        if (value != null) {
          samples.value(
              gauge, value, topic.hasSeries ? topic.labels.getFirst() : LabelValues.OVERFLOW);
        }
      }
    }
  }

  /// Forgets deleted topics, and reads the counters of the others.
  private List<Topic> update(Samples samples, Map<String, TopicRecord> existing) {
    Map<TopicId, Topic> present = HashMap.newHashMap(existing.size());
    for (TopicRecord record : existing.values()) {
      Topic topic = known.get(record.id());
      if (topic == null) {
        topic = new Topic(record.name());
      }
      present.put(record.id(), topic);
      topic.traffic = 0;
      for (int i = 0; i < COUNTERS.size(); i++) {
        double value = samples.values(COUNTERS.get(i)).getOrDefault(topic.labels, 0.0);
        topic.increase[i] = Math.max(0, value - topic.reported[i]);
        topic.reported[i] += topic.increase[i];
        topic.traffic += topic.increase[i];
      }
      topic.sizeBytes = samples.values(Metric.TOPIC_SIZE_BYTES).getOrDefault(topic.labels, 0.0);
    }
    known = present;
    return new ArrayList<>(present.values());
  }
}
