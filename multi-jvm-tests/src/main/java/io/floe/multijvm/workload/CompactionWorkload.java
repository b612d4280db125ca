package io.floe.multijvm.workload;

import io.floe.multijvm.check.CompactionCheck;
import io.floe.multijvm.check.Finding;
import io.floe.multijvm.cluster.ClusterOptions;
import io.floe.multijvm.cluster.TestCluster;
import io.floe.multijvm.history.Event;
import io.floe.multijvm.history.History;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;

/// Values and tombstones in a compacted topic with small segments, from idempotent and
/// transactional producers, and readers on leaders and followers that start over all the time.
///
/// @param pauseMillis between two rounds of a [KeyedWriter], on average; a reader starts over after
///   20 to 50 of them
public record CompactionWorkload(long pauseMillis) implements Workload {

  /// Shorter than most faults, so that tombstones expire while a node is away.
  static final Duration DELETE_RETENTION = Duration.ofSeconds(3);

  static final LogWorkload.Topic TABLE =
      new LogWorkload.Topic(
          "table",
          3,
          Map.of(
              "cleanup.policy", "compact",
              "segment.bytes", "4096",
              "segment.ms", "1000",
              "min.cleanable.dirty.ratio", "0.2",
              "delete.retention.ms", Long.toString(DELETE_RETENTION.toMillis())));

  static final List<TopicPartition> PARTITIONS =
      IntStream.range(0, TABLE.partitions())
          .mapToObj(index -> new TopicPartition(TABLE.name(), index))
          .toList();

  @Override
  public String name() {
    return "compaction";
  }

  @Override
  public ClusterOptions configure(ClusterOptions options) {
    return compactEagerly(options.with("floe.node.rack", TransactionWorkload.RACK + "%NODE%"));
  }

  /// Inputs are deleted at once, so that readers meet their deletion.
  static ClusterOptions compactEagerly(ClusterOptions options) {
    return options
        .with("floe.compaction.check-interval", "200ms")
        .with("floe.compaction.delete-delay", "0s");
  }

  @Override
  public Running start(TestCluster cluster, History history, long seed)
      throws IOException, InterruptedException {
    return new CompactionClients(cluster, history, pauseMillis, seed);
  }

  @Override
  public List<Finding> check(List<Event> history) {
    return CompactionCheck.findings(history, DELETE_RETENTION);
  }

  @Override
  public List<Finding> examine(List<Path> dataDirs) throws IOException {
    return ReplicaFiles.findings(dataDirs);
  }
}
