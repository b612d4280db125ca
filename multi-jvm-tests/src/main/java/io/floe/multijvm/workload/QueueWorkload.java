package io.floe.multijvm.workload;

import io.floe.multijvm.check.Finding;
import io.floe.multijvm.check.QueueCheck;
import io.floe.multijvm.cluster.ClusterOptions;
import io.floe.multijvm.cluster.TestCluster;
import io.floe.multijvm.history.Event;
import io.floe.multijvm.history.History;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;

/// A share group with key order, a backoff and a dead-letter topic. Its workers outnumber the
/// partitions, and crash and stall by themselves, whatever the nemesis does to the nodes.
///
/// @param workers at least four, so that some crash and some stall from the start
/// @param pauseMillis between two rounds of a [KeyedWriter], on average
public record QueueWorkload(Variant variant, int workers, long pauseMillis) implements Workload {
  public QueueWorkload(Variant variant) {
    this(variant, 6, 120);
  }

  /// The beginning of every variant's name.
  public static final String NAME = "queues";

  public static final String GROUP = "workers";
  public static final String TOPIC = "jobs";

  static final String DEAD_LETTERS = "dlq.jobs";
  static final List<TopicPartition> PARTITIONS =
      List.of(new TopicPartition(TOPIC, 0), new TopicPartition(TOPIC, 1));
  static final Duration LOCK = Duration.ofSeconds(3);
  static final int DELIVERIES_MAX = 5;

  private static final String COORDINATOR = "floe.groups.kafka.group.share.";

  /// What is special about the topic.
  public enum Variant {
    PLAIN(""),
    /// Producers also write transactions and abort a third. The group has `read_committed`.
    TRANSACTIONAL("-transactions"),
    /// Compaction removes records while they wait.
    COMPACTED("-compaction");

    private final String suffix;

    Variant(String suffix) {
      this.suffix = suffix;
    }
  }

  @Override
  public String name() {
    return NAME + variant.suffix;
  }

  /// With Kafka's minimums, a stalled worker would keep its locks for 15 s and a killed one its
  /// assignment for 45 s.
  @Override
  public ClusterOptions configure(ClusterOptions options) {
    ClusterOptions queues =
        options
            .with(COORDINATOR + "min.record.lock.duration.ms", "1000")
            .with(COORDINATOR + "min.heartbeat.interval.ms", "1000")
            .with(COORDINATOR + "heartbeat.interval.ms", "1000")
            .with(COORDINATOR + "min.session.timeout.ms", "10000")
            .with(COORDINATOR + "session.timeout.ms", "10000");
    return variant == Variant.COMPACTED ? CompactionWorkload.compactEagerly(queues) : queues;
  }

  LogWorkload.Topic topic() {
    return new LogWorkload.Topic(
        TOPIC,
        PARTITIONS.size(),
        variant == Variant.COMPACTED
            ? Map.of(
                "cleanup.policy", "compact",
                "segment.bytes", "4096",
                "min.cleanable.dirty.ratio", "0.01")
            : Map.of("segment.bytes", "16384"));
  }

  Map<String, String> groupConfigs() {
    return Map.of(
        "share.auto.offset.reset", "earliest",
        "share.isolation.level",
            variant == Variant.TRANSACTIONAL ? "read_committed" : "read_uncommitted",
        "share.record.lock.duration.ms", Long.toString(LOCK.toMillis()),
        "share.delivery.count.limit", Integer.toString(DELIVERIES_MAX),
        "errors.deadletterqueue.topic.name", DEAD_LETTERS,
        "errors.deadletterqueue.copy.record.enable", "true",
        "floe.share.order", "key",
        "floe.share.retry.backoff.ms", "200",
        "floe.share.retry.backoff.max.ms", "800");
  }

  @Override
  public Running start(TestCluster cluster, History history, long seed)
      throws IOException, InterruptedException {
    return new QueueClients(this, cluster, history, seed);
  }

  @Override
  public List<Finding> check(List<Event> history) {
    return QueueCheck.findings(history, DELIVERIES_MAX, variant == Variant.COMPACTED);
  }

  @Override
  public List<Finding> examine(List<Path> dataDirs) throws IOException {
    return ReplicaFiles.findings(dataDirs);
  }
}
