package io.floe.multijvm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.floe.actors.node.HostPort;
import io.floe.cli.process.NodeProcess;
import io.floe.multijvm.cluster.ClusterOptions;
import io.floe.multijvm.cluster.HostsFile;
import io.floe.multijvm.cluster.NodeView;
import io.floe.multijvm.cluster.TestCluster;
import io.floe.multijvm.history.History;
import io.floe.multijvm.workload.LogWorkload;
import io.floe.multijvm.workload.Workload;
import io.floe.testsupport.Waits;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.time.Duration;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Nodes that bind wildcard addresses, advertise names, and come back with another IP address, as
/// the pods of a StatefulSet do.
@Tag("full")
final class NewAddressMultiJvmTest {
  private static final Duration LIMIT = Duration.ofMinutes(3);

  @RegisterExtension final ClusterFixture fixture = new ClusterFixture();

  /// Each node is needed for every quorum while the next one is away, which shows that it
  /// replicates, and it takes over partitions of that node.
  @Test
  void nodesThatRestartWithANewAddressReplicateAndLeadAgain() throws Exception {
    // Downing would also close the connections to a lost machine, if it came before the restart.
    TestCluster cluster =
        fixture.withPartitions(
            ClusterOptions.of(3).with("pekko.cluster.split-brain-resolver.stable-after", "1h"));
    HostsFile dns = cluster.useNames();
    for (int id = 1; id <= 3; id++) {
      dns.publish(id, cluster.network().address(id));
    }
    cluster.form(3);
    LogWorkload workload = new LogWorkload(300);
    try (History history = History.to(fixture.directory().resolve("history.ndjson"))) {
      Workload.Running load = workload.start(cluster, history, 1);
      load.awaitAcknowledged(60, LIMIT);

      // A rolling restart: the name is unknown until after the new process has started.
      String old = cluster.kafka(3);
      cluster.stop(3, LIMIT);
      dns.withdraw(3);
      cluster.network().renumber(3);
      NodeProcess restarted = cluster.launch(3);
      await(
          "the warning",
          () -> Files.readString(cluster.log(3)).contains("other nodes cannot connect until"));
      publishAndAwait(cluster, dns, 3, restarted, "SIGTERM");
      assertGone(cluster, 3, old);

      // A lost machine: its connections are never reset, and DNS is stale when it starts again.
      old = cluster.kafka(1);
      cluster.network().renumber(1);
      cluster.kill(1);
      restarted = cluster.launch(1);
      awaitLeading(cluster, 3);
      load.awaitAcknowledged(60, LIMIT);
      publishAndAwait(cluster, dns, 1, restarted, "SIGKILL");
      assertGone(cluster, 1, old);

      cluster.stop(2, LIMIT);
      awaitLeading(cluster, 1);
      load.awaitAcknowledged(60, LIMIT);
      // The final readers bootstrap from the first addresses, of which only this one is left.
      cluster.launch(2).awaitReady(LIMIT);
      assertThat(load.finish()).isEmpty();
      assertThat(workload.check(history.events())).isEmpty();
      System.out.println("RESULT " + load.acknowledged() + " records acknowledged, none lost");
    }
    assertThat(cluster.deaths()).isNull();
  }

  private static void publishAndAwait(
      TestCluster cluster, HostsFile dns, int id, NodeProcess process, String how)
      throws Exception {
    dns.publish(id, cluster.network().address(id));
    long publishedNanos = System.nanoTime();
    assertThat(process.awaitReady(LIMIT).advertised())
        .extracting("cluster", "data", "nativeClients")
        .containsExactly(
            HostsFile.name(id) + ":25520",
            HostsFile.name(id) + ":25521",
            HostsFile.name(id) + ":9093");
    System.out.printf(
        "RESULT new address after %s: READY %d ms after DNS had it%n",
        how, (System.nanoTime() - publishedNanos) / 1_000_000);
  }

  private static void awaitLeading(TestCluster cluster, int id) throws Exception {
    try (NodeView view = new NodeView(cluster.kafka(id), LIMIT)) {
      await("node " + id + " to lead a partition", () -> view.writers().containsKey(id));
    }
  }

  /// The node binds a wildcard, so it would answer at the old address if that still existed.
  private static void assertGone(TestCluster cluster, int id, String oldAddress) throws Exception {
    assertThat(cluster.kafka(id)).isNotEqualTo(oldAddress);
    connect(cluster.kafka(id));
    assertThatThrownBy(() -> connect(oldAddress)).isInstanceOf(IOException.class);
  }

  private static void connect(String address) throws IOException {
    HostPort target = HostPort.parse(address);
    try (Socket socket = new Socket()) {
      socket.connect(new InetSocketAddress(target.host(), target.port()), 2_000);
    }
  }

  private static void await(String what, Callable<Boolean> condition) throws Exception {
    Waits.awaitSlowly(LIMIT).alias(what).until(condition);
  }
}
