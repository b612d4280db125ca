package io.floe.actors.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.api.admin.ClusterHealth.Finding;
import io.floe.model.NodeId;
import io.floe.transport.TransportStatistics;
import io.floe.transport.TransportStatistics.Mtu;
import io.floe.transport.TransportStatistics.Network;
import io.floe.transport.TransportStatistics.Peer;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class NetworkFindingsTest {
  private static final Map<NodeId, Peer> ONE_PEER =
      Map.of(new NodeId(2), new Peer(1, 1, 1, Map.of(), new Mtu(1_408, 1_408), null));

  private static List<Finding> findings(Map<NodeId, Peer> peers, Network network) {
    return new NetworkFindings(
            () -> new TransportStatistics(peers, 0, 0, 0, 0, 0, 0, 0, network, 0))
        .findings();
  }

  @Test
  void namesTheCauseOfEachDirectionWithoutOffload() {
    Network refused = new Network(0, 0, "no segments", "no joining", true, 1, 1);

    assertThat(findings(ONE_PEER, refused))
        .allMatch(finding -> finding.kind().equals("UDP_OFFLOAD_OFF"))
        .satisfiesExactly(
            send -> assertThat(send.what() + send.advice()).contains("sends", "no segments"),
            read -> assertThat(read.what() + read.advice()).contains("reads", "no joining"));
    assertThat(findings(Map.of(), refused)).isEmpty();
  }

  @Test
  void namesThePeersWhosePathsCarryLessThanTheConfiguredMtu() {
    Map<NodeId, Peer> peers =
        Map.of(
            new NodeId(2), new Peer(1, 1, 1, Map.of(), new Mtu(1_472, 8_192), null),
            new NodeId(3), new Peer(1, 1, 1, Map.of(), new Mtu(8_192, 8_192), null),
            new NodeId(4), new Peer(1, 1, 1, Map.of(), new Mtu(1_376, 8_192), null),
            new NodeId(5), new Peer(0, 0, -1, Map.of(), null, null));

    assertThat(findings(peers, new Network(0, 0, null, null, true, 1, 1)))
        .extracting(finding -> finding.kind() + ": " + finding.what())
        .containsExactly(
            "MTU_LOWERED: the MTU of replication to nodes 2, 4 is lowered from 8192 to 1376 bytes");
  }

  @Test
  void reportsALoweredWindowOnlyBeyondLoopback() {
    assertThat(findings(ONE_PEER, new Network(0, 0, null, null, true, 212_992, 2 << 20)))
        .singleElement()
        .satisfies(
            finding -> {
              assertThat(finding.kind()).isEqualTo("WINDOW_LOWERED");
              assertThat(finding.what()).endsWith("208 KiB");
              assertThat(finding.advice()).contains("net.core.rmem_max", "2097152");
            });
    assertThat(findings(ONE_PEER, new Network(0, 0, null, null, false, 212_992, 2 << 20)))
        .isEmpty();
    assertThat(findings(ONE_PEER, new Network(0, 0, null, null, true, 2 << 20, 2 << 20))).isEmpty();
  }
}
