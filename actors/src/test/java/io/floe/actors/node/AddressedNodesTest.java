package io.floe.actors.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.typesafe.config.ConfigFactory;
import io.floe.api.Caller;
import io.floe.api.log.PartitionLog;
import io.floe.consensus.metadata.core.MetadataCommand;
import io.floe.model.PartitionId;
import io.floe.model.TopicId;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Whole nodes on addresses other than `127.0.0.1`.
final class AddressedNodesTest {
  private static final String CONFIG =
      "floe.store.tail-cache-bytes = 8 MiB, floe.node.drain-timeout = 1 s";

  @TempDir Path dir;
  private final List<FloeNode> nodes = new CopyOnWriteArrayList<>();

  @AfterEach
  void stop() {
    ThreeNodes.closeAll(nodes);
  }

  @Test
  void twoNodesOnIpv6FormAClusterAndReplicate() throws Exception {
    assumeTrue(NetworkInterface.getByInetAddress(InetAddress.ofLiteral("::1")) != null, "no IPv6");
    int first = FreePorts.next();
    int second = FreePorts.next();
    String seeds = "[::1]:" + first + ",[::1]:" + second;
    try (ExecutorService starter = Executors.newCachedThreadPool()) {
      Future<FloeNode> other = starter.submit(() -> start(2, "[0:0:0:0:0:0:0:1]:" + second, seeds));
      start(1, "[::1]:" + first, seeds);
      assertThat(other.get().clusterAddress()).hasToString("[::1]:" + second);
    }
    awaitMembers();
    // Two replicas and a quorum of two: an acknowledgement has crossed the data plane.
    TopicId topic = new TopicId(UUID.randomUUID());
    TreeMap<String, String> configs = new TreeMap<>(Map.of("min.insync.replicas", "2"));
    TestNode.submit(nodes.getFirst(), new MetadataCommand.CreateTopic(topic, "t", 1, 2, configs));
    PartitionId partition = new PartitionId(topic, 0);
    PartitionLog leader =
        ThreeNodes.eventually(
            () ->
                nodes.stream()
                    .map(node -> node.log().log().partition(Caller.ANONYMOUS, partition))
                    .filter(Objects::nonNull)
                    .findAny()
                    .orElse(null));
    assertThat(TestNode.acked(TestNode.append(leader, "one"))).isZero();
  }

  @Test
  void aNodeJoinsThroughLocalhostASeedThatCallsItselfByItsAddress() throws Exception {
    int port = FreePorts.next();
    FloeNode first = start(1, "127.0.0.1:" + port, "127.0.0.1:" + port);
    FloeNode second = start(2, "127.0.0.1:" + FreePorts.next(), "localhost:" + port);
    assertThat(second.clusterId()).isEqualTo(first.clusterId());
    awaitMembers();
  }

  private void awaitMembers() {
    ThreeNodes.eventually(() -> nodes.stream().allMatch(FloeNode::isMember) ? nodes : null);
  }

  private FloeNode start(int id, String cluster, String seeds) throws NodeStartException {
    HostPort address = HostPort.parse(cluster);
    FloeNode node =
        FloeNode.start(
            new NodeSettings(
                dir.resolve("n" + id),
                id,
                address,
                HostPort.parseList(seeds),
                false,
                new HostPort(address.host(), 9_000 + id),
                ConfigFactory.parseString(CONFIG).withFallback(ThreeNodes.PATIENT)));
    nodes.add(node);
    return node;
  }
}
