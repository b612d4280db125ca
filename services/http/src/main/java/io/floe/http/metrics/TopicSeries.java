package io.floe.http.metrics;

import io.floe.api.metrics.Metric;
import io.floe.model.TopicId;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.TopicRecord;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Decides which topics have series of their own, and adds up the others in an overflow series.
///
/// Each increase of a topic's counter is added to exactly one series: the one that the topic has at
/// that scrape. So no counter falls or jumps when topics come, go or cross the limit. A topic that
/// has counted something in its own series keeps it until the topic is deleted. Idle topics fill
/// the remaining places, and yield them to topics with traffic.
///
/// A scrape calls [#begin], [#report] for each value, and [#end]. Thread-safety: none.
final class TopicSeries {
  /// The metrics whose only label is the topic. The arrays below have an element for each.
  private static final List<Metric> METRICS =
      Arrays.stream(Metric.values())
          .filter(metric -> metric.labels().equals(List.of("topic")))
          .toList();

  /// The gauges whose sum would mean nothing. Their overflow series has the largest value.
  private static final Set<Metric> MAXIMA =
      Set.of(
          Metric.TOPIC_COMPACTION_DIRTY_RATIO,
          Metric.TOPIC_COMPACTION_LAST_PASS_TIMESTAMP_SECONDS,
          Metric.TOPIC_COMPACTION_LAST_PASS_DURATION_SECONDS);

  private static final Comparator<Topic> PRECEDENCE =
      Comparator.<Topic, Boolean>comparing(topic -> !topic.keepsSeries)
          .thenComparingDouble(topic -> -topic.traffic)
          .thenComparing(topic -> !topic.hasSeries)
          .thenComparing(topic -> topic.name);

  private final int topicsMax;
  private final double[] overflowCounts = new double[METRICS.size()];
  private final boolean[] isReported = new boolean[METRICS.size()];
  private Map<String, Topic> topics = new HashMap<>();
  private long metadataVersion = -1;
  private boolean hasOverflowed;

  private static final class Topic {
    final String name;
    final TopicId id;

    /// The values in this scrape; NaN where there is none.
    final double[] reported = new double[METRICS.size()];

    /// Of each counter: how much has gone into any series, and how much into the topic's own.
    final double[] counted = new double[METRICS.size()];

    final double[] ownCounts = new double[METRICS.size()];

    /// The sum of the counters' increases in this scrape.
    double traffic;

    boolean hasSeries;
    boolean keepsSeries;

    Topic(TopicRecord record) {
      name = record.name();
      id = record.id();
    }

    double increase(int index) {
      return isCounter(index) && reported[index] > counted[index]
          ? reported[index] - counted[index]
          : 0;
    }
  }

  TopicSeries(int topicsMax) {
    this.topicsMax = topicsMax;
  }

  private static boolean isCounter(int index) {
    return METRICS.get(index).type() == Metric.Type.COUNTER;
  }

  void begin(MetadataState metadata) {
    if (metadata.version() != metadataVersion) {
      metadataVersion = metadata.version();
      Map<String, Topic> existing = HashMap.newHashMap(metadata.topicCount());
      for (TopicRecord record : metadata.topics()) {
        Topic known = topics.get(record.name());
        boolean isSame = known != null && known.id.equals(record.id());
        existing.put(record.name(), isSame ? known : new Topic(record));
      }
      topics = existing;
    }
    Arrays.fill(isReported, false);
    topics.values().forEach(topic -> Arrays.fill(topic.reported, Double.NaN));
  }

  /// Takes a value if its metric is one of topics, and says whether it is.
  boolean report(Metric metric, double value, String[] labels) {
    int index = METRICS.indexOf(metric);
    if (index < 0) {
      return false;
    }
    isReported[index] = true;
    Topic topic = topics.get(labels[0]);
    if (topic != null) {
      double earlier = topic.reported[index];
      topic.reported[index] = Double.isNaN(earlier) ? value : earlier + value;
    }
    return true;
  }

  /// Adds the series to `samples`.
  void end(MetadataState metadata, Samples samples) {
    if (metadata.version() != metadataVersion) {
      // If one was re-created meanwhile, its values may be those of either topic.
      topics.values().removeIf(topic -> metadata.topic(topic.id) == null);
    }
    assignSeries();
    for (int index = 0; index < METRICS.size(); index++) {
      if (!isReported[index]) {
        continue;
      }
      if (isCounter(index)) {
        exposeCounter(index, samples);
      } else {
        exposeGauge(index, samples);
      }
    }
  }

  private void assignSeries() {
    int assigned = 0;
    boolean mayOneYield = false;
    boolean isOneWaiting = false;
    for (Topic topic : topics.values()) {
      topic.traffic = 0;
      for (int index = 0; index < METRICS.size(); index++) {
        topic.traffic += topic.increase(index);
      }
      topic.keepsSeries |= topic.hasSeries && topic.traffic > 0;
      assigned += topic.hasSeries ? 1 : 0;
      mayOneYield |= topic.hasSeries && !topic.keepsSeries;
      isOneWaiting |= !topic.hasSeries && topic.traffic > 0;
    }
    hasOverflowed |= topics.size() > topicsMax;
    // Sorting is the slowest step, and most scrapes change nothing.
    if (assigned < Math.min(topicsMax, topics.size()) || (mayOneYield && isOneWaiting)) {
      List<Topic> ranked = new ArrayList<>(topics.values());
      ranked.sort(PRECEDENCE);
      for (int rank = 0; rank < ranked.size(); rank++) {
        Topic topic = ranked.get(rank);
        topic.hasSeries = rank < topicsMax;
        topic.keepsSeries |= topic.hasSeries && topic.traffic > 0;
      }
    }
  }

  private void exposeCounter(int index, Samples samples) {
    Metric counter = METRICS.get(index);
    for (Topic topic : topics.values()) {
      double increase = topic.increase(index);
      topic.counted[index] += increase;
      if (topic.hasSeries) {
        topic.ownCounts[index] += increase;
        samples.value(counter, topic.ownCounts[index], topic.name);
      } else {
        overflowCounts[index] += increase;
      }
    }
    if (hasOverflowed) {
      samples.value(counter, overflowCounts[index], LabelValues.OVERFLOW);
    }
  }

  private void exposeGauge(int index, Samples samples) {
    Metric gauge = METRICS.get(index);
    double overflow = 0;
    for (Topic topic : topics.values()) {
      if (Double.isNaN(topic.reported[index])) {
        continue;
      }
      if (topic.hasSeries) {
        samples.value(gauge, topic.reported[index], topic.name);
      } else if (MAXIMA.contains(gauge)) {
        overflow = Math.max(overflow, topic.reported[index]);
      } else {
        overflow += topic.reported[index];
      }
    }
    if (hasOverflowed) {
      samples.value(gauge, overflow, LabelValues.OVERFLOW);
    }
  }

  boolean exists(String topic) {
    return topics.containsKey(topic);
  }
}
