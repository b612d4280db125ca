package io.floe.actors.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.floe.model.NodeId;
import io.floe.model.ProcessIncarnation;
import io.floe.transport.TransportSettings;
import java.net.InetAddress;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The settings of the cluster and data listeners.
final class AdvertisedAddressesTest {
  private static final Config DEFAULTS = NodeConfig.of(ConfigFactory.empty()).withOnlyPath("floe");

  private static Config config(String floe) {
    return ConfigFactory.parseString("floe {" + floe + "}").withFallback(DEFAULTS);
  }

  /// Seed `stale` still resolves to the address that node `a` has now; `late` does not resolve.
  private static NodeSettings check(String cluster, String data, String floe)
      throws NodeStartException {
    return NodeAddresses.check(
        new NodeSettings(
            Path.of("unused"),
            1,
            HostPort.parse(cluster),
            HostPort.parseList("a:1,stale:1,late:1"),
            false,
            HostPort.parse(data),
            new HostPort("kafka", 9092),
            config(floe)),
        AdvertisedAddressesTest::resolve);
  }

  private static @Nullable InetAddress resolve(String host) {
    return switch (host) {
      case "a", "stale" -> InetAddress.ofLiteral("10.0.0.1");
      default -> new HostPort(host, 0).literal();
    };
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          0.0.0.0:1  | 0.0.0.0:2  | cluster.advertised-host = a                        | a:1    | a:2
          0.0.0.0:1  | 0.0.0.0:0  | cluster.advertised-host = LATE                     | late:1 | late:0
          10.0.0.9:5 | 10.0.0.9:2 | cluster {advertised-host = a, advertised-port = 1} | a:1    | a:2
          10.0.0.9:1 | 10.0.1.9:2 | cluster.advertised-host = a                        | a:1    | 10.0.1.9:2
          a:1        | 0.0.0.0:2  | replication.advertised-port = 3                    | a:1    | a:3
          a:1        | 0.0.0.0:2  | replication.advertised-host = d                    | a:1    | d:2
          """)
  void advertisesWhatIsSetAndBindsWhatWasGiven(
      String cluster, String data, String floe, String advertisedCluster, String advertisedData)
      throws Exception {
    NodeSettings used = check(cluster, data, floe);

    assertThat(used.cluster()).hasToString(cluster);
    assertThat(used.data()).hasToString(data);
    assertThat(used.advertisedCluster()).hasToString(advertisedCluster);
    assertThat(used.advertisedData()).hasToString(advertisedData);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          0.0.0.0:1 | node.rack = r                        | set floe.cluster.advertised-host
          0.0.0.0:1 | cluster.advertised-host = "0.0.0.0"  | floe.cluster.advertised-host '0.0.0.0' is a wildcard
          0.0.0.0:1 | cluster.advertised-host = a_b        | floe.cluster.advertised-host a_b:1: a host name
          a:1       | replication.advertised-host = "::"   | floe.replication.advertised-host '::' is a wildcard
          a:1       | replication.advertised-port = 7      | needs a fixed port in --data
          a:1       | cluster.advertised-port = 70000      | floe.cluster.advertised-port is 70000
          """)
  void refusesWhatNobodyCouldReach(String cluster, String floe, String message) {
    assertThatThrownBy(() -> check(cluster, "0.0.0.0:0", floe)).hasMessageContaining(message);
  }

  private static TransportSettings transport(String replication) {
    Config config = config("replication {" + replication + "}").getConfig("floe.replication");
    return DataPlaneSettings.of(config)
        .transport(new NodeId(1), "c", new ProcessIncarnation(1), new HostPort("a", 1), 4);
  }

  @Test
  void passesTheSizesToTheTransport() {
    assertThat(
            transport(
                "mtu = 8192, loopback-mtu = 4 KiB, receive-window = 1 MiB, term-length = 2 MiB,"
                    + " acks-term-length = 64 KiB"))
        .extracting(
            "mtuBytes",
            "loopbackMtuBytes",
            "receiveWindowBytes",
            "termBytes",
            "acksTermBytes",
            "peersExpected")
        .containsExactly(8192, 4 << 10, 1 << 20, 2 << 20, 64 << 10, 4);
  }

  @Test
  void namesEverySizeThatIsWrong() {
    assertThatThrownBy(
            () ->
                transport(
                    "mtu = 1500, receive-window = 64 KiB, term-length = 4 MB, acks-term-length = 8 GiB"))
        .hasMessageContainingAll(
            "mtu is 1500 bytes, must be a multiple of 32, such as 1472",
            "receive-window is 65536 bytes, must be 131072 to",
            "term-length is 4000000 bytes, must be a power of two",
            "acks-term-length is 8589934592 bytes, must be 65536 to");
  }
}
