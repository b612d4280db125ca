package io.floe.multijvm.workload;

import io.floe.multijvm.check.Finding;
import io.floe.multijvm.check.TransactionCheck;
import io.floe.multijvm.cluster.ClusterOptions;
import io.floe.multijvm.cluster.Endpoint;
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

/// Transfers between accounts, in transactions of both of Kafka's protocols, and readers with
/// `read_committed` on leaders and followers. Each account is a partition.
///
/// @param pauseMillis between two transfers of a [Teller]
public record TransactionWorkload(long pauseMillis) implements Workload {

  /// A segment takes about five entries, so that many transactions span a roll.
  static final LogWorkload.Topic LEDGER =
      new LogWorkload.Topic("ledger", 6, Map.of("segment.bytes", "4096"));

  static final List<TopicPartition> ACCOUNTS =
      IntStream.range(0, LEDGER.partitions())
          .mapToObj(account -> new TopicPartition(LEDGER.name(), account))
          .toList();

  static final String RACK = "rack-";

  /// The transaction timeout: shorter than the longer faults, so that timeouts race with commits.
  ///
  /// On a secured cluster, each timeout costs new handshakes and logins. On a busy machine those
  /// would make the next transactions time out too, so they get twice the time.
  static Duration timeout(Endpoint cluster) {
    return Duration.ofSeconds(cluster.security() == null ? 6 : 12);
  }

  @Override
  public String name() {
    return "transactions";
  }

  /// A rack for each node lets readers choose a follower.
  @Override
  public ClusterOptions configure(ClusterOptions options) {
    return options.with("floe.node.rack", RACK + "%NODE%");
  }

  @Override
  public Running start(TestCluster cluster, History history, long seed)
      throws IOException, InterruptedException {
    return new TransactionClients(cluster, history, pauseMillis, seed);
  }

  @Override
  public List<Finding> check(List<Event> history) {
    return TransactionCheck.findings(history);
  }

  @Override
  public List<Finding> examine(List<Path> dataDirs) throws IOException {
    return ReplicaFiles.findings(dataDirs);
  }
}
