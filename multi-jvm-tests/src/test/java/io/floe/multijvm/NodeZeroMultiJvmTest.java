package io.floe.multijvm;

import static io.floe.multijvm.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.floe.cli.process.NodeProcess;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartitionInfo;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/// Nodes numbered from 0, as Kafka's often are.
@Tag("full")
final class NodeZeroMultiJvmTest {
  @TempDir Path directory;
  @RegisterExtension final Nodes nodes = new Nodes();

  @Test
  void nodeZeroFoundsLeadsFailsOverAndReturns() throws Exception {
    List<Integer> ids = List.of(0, 1, 2);
    try (Cluster cluster = new Cluster(nodes, directory, ids, _ -> List.of())) {
      for (NodeProcess node : ids.stream().map(cluster::launch).toList()) {
        node.awaitReady(Nodes.READY_LIMIT);
      }
      eventually(() -> assertThat(cluster.admin(1).describeCluster().nodes().get()).hasSize(3));
      floe(cluster, 1, "", "topic", "create", "t", "--replica-assignment", "0:1:2");
      floe(cluster, 0, "before\n", "produce", "t");
      assertThat(partition(cluster).leader().id()).isZero();

      cluster.kill(0);
      eventually(() -> assertThat(partition(cluster).leader()).extracting(Node::id).isIn(1, 2));
      floe(cluster, 1, "after\n", "produce", "t");

      cluster.launch(0).awaitReady(Nodes.READY_LIMIT);
      eventually(() -> assertThat(partition(cluster).isr()).extracting(Node::id).contains(0));
      assertThat(floe(cluster, 0, "", "consume", "t", "--from", "earliest", "--until-end"))
          .isEqualTo("before\nafter\n");
    }
  }

  /// Embedded nodes have always been able to have id 0, so it needs no feature level.
  @Test
  void aClusterThatIsNotFinalizedAdmitsNodeZero() throws Exception {
    List<String> levelFive = List.of("--set=floe.metadata.initial-feature-level=5");
    try (Cluster cluster = new Cluster(nodes, directory, 1, _ -> levelFive)) {
      cluster.form(1);
      cluster.launch(0).awaitReady(Nodes.READY_LIMIT);
      eventually(() -> assertThat(cluster.admin(1).describeCluster().nodes().get()).hasSize(2));
    }
  }

  private static TopicPartitionInfo partition(Cluster cluster) throws Exception {
    return cluster
        .admin(1)
        .describeTopics(List.of("t"))
        .allTopicNames()
        .get()
        .get("t")
        .partitions()
        .getFirst();
  }

  private static String floe(Cluster cluster, int via, String input, String... arguments)
      throws InterruptedException {
    List<String> all = new ArrayList<>(List.of(arguments));
    all.addAll(List.of("--bootstrap", cluster.bootstrap(via)));
    return Commands.floe(input, all.toArray(String[]::new)).ok().out();
  }
}
