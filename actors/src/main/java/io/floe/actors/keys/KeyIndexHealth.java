package io.floe.actors.keys;

import io.floe.api.admin.ClusterHealth.Finding;
import io.floe.api.admin.ClusterHealth.Severity;
import io.floe.api.admin.PartitionName;
import io.floe.api.health.FindingSource;
import io.floe.api.log.KeyIndexStatus;
import io.floe.api.log.Log;
import io.floe.api.metrics.Metric;
import io.floe.api.metrics.MetricSink;
import io.floe.api.metrics.MetricSource;
import io.floe.model.PartitionId;
import io.floe.model.metadata.TopicRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/// The metrics and findings of a node's key indexes.
///
/// Thread-safety: any thread.
record KeyIndexHealth(Log log, Map<PartitionId, IndexUpkeep> indexes)
    implements MetricSource, FindingSource {
  private static final long BEHIND_MILLIS = 60_000;
  private static final int LISTED_MAX = 10;

  private SortedMap<String, SortedMap<Integer, KeyIndexStatus>> byTopic() {
    SortedMap<String, SortedMap<Integer, KeyIndexStatus>> topics = new TreeMap<>();
    indexes.forEach(
        (id, upkeep) -> {
          TopicRecord topic = log.metadata().topic(id.topic());
          if (topic != null) {
            topics
                .computeIfAbsent(topic.name(), _ -> new TreeMap<>())
                .put(id.index(), upkeep.status());
          }
        });
    return topics;
  }

  @Override
  public void collect(MetricSink sink) {
    byTopic()
        .forEach(
            (topic, partitions) -> {
              for (KeyIndexStatus status : partitions.values()) {
                sink.value(Metric.KEY_INDEX_LAG_RECORDS, (double) status.lagOffsets(), topic);
                sink.value(Metric.KEY_INDEX_BYTES, (double) status.diskBytes(), topic);
                sink.value(Metric.KEY_INDEX_RUNS, status.runs(), topic);
                sink.value(Metric.VERSION_CONFLICTS_TOTAL, (double) status.conflicts(), topic);
              }
            });
  }

  @Override
  public List<Finding> findings() {
    List<Finding> findings = new ArrayList<>();
    byTopic()
        .forEach(
            (topic, partitions) -> {
              partitions
                  .values()
                  .removeIf(
                      status -> status.behindMillis() < BEHIND_MILLIS && status.problem() == null);
              if (!partitions.isEmpty() && findings.size() < LISTED_MAX) {
                findings.add(behind(topic, partitions));
              }
            });
    return findings;
  }

  private Finding behind(String topic, SortedMap<Integer, KeyIndexStatus> partitions) {
    KeyIndexStatus first = partitions.firstEntry().getValue();
    return new Finding(
        Severity.WARN,
        "KEY_INDEX_BEHIND",
        List.of(log.nodeId()),
        partitions.size(),
        partitions.keySet().stream()
            .limit(LISTED_MAX)
            .map(index -> new PartitionName(topic, index))
            .toList(),
        "the key index of topic %s on node %s is behind by %d offsets%s"
            .formatted(
                topic,
                log.nodeId(),
                first.lagOffsets(),
                first.problem() == null ? "" : ": " + first.problem()),
        "remove the cause, or wait for the rebuild; floe.keys.skip-damage=true passes records that are damaged on all replicas");
  }
}
