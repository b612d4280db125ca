package io.floe.multijvm;

import static io.floe.multijvm.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.floe.adminclient.ClusterConnection;
import io.floe.api.admin.PartitionCompaction;
import io.floe.cli.process.NodeProcess;
import io.floe.cli.process.ReadyLine;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;

/// A node with every listener, for a test class that compacts topics.
final class CompactedNode {

  private final Nodes nodes;
  private final Path dataDir;
  private NodeProcess process;
  private ReadyLine ready;

  CompactedNode(Nodes nodes, Path dataDir) throws InterruptedException {
    this.nodes = nodes;
    this.dataDir = dataDir;
    start();
  }

  private void start() throws InterruptedException {
    String any = "127.0.0.1:0";
    process = nodes.start(dataDir, "--http", any, "--native", any, "--walrus", any);
    ready = process.awaitReady(Nodes.READY_LIMIT);
  }

  /// Gives every partition a new epoch.
  void restart() throws InterruptedException {
    process.terminate(Nodes.READY_LIMIT);
    start();
  }

  String kafka() {
    return nodes.bootstrap();
  }

  String http() {
    return Objects.requireNonNull(ready.http());
  }

  String nativeClients() {
    return Objects.requireNonNull(ready.nativeClients());
  }

  String walrus() {
    return Objects.requireNonNull(ready.walrus());
  }

  Admin admin() {
    return Admin.create(Map.of("bootstrap.servers", kafka()));
  }

  void createTopic(String name, int partitions, Map<String, String> configs)
      throws InterruptedException, ExecutionException {
    try (Admin admin = admin()) {
      admin
          .createTopics(List.of(new NewTopic(name, partitions, (short) 1).configs(configs)))
          .all()
          .get();
    }
  }

  /// Seals the open segments and runs one pass.
  void compact(String topic) throws Exception {
    long request = PartitionCompaction.Request.newId();
    try (ClusterConnection cluster = ClusterConnection.connect(kafka())) {
      // Starting again changes nothing, unless a leader was not ready for the request.
      eventually(
          () -> {
            cluster.compaction().start(topic, Set.of(), request);
            assertThat(cluster.compaction().report(topic).partitions())
                .allMatch(each -> each.stateOf(request) == PartitionCompaction.RequestState.ENDED);
          });
    }
  }

  /// The output of a `floe` command that succeeds.
  List<String> floe(String... arguments) throws InterruptedException {
    List<String> line = new ArrayList<>(List.of(arguments));
    line.addAll(List.of("--bootstrap", kafka()));
    return Commands.floe("", line.toArray(String[]::new)).ok().lines();
  }
}
