package io.floe.actors.node;

import com.typesafe.config.Config;
import io.floe.api.spi.AdvertisedAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What a node is started with.
///
/// @param dataDir holds everything that the node keeps; made when it is not there
/// @param nodeId number of a new node; null = the one in the data directory, or 1 in an empty one,
///   which only a cluster of one may have
/// @param cluster where Pekko Cluster binds; port 0 = any free one
/// @param seeds first nodes of a cluster to join; empty = this node is a cluster of one
/// @param foundCluster found a new cluster even if not every seed can be asked whether it has one
/// @param data where the data plane binds (UDP); port 0 = any free one
/// @param kafka the address that clients are told; its listener belongs to the gateway
/// @param config what the user set, or the [NodeConfig] made of it
public record NodeSettings(
    Path dataDir,
    @Nullable Integer nodeId,
    HostPort cluster,
    List<HostPort> seeds,
    boolean foundCluster,
    HostPort data,
    HostPort kafka,
    Config config) {
  public NodeSettings {
    seeds = List.copyOf(seeds);
  }

  /// Where other nodes reach Pekko Cluster; port 0 = the one that it binds.
  HostPort advertisedCluster() {
    return advertised("floe.cluster").of(cluster);
  }

  /// Where other nodes reach the data plane; port 0 = the one that it binds.
  HostPort advertisedData() {
    AdvertisedAddress configured = advertised("floe.replication");
    boolean isOnClusterHost = data.isAnyAddress() || data.host().equals(cluster.host());
    return (isOnClusterHost ? configured.orHost(advertisedCluster().host()) : configured).of(data);
  }

  /// Mistakes are reported by [NodeAddresses].
  private AdvertisedAddress advertised(String section) {
    // Resolving the whole configuration takes milliseconds, so it is skipped where it can be.
    boolean hasKeys =
        config.isResolved()
            && config.hasPath(section + ".advertised-host")
            && config.hasPath(section + ".advertised-port");
    Config whole = hasKeys ? config : NodeConfig.of(config);
    return AdvertisedAddress.read(whole.getConfig(section), new ArrayList<>());
  }

  /// Whether a node has ever been started in the data directory.
  public boolean hasRun() {
    return Files.exists(dataDir.resolve(NodeIdentity.FILE));
  }

  /// Whether there are no other nodes to come to.
  boolean isAlone() {
    return seeds.stream().allMatch(advertisedCluster()::equals);
  }

  /// With the data plane on any free port of the cluster's host.
  public NodeSettings(
      Path dataDir,
      @Nullable Integer nodeId,
      HostPort cluster,
      List<HostPort> seeds,
      boolean foundCluster,
      HostPort kafka,
      Config config) {
    this(
        dataDir,
        nodeId,
        cluster,
        seeds,
        foundCluster,
        new HostPort(cluster.host(), 0),
        kafka,
        config);
  }
}
