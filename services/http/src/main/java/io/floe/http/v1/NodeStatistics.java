package io.floe.http.v1;

import io.floe.actors.log.LogService;
import io.floe.api.metrics.Metric;
import io.floe.api.metrics.MetricSink;
import io.floe.model.NodeId;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.TopicRecord;
import io.floe.model.metrics.DurationHistogram;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The counters and gauges of one node, as `openapi.yaml` describes them. They come from the node's
/// metric sources, before the limit on series applies.
record NodeStatistics(
    int id,
    boolean available,
    @Nullable String version,
    @Nullable Long startTime,
    @Nullable Long timestamp,
    @Nullable Long inBytes,
    @Nullable Long inRecords,
    @Nullable Long outBytes,
    @Nullable Long appends,
    @Nullable Double appendSeconds,
    @Nullable Long diskFreeBytes,
    @Nullable Long diskSizeBytes,
    @Nullable Long partitionsLed,
    @Nullable Long connections,
    List<Topic> topics) {

  record Topic(
      String name,
      String id,
      long inBytes,
      long inRecords,
      long outBytes,
      @Nullable Long sizeBytes) {}

  static NodeStatistics unavailable(NodeId node) {
    return new NodeStatistics(
        node.value(),
        false,
        null,
        null,
        null,
        null,
        null,
        null,
        null,
        null,
        null,
        null,
        null,
        null,
        List.of());
  }

  /// Only what concerns the requested topics.
  NodeStatistics withoutTotals() {
    return new NodeStatistics(
        id, available, version, startTime, timestamp, null, null, null, null, null, null, null,
        null, null, topics);
  }

  static NodeStatistics measure(
      LogService node, List<String> topics, long startTime, long timestamp) {
    MetadataState before = node.log().metadata();
    Sums sums = new Sums(topics);
    node.metrics().collect(sums);
    if (sums.version == null) {
      return unavailable(node.log().nodeId()); // It has stopped.
    }
    return new NodeStatistics(
        node.log().nodeId().value(),
        true,
        sums.version,
        startTime,
        timestamp,
        sums.ofNode.get(Metric.TOPIC_IN_BYTES_TOTAL),
        sums.ofNode.get(Metric.TOPIC_IN_RECORDS_TOTAL),
        sums.ofNode.get(Metric.TOPIC_OUT_BYTES_TOTAL),
        sums.appends,
        sums.appendSeconds,
        sums.ofNode.get(Metric.DISK_FREE_BYTES),
        sums.ofNode.get(Metric.DISK_SIZE_BYTES),
        sums.ofNode.get(Metric.PARTITIONS_LED),
        sums.ofNode.getOrDefault(Metric.CONNECTIONS, 0L),
        topics(sums, before, node.log().metadata()));
  }

  /// Leaves out a topic that was deleted or re-created while the values were read.
  private static List<Topic> topics(Sums sums, MetadataState before, MetadataState after) {
    List<Topic> topics = new ArrayList<>();
    sums.ofTopics.forEach(
        (name, values) -> {
          TopicRecord topic = before.topic(name);
          if (topic != null
              && after.topic(topic.id()) != null
              && values.containsKey(Metric.TOPIC_IN_BYTES_TOTAL)) {
            topics.add(
                new Topic(
                    name,
                    topic.id().toString(),
                    values.getOrDefault(Metric.TOPIC_IN_BYTES_TOTAL, 0L),
                    values.getOrDefault(Metric.TOPIC_IN_RECORDS_TOTAL, 0L),
                    values.getOrDefault(Metric.TOPIC_OUT_BYTES_TOTAL, 0L),
                    values.get(Metric.TOPIC_SIZE_BYTES)));
          }
        });
    return topics;
  }

  /// Adds up the reports for the node, and for each of the requested topics.
  private static final class Sums implements MetricSink {
    final Map<Metric, Long> ofNode = new EnumMap<>(Metric.class);
    final Map<String, Map<Metric, Long>> ofTopics = new LinkedHashMap<>();
    @Nullable String version;
    long appends;
    double appendSeconds;

    Sums(List<String> topics) {
      topics.forEach(name -> ofTopics.put(name, new EnumMap<>(Metric.class)));
    }

    @Override
    public void value(Metric metric, double value, String... labels) {
      switch (metric) {
        case TOPIC_IN_BYTES_TOTAL,
            TOPIC_IN_RECORDS_TOTAL,
            TOPIC_OUT_BYTES_TOTAL,
            TOPIC_SIZE_BYTES -> {
          ofNode.merge(metric, (long) value, Long::sum);
          Map<Metric, Long> topic = ofTopics.get(labels[0]);
          if (topic != null) {
            topic.merge(metric, (long) value, Long::sum);
          }
        }
        // The console's own connections are not of interest.
        case CONNECTIONS ->
            ofNode.merge(metric, labels[0].equals("http") ? 0 : (long) value, Long::sum);
        case DISK_FREE_BYTES, DISK_SIZE_BYTES, PARTITIONS_LED -> ofNode.put(metric, (long) value);
        case BUILD_INFO -> version = labels[0];
        default -> {}
      }
    }

    @Override
    public void histogram(Metric metric, DurationHistogram histogram, String... labels) {
      if (metric == Metric.APPEND_DURATION_SECONDS) {
        appends = Arrays.stream(histogram.counts()).sum();
        appendSeconds = histogram.sumSeconds();
      }
    }
  }
}
