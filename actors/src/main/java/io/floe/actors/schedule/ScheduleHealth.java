package io.floe.actors.schedule;

import io.floe.api.admin.ClusterHealth.Finding;
import io.floe.api.admin.ClusterHealth.Severity;
import io.floe.api.admin.PartitionName;
import io.floe.api.health.FindingSource;
import io.floe.api.log.Log;
import io.floe.api.log.ScheduleStatus;
import io.floe.api.log.ScheduleStatus.State;
import io.floe.api.metrics.Metric;
import io.floe.api.metrics.MetricSink;
import io.floe.api.metrics.MetricSource;
import io.floe.model.PartitionId;
import io.floe.model.TopicId;
import io.floe.model.metadata.TopicRecord;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;

/// The metrics and findings of the schedule partitions that this node leads.
///
/// Thread-safety: any thread.
final class ScheduleHealth implements MetricSource, FindingSource {
  private static final long LATE_MILLIS = 60_000;
  private static final int FINDINGS_MAX = 10;
  private static final int PARTITIONS_MAX = 10;

  private final Log log;
  private final Map<PartitionId, ScheduleStatus> reports;
  private final Map<TopicId, Long> delivered = new ConcurrentHashMap<>();

  ScheduleHealth(Log log, Map<PartitionId, ScheduleStatus> reports) {
    this.log = log;
    this.reports = reports;
  }

  void countDelivered(TopicId topic, long records) {
    if (!delivered.containsKey(topic)) {
      delivered.keySet().removeIf(each -> log.metadata().topic(each) == null);
    }
    delivered.merge(topic, records, Long::sum);
  }

  private SortedMap<String, SortedMap<Integer, ScheduleStatus>> byTopic() {
    SortedMap<String, SortedMap<Integer, ScheduleStatus>> topics = new TreeMap<>();
    reports.forEach(
        (id, status) -> {
          TopicRecord topic = log.metadata().topic(id.topic());
          if (topic != null) {
            topics.computeIfAbsent(topic.name(), _ -> new TreeMap<>()).put(id.index(), status);
          }
        });
    return topics;
  }

  @Override
  public void collect(MetricSink sink) {
    long nowMillis = log.clock().now().latestMillis();
    byTopic()
        .forEach(
            (topic, partitions) -> {
              for (ScheduleStatus status : partitions.values()) {
                sink.value(Metric.SCHEDULE_PENDING_RECORDS, (double) status.pending(), topic);
                sink.value(Metric.SCHEDULE_HELD_BYTES, (double) status.heldBytes(), topic);
                sink.value(
                    Metric.SCHEDULE_UNSCANNED_RECORDS, (double) status.unscannedOffsets(), topic);
              }
              sink.value(
                  Metric.SCHEDULE_LATE_SECONDS,
                  partitions.values().stream().mapToLong(ScheduleStatus::lateMillis).max().orElse(0)
                      / 1e3,
                  topic);
              partitions.values().stream()
                  .flatMap(status -> status.next().stream())
                  .mapToLong(ScheduleStatus.Pending::dueMillis)
                  .min()
                  .ifPresent(
                      due ->
                          sink.value(
                              Metric.SCHEDULE_NEXT_DUE_SECONDS,
                              Math.max(0, due - nowMillis) / 1e3,
                              topic));
            });
    delivered.forEach(
        (id, count) -> {
          TopicRecord topic = log.metadata().topic(id);
          if (topic != null) {
            sink.value(Metric.SCHEDULE_DELIVERED_RECORDS_TOTAL, (double) count, topic.name());
          }
        });
  }

  @Override
  public List<Finding> findings() {
    List<Finding> findings = new ArrayList<>();
    byTopic()
        .forEach(
            (topic, partitions) -> {
              TopicRecord record = log.metadata().topic(topic);
              if (record == null || log.metadata().mirrors().isMirrored(record.id())) {
                return;
              }
              add(
                  findings,
                  Severity.ERROR,
                  "SCHEDULE_BLOCKED",
                  topic,
                  partitions,
                  status -> status.state() == State.BLOCKED,
                  "delivers nothing",
                  "remove the cause, and it continues by itself; 'floe topic trim' gives up the records before an offset");
              add(
                  findings,
                  Severity.WARN,
                  "SCHEDULE_LATE",
                  topic,
                  partitions,
                  status ->
                      status.state() != State.BLOCKED
                          && Math.max(status.lateMillis(), status.stateMillis()) >= LATE_MILLIS,
                  "is more than a minute late",
                  "see 'floe schedule status " + topic + "'; no record is lost");
            });
    return findings.stream()
        .sorted(Comparator.comparing(Finding::severity))
        .limit(FINDINGS_MAX)
        .toList();
  }

  private static void add(
      List<Finding> findings,
      Severity severity,
      String kind,
      String topic,
      SortedMap<Integer, ScheduleStatus> partitions,
      Predicate<ScheduleStatus> applies,
      String what,
      String advice) {
    List<Map.Entry<Integer, ScheduleStatus>> affected =
        partitions.entrySet().stream().filter(each -> applies.test(each.getValue())).toList();
    if (!affected.isEmpty()) {
      String problem = affected.getFirst().getValue().problem();
      findings.add(
          new Finding(
              severity,
              kind,
              List.of(),
              affected.size(),
              affected.stream()
                  .limit(PARTITIONS_MAX)
                  .map(each -> new PartitionName(topic, each.getKey()))
                  .toList(),
              "schedule topic " + topic + " " + what + (problem == null ? "" : ": " + problem),
              advice));
    }
  }
}
