package io.floe.client.embedded;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.floe.actors.node.HostPort;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What an [EmbeddedFloe] is started with: [#of], changed by the `with…` methods. Immutable.
///
/// @param dataDir holds everything that the node keeps
/// @param nodeId number of a new node; null: the one in the directory, or 1 in an empty one, which
///   only a cluster of one may have
/// @param cluster where other nodes connect; other listeners without an address of their own use
///   its host
/// @param seeds first nodes of the cluster; empty for a cluster of one
/// @param kafka where Kafka clients connect; null for nowhere, or, with seeds, for any free port
/// @param config settings of `floe` that differ from the defaults
public record EmbeddedFloeSettings(
    Path dataDir,
    @Nullable Integer nodeId,
    HostPort cluster,
    List<HostPort> seeds,
    @Nullable HostPort kafka,
    Config config) {
  private static final HostPort LOOPBACK = new HostPort("127.0.0.1", 0);

  public EmbeddedFloeSettings {
    seeds = List.copyOf(seeds);
  }

  /// A cluster of one, which nobody outside of this machine reaches.
  public static EmbeddedFloeSettings of(Path dataDir) {
    return new EmbeddedFloeSettings(
        dataDir, null, LOOPBACK, List.of(), null, ConfigFactory.empty());
  }

  /// A node of a cluster, whose other nodes may be embedded too or started by `floe start`.
  /// `floe-gateway` must be on the class path: Kafka clients and groups of any node find what this
  /// one writes through its Kafka listener, on a free port unless [#withKafka] says one.
  ///
  /// @param nodeId its number, another one for each node
  /// @param address `host:port` where the others reach this node
  /// @param seeds `host:port,host:port`: the first nodes, the same on every node
  public EmbeddedFloeSettings withCluster(int nodeId, String address, String seeds) {
    return new EmbeddedFloeSettings(
        dataDir, nodeId, HostPort.parse(address), HostPort.parseList(seeds), kafka, config);
  }

  /// With a listener for Kafka clients. `floe-gateway` must be on the class path.
  ///
  /// @param address `host:port`; port 0: any free one
  public EmbeddedFloeSettings withKafka(String address) {
    return new EmbeddedFloeSettings(
        dataDir, nodeId, cluster, seeds, HostPort.parse(address), config);
  }

  /// With settings of `floe` that differ from the defaults.
  public EmbeddedFloeSettings withConfig(Config overrides) {
    return new EmbeddedFloeSettings(dataDir, nodeId, cluster, seeds, kafka, overrides);
  }
}
