package io.floe.multijvm.workload;

import io.floe.multijvm.check.CompactionCheck;
import io.floe.multijvm.check.Finding;
import io.floe.multijvm.check.MirrorCheck;
import io.floe.multijvm.check.Operation;
import io.floe.multijvm.cluster.ClusterOptions;
import io.floe.multijvm.cluster.Service;
import io.floe.multijvm.cluster.TestCluster;
import io.floe.multijvm.history.Event;
import io.floe.multijvm.history.History;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;

/// Idempotent and transactional producers write to another cluster, which a mirror copies. Readers
/// of the copy use `read_uncommitted`, so that nothing hides an aborted record from them.
///
/// @param pauseMillis between two rounds of a [KeyedWriter], on average
public record MirrorWorkload(long pauseMillis) implements Workload {
  /// The copy takes the segment size from its source.
  static final LogWorkload.Topic ORDERS =
      new LogWorkload.Topic("orders", 3, Map.of("segment.bytes", "16384"));

  static final List<TopicPartition> PARTITIONS =
      IntStream.range(0, ORDERS.partitions())
          .mapToObj(index -> new TopicPartition(ORDERS.name(), index))
          .toList();

  /// Whether an operation is about the mirrored topic, on either side.
  public static boolean isOurs(Operation operation) {
    return operation.key().startsWith(ORDERS.name() + "-");
  }

  /// Whether one of this workload's operations shows that new records have arrived in the copy.
  public static boolean isArrival(Operation operation) {
    return operation.function().equals(CompactionCheck.READ)
        && operation.process().endsWith(KeyedReader.process(0));
  }

  @Override
  public String name() {
    return "mirror";
  }

  @Override
  public ClusterOptions configure(ClusterOptions options) {
    return options
        .withService(Service.MIRROR_SOURCE)
        .with("floe.node.rack", TransactionWorkload.RACK + "%NODE%")
        .with("floe.mirror.sync-interval", "1s");
  }

  @Override
  public Running start(TestCluster cluster, History history, long seed)
      throws IOException, InterruptedException {
    return new MirrorClients(cluster, history, pauseMillis, seed);
  }

  @Override
  public List<Finding> check(List<Event> history) {
    return MirrorCheck.findings(history);
  }

  @Override
  public List<Finding> examine(List<Path> dataDirs) throws IOException {
    return ReplicaFiles.findings(dataDirs);
  }
}
