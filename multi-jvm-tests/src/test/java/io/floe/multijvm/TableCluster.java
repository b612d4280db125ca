package io.floe.multijvm;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.floe.multijvm.cluster.ClusterOptions;
import io.floe.multijvm.cluster.Pyiceberg;
import io.floe.multijvm.cluster.TableProbe;
import io.floe.multijvm.cluster.TestCluster;
import java.io.IOException;

/// Three nodes on loopback that serve the catalog, and one table.
final class TableCluster {
  private static final String[] HTTP = {"--http", "127.0.0.1:0"};

  private final TestCluster nodes;
  private final String name;
  private final TableProbe probe;

  /// Starts the nodes. The caller creates the topic of this name.
  TableCluster(ClusterFixture fixture, ClusterOptions options, String name) throws Exception {
    this.name = name;
    nodes =
        fixture.onLoopback(
            options.with("floe.groups.partitions", "3").with("floe.transactions.partitions", "3"));
    nodes.form(3, HTTP);
    probe = new TableProbe(() -> nodes.adminApi(anyNode()), name);
  }

  TestCluster nodes() {
    return nodes;
  }

  TableProbe probe() {
    return probe;
  }

  String bootstrap() {
    return nodes.endpoint().addresses();
  }

  String catalogUri() throws InterruptedException {
    return "http://"
        + nodes.node(anyNode()).awaitReady(TestCluster.READY_LIMIT).http()
        + "/iceberg";
  }

  /// Runs a command that must succeed.
  Commands.Result floe(String line) throws InterruptedException {
    return Commands.shell("$FLOE " + line + " -b " + bootstrap()).ok();
  }

  int worker() {
    return probe
        .await(table -> table.worker() != null && nodes.ids().contains(table.worker()))
        .worker();
  }

  /// Kills a node, and starts it again once the table has made progress without it.
  void outlive(int node) throws IOException, InterruptedException {
    nodes.kill(node);
    probe.awaitProgress();
    nodes.launch(node, HTTP).awaitReady(TestCluster.READY_LIMIT);
    probe.awaitProgress();
  }

  /// Requires that `floe table verify` finds no difference, and returns how many records it
  /// compared.
  int verify() throws IOException, InterruptedException {
    JsonNode result = Pyiceberg.JSON.readTree(floe("table verify " + name + " --json").out());
    assertThat(result.get("state").asText()).isEqualTo("equal");
    return result.get("records").asInt();
  }

  private int anyNode() {
    return nodes.ids().iterator().next();
  }
}
