package io.floe.gateway.share;

import io.floe.api.admin.ClusterHealth.Finding;
import io.floe.api.admin.ClusterHealth.Severity;
import io.floe.api.admin.PartitionName;
import io.floe.api.health.FindingSource;
import io.floe.api.metrics.Metric;
import io.floe.api.metrics.MetricSink;
import io.floe.api.metrics.MetricSource;
import io.floe.model.metadata.TopicNames;
import io.floe.model.share.ShareOutcome;
import io.floe.model.share.ShareStatus;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.IntSupplier;
import java.util.function.ObjLongConsumer;
import java.util.function.ToIntFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The metrics, findings and log messages of a node's share partitions.
///
/// Thread-safety: any thread, but [#check] belongs to one.
final class ShareMonitor implements MetricSource, FindingSource {
  private static final Logger LOG = LoggerFactory.getLogger(ShareMonitor.class);
  private static final int FINDINGS_MAX = 10;
  private static final int GROUP_CHARS_MAX = 100;

  /// Counters outlive their partitions by this much, so that a scrape sees their last values.
  private static final long COUNTER_MILLIS = 600_000;

  /// A refused member asks again much sooner.
  private static final long REFUSAL_MILLIS = 10_000;

  private final Collection<SharePartition> partitions;
  private final Map<String, Refusal> refusedTopics = new ConcurrentHashMap<>();
  private final IntSupplier sessions;
  private final Map<Queue, Counters> counters = new ConcurrentHashMap<>();
  private Set<Reported> logged = Set.of();
  private volatile List<Finding> findings = List.of();

  private record Queue(String groupId, String topic) {
    static Queue of(SharePartition partition) {
      return new Queue(partition.key().groupId(), partition.topic());
    }
  }

  private record Refusal(String reason, long atMillis) {}

  private record Reported(Queue queue, Problem.Kind kind) {}

  private static final class Counters {
    final Map<ShareOutcome, LongAdder> records = new EnumMap<>(ShareOutcome.class);
    volatile long usedMillis = ShareRuntime.nowMillis();

    Counters() {
      for (ShareOutcome outcome : ShareOutcome.values()) {
        records.put(outcome, new LongAdder());
      }
    }
  }

  /// Watches a live view of the partitions.
  ShareMonitor(Collection<SharePartition> partitions, IntSupplier sessions) {
    this.partitions = partitions;
    this.sessions = sessions;
  }

  /// Creates no series until something is counted, because a client can name any group.
  ObjLongConsumer<ShareOutcome> counter(ShareKey key, String topic) {
    Queue queue = new Queue(key.groupId(), topic);
    return (outcome, records) ->
        Objects.requireNonNull(countersOf(queue).records.get(outcome)).add(records);
  }

  /// Notes that a member has asked for a topic that cannot be a queue.
  void refused(String topic, String reason) {
    if (refusedTopics.put(topic, new Refusal(reason, ShareRuntime.nowMillis())) == null) {
      LOG.atWarn()
          .addKeyValue("topic", topic)
          .addKeyValue("cause", reason)
          .log("members of a share group get no records");
    }
  }

  private Counters countersOf(Queue queue) {
    return counters.computeIfAbsent(queue, _ -> new Counters());
  }

  @Override
  public void collect(MetricSink sink) {
    sink.value(Metric.SHARE_SESSIONS, sessions.getAsInt());
    counters.forEach(
        (queue, counted) ->
            counted.records.forEach(
                (outcome, records) ->
                    sink.value(
                        Metric.SHARE_RECORDS_TOTAL,
                        records.doubleValue(),
                        queue.groupId(),
                        queue.topic(),
                        outcome.name().toLowerCase(Locale.ROOT))));
    Map<Queue, List<ShareStatus>> statuses = new HashMap<>();
    for (SharePartition partition : partitions) {
      ShareStatus status = partition.status();
      if (status != null) {
        statuses.computeIfAbsent(Queue.of(partition), _ -> new ArrayList<>()).add(status);
      }
    }
    statuses.forEach((queue, all) -> collect(sink, queue, all));
  }

  private static void collect(MetricSink sink, Queue queue, List<ShareStatus> all) {
    Map<String, ToIntFunction<ShareStatus>> states =
        Map.of(
            "available", ShareStatus::available,
            "acquired", ShareStatus::acquired,
            "delayed", ShareStatus::delayed,
            "blocked", ShareStatus::blocked,
            "archiving", ShareStatus::archiving);
    states.forEach(
        (state, count) ->
            sink.value(
                Metric.SHARE_UNFINISHED_RECORDS,
                all.stream().mapToInt(count).sum(),
                queue.groupId(),
                queue.topic(),
                state));
    sink.value(
        Metric.SHARE_STALLED_PARTITIONS,
        (double) all.stream().filter(ShareMonitor::isStalled).count(),
        queue.groupId(),
        queue.topic());
  }

  /// Whether records that wait have filled the window, so that idle workers get nothing.
  private static boolean isStalled(ShareStatus status) {
    return status.isFull() && status.available() == 0 && status.delayed() + status.archiving() > 0;
  }

  /// Renews the findings, logs new ones, and forgets the counters of unused groups.
  void check() {
    long now = ShareRuntime.nowMillis();
    Map<Reported, List<PartitionName>> affected = new LinkedHashMap<>();
    Map<Reported, String> texts = new HashMap<>();
    for (SharePartition partition : partitions) {
      Queue queue = Queue.of(partition);
      if (partition.wasLoaded()) {
        countersOf(queue).usedMillis = now;
      }
      for (Problem problem : partition.problems()) {
        if (problem.isLasting(now)) {
          Reported reported = new Reported(queue, problem.kind());
          texts.putIfAbsent(reported, problem.text());
          affected
              .computeIfAbsent(reported, _ -> new ArrayList<>())
              .add(new PartitionName(queue.topic(), partition.key().partition().index()));
        }
      }
    }
    counters.values().removeIf(counted -> now - counted.usedMillis > COUNTER_MILLIS);
    List<Finding> current = new ArrayList<>();
    affected.forEach(
        (reported, names) -> {
          String text = Objects.requireNonNull(texts.get(reported));
          if (!logged.contains(reported)) {
            LOG.atWarn()
                .addKeyValue("group", reported.queue().groupId())
                .addKeyValue("topic", reported.queue().topic())
                .addKeyValue("cause", text)
                .log("records of a share group are waiting");
          }
          if (current.size() < FINDINGS_MAX) {
            current.add(finding(reported, names, text));
          }
        });
    refusedTopics.values().removeIf(refusal -> now - refusal.atMillis() > REFUSAL_MILLIS);
    refusedTopics.values().stream()
        .limit(FINDINGS_MAX)
        .forEach(refusal -> current.add(finding(refusal)));
    logged = affected.keySet();
    findings = current;
  }

  private static Finding finding(Refusal refusal) {
    return new Finding(
        Severity.ERROR,
        "SHARE_PARTITION_UNAVAILABLE",
        List.of(),
        0,
        List.of(),
        "members of a share group get no records, because " + refusal.reason(),
        "Set floe.durability=synced on the topic. The members then continue by themselves.");
  }

  private static Finding finding(Reported reported, List<PartitionName> names, String text) {
    String id = reported.queue().groupId();
    String group = id.length() <= GROUP_CHARS_MAX ? id : id.substring(0, GROUP_CHARS_MAX) + "…";
    boolean isOfDeadLetters = reported.kind() == Problem.Kind.DEAD_LETTERS;
    return new Finding(
        Severity.ERROR,
        isOfDeadLetters ? "DEAD_LETTERS_BLOCKED" : "SHARE_PARTITION_UNAVAILABLE",
        List.of(),
        names.size(),
        names.subList(0, Math.min(names.size(), FINDINGS_MAX)),
        "share group '%s' cannot %s of topic %s, because %s"
            .formatted(
                group,
                isOfDeadLetters ? "write the dead letters" : "deliver the records",
                reported.queue().topic(),
                text),
        switch (reported.kind()) {
          case DEAD_LETTERS ->
              "Create or repair the dead-letter topic, with errors.deadletterqueue.group.enable=true."
                  + " If a record cannot be copied, see the other findings about its partition."
                  + " No record is dropped meanwhile. To finish the records without dead letters,"
                  + " unset the group's errors.deadletterqueue.topic.name.";
          case READ ->
              "See the other findings about the partition. No record is skipped meanwhile. To skip"
                  + " records, stop the group's members and run 'floe group reset'.";
          case STATE ->
              "See the other findings about " + TopicNames.SHARE_GROUP_STATE + " and the nodes.";
        });
  }

  @Override
  public List<Finding> findings() {
    return findings;
  }
}
