package io.floe.actors.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class NodeAddressesTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          127.0.0.1:1         | localhost:1,localhost:2 | localhost:1 | localhost:1,localhost:2
          localhost:2         | 127.0.0.1:1,127.0.0.1:2 | 127.0.0.1:2 | 127.0.0.1:1,127.0.0.1:2
          [fd00:0:0:0::2]:1   | [fd00::2]:1             | [fd00::2]:1 | [fd00::2]:1
          FLOE1:1             | floe1:1,later:1         | floe1:1     | floe1:1,later:1
          floe1:1             | floe1:1,later:1,later:1 | floe1:1     | floe1:1,later:1
          127.0.0.1:2         | localhost:1,127.0.0.1:2 | 127.0.0.1:2 | localhost:1,127.0.0.1:2
          127.0.0.1:2         | localhost:1             | 127.0.0.1:2 | localhost:1,127.0.0.1:1
          floe1:2             | localhost:1             | floe1:2     | localhost:1
          """)
  void reconcilesTheClusterAddressWithTheSeeds(
      String cluster, String seeds, String usedCluster, String usedSeeds) throws Exception {
    NodeSettings used = check(cluster, seeds, "127.0.0.1", "127.0.0.1");
    assertThat(used.cluster()).hasToString(usedCluster);
    assertThat(used.seeds()).isEqualTo(HostPort.parseList(usedSeeds));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          shop_floe_1:1    |                         | --cluster shop_floe_1:1: a host name
          a_b.example:1    |                         | --cluster a_b.example:1: a host name
          [fe80::1%eth0]:1 |                         | --cluster [fe80::1%eth0]:1: an IPv6 zone
          later:1          |                         | --cluster later:1: the host is unknown
          [::0]:1          |                         | --cluster: other nodes are told
          floe1:1          | shop_floe_1:2           | --seeds shop_floe_1:2: a host name
          floe1:1          | 10.0.0.256:1            | --seeds 10.0.0.256:1: a host name
          floe1:1          | 0.0.0.0:1               | --seeds: other nodes are told
          floe1:1          | later:0                 | --seeds later:0: a seed needs the port
          floe1:1          | 10.0.0.1:1              | --seeds 10.0.0.1:1: it is this node
          127.0.0.1:1      | 127.0.0.1:1,localhost:1 | --seeds localhost:1: it is the same node
          """)
  void refusesWithTheNameOfTheOption(String cluster, @Nullable String seeds, String message) {
    assertThatThrownBy(() -> check(cluster, seeds, "127.0.0.1", "127.0.0.1"))
        .isInstanceOf(NodeStartException.class)
        .hasMessageStartingWith(message);
  }

  @Test
  void takesUnderscoresWherePekkoIsNotInvolved() throws Exception {
    NodeSettings used = check("floe1:1", null, "shop_floe_1", "shop_floe_1");
    assertThat(used.data().host()).isEqualTo("shop_floe_1");
    assertThat(used.kafka().host()).isEqualTo("shop_floe_1");
  }

  @Test
  void refusesDataAndAdvertisedHostsThatNobodyCouldReach() {
    assertThatThrownBy(() -> check("floe1:1", null, "later", "floe1"))
        .hasMessage("--data later:0: the host is unknown");
    assertThatThrownBy(() -> check("floe1:1", null, "floe1", "floe1:9092"))
        .hasMessage(
            "floe.gateway.advertised-host: 'floe1:9092' is not a host name or an IP address");
  }

  private static NodeSettings check(
      String cluster, @Nullable String seeds, String dataHost, String kafkaHost)
      throws NodeStartException {
    return NodeAddresses.check(
        new NodeSettings(
            Path.of("unused"),
            1,
            HostPort.parse(cluster),
            seeds == null ? List.of() : HostPort.parseList(seeds),
            false,
            new HostPort(dataHost, 0),
            new HostPort(kafkaHost, 9092),
            ConfigFactory.empty()),
        NodeAddressesTest::resolve);
  }

  private static @Nullable InetAddress resolve(String host) {
    return switch (host) {
      case "localhost" -> InetAddress.ofLiteral("127.0.0.1");
      case "floe1", "FLOE1", "shop_floe_1" -> InetAddress.ofLiteral("10.0.0.1");
      default -> new HostPort(host, 0).literal();
    };
  }
}
