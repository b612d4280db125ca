package io.floe.multijvm;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.floe.actors.node.FreePorts;
import io.floe.cli.process.NodeProcess;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/// The HTTP listener of `floe start` through a node's start, restart, rejoin and stop.
@Tag("full")
final class ProbesMultiJvmTest {
  @RegisterExtension final Nodes nodes = new Nodes();
  @TempDir Path dir;

  private final List<String> addresses =
      new ArrayList<>(FreePorts.addresses(3).stream().map(Object::toString).toList());

  private String http(int id) {
    return addresses.get(id - 1);
  }

  @Test
  void readinessFollowsTheNodeItselfAndNoOther() throws Exception {
    try (Cluster cluster = new Cluster(nodes, dir, 3, id -> List.of("--http", http(id)))) {
      waitsForItsSeeds(cluster);
      isReadyAfterARestartWhenTheOthersAreSafeToStop(cluster);
      outlivesARejoin(cluster);

      assertThat(cluster.node(2).terminate(Nodes.STOP_LIMIT)).isZero();
      assertThat(cluster.node(3).terminate(Nodes.STOP_LIMIT)).isZero();
      HttpProbe.await(http(1) + "/v1/health", reply -> reply.body().contains("NOT_WRITABLE"));
      assertThat(HttpProbe.get(http(1) + "/readyz").status()).as("no majority").isEqualTo(200);

      cluster.launch(2);
      HttpProbe.await(http(2) + "/readyz", 200); // Although node 3 stays down.

      addresses.set(2, "off");
      assertThat(cluster.launch(3).awaitReady(Nodes.READY_LIMIT).http()).isNull();
      HttpProbe.await(http(2) + "/v1/nodes/3/process", 200);
    }
  }

  private void waitsForItsSeeds(Cluster cluster) throws Exception {
    NodeProcess first = cluster.launch(1);
    HttpProbe.await(http(1) + "/livez", 200);
    HttpProbe.Reply readiness = HttpProbe.get(http(1) + "/readyz");
    assertThat(readiness.status()).isEqualTo(503);
    assertThat(readiness.body()).contains("waiting for its cluster");
    cluster.launch(2);
    cluster.launch(3);
    assertThat(first.awaitReady(Nodes.READY_LIMIT).http()).isEqualTo(http(1));
    for (int id = 1; id <= 3; id++) {
      HttpProbe.await(http(id) + "/readyz", 200);
    }
  }

  private void isReadyAfterARestartWhenTheOthersAreSafeToStop(Cluster cluster) throws Exception {
    String bootstrap = "--bootstrap=" + cluster.bootstrap(1);
    Commands.floe("", "topic", "create", "t", "--partitions=6", bootstrap).ok();
    assertThat(cluster.node(3).terminate(Nodes.STOP_LIMIT)).isZero();
    Commands.floe(("x".repeat(999) + "\n").repeat(5_000), "produce", "t", bootstrap).ok();
    cluster.launch(3);
    HttpProbe.await(http(3) + "/readyz", reply -> reply.body().contains("replicas"));
    HttpProbe.await(http(3) + "/readyz", 200);
    JsonNode health = HttpProbe.get(http(3) + "/v1/health").json();
    assertThat(health.path("safeToStop")).as("%s", health).hasToString("[1,2,3]");
  }

  private void outlivesARejoin(Cluster cluster) throws Exception {
    Path log = cluster.node(1).log();
    int logged = Files.readString(log).length();
    cluster.pause(3);
    Eventually.eventually(
        () ->
            assertThat(Files.readString(log).substring(logged))
                .contains("member of the Pekko cluster is removed member=3"));
    assertThat(HttpProbe.get(http(1) + "/readyz").status()).isEqualTo(200);
    cluster.resume(3);
    HttpProbe.await(http(3) + "/readyz", reply -> reply.body().contains("joining it again"));
    assertThat(HttpProbe.get(http(3) + "/livez").status()).isEqualTo(200);
    HttpProbe.await(http(3) + "/readyz", 200);
    assertThat(HttpProbe.get(http(3) + "/v1/topics/t").status()).isEqualTo(200);
  }

  @Test
  void aStopAnswersALongPollAndMalformedRequestsAreNotLogged() throws Exception {
    NodeProcess node = nodes.start(dir, "--http", http(1));
    assertThat(HttpProbe.get(http(1) + "/readyz").status()).isEqualTo(200);
    Commands.floe("", "topic", "create", "t", "--bootstrap", nodes.bootstrap()).ok();
    for (String host : List.of("a\r\nHost: b", "a:b", "[", "a".repeat(40_000))) {
      assertThat(HttpProbe.get(http(1) + "/", host).status()).isIn(400, 431);
    }
    String poll = http(1) + "/v1/topics/t/records?waitMillis=30000";
    try (Socket waiting = HttpProbe.send(poll, http(1))) {
      HttpProbe.await(
          http(1) + "/metrics", reply -> reply.body().contains("{listener=\"http\"} 2.0"));
      assertThat(node.terminate(Nodes.STOP_LIMIT)).isZero();
      HttpProbe.Reply reply = HttpProbe.receive(waiting);
      assertThat(reply.status()).isEqualTo(503);
      assertThat(reply.body()).contains("the node is stopping");
    }
    assertThat(node.log()).content().doesNotContain("jetty", "HttpParser", "HostPort", "\tat ");
  }

  @Test
  void namesTheOptionWhenItsAddressIsTaken() throws Exception {
    try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      String address = "127.0.0.1:" + taken.getLocalPort();
      NodeProcess node = nodes.launch(dir.resolve("data"), Map.of(), "--http", address);
      assertThat(node.awaitExit(Nodes.READY_LIMIT)).isEqualTo(1);
      assertThat(node.log()).content().contains("cannot listen for HTTP on " + address, "--http");
      assertThat(dir.resolve("data")).doesNotExist();
    }
  }
}
