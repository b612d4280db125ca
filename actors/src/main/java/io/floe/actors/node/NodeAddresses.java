package io.floe.actors.node;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigValueFactory;
import io.floe.api.spi.AdvertisedAddress;
import java.net.InetAddress;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Checks the addresses of a node before it starts, and reconciles its advertised cluster address
/// with `--seeds`.
///
/// Pekko identifies a node by the text of its address and drops messages that spell it otherwise. A
/// node that is listed as a seed under another spelling would wait for itself, and the others for
/// it. All nodes have the same seeds, so the node takes the seed's spelling where both certainly
/// mean the same. Where only DNS says so it refuses to start: a stale record could otherwise make
/// it the first seed, which founds a cluster.
///
/// Thread-safety: stateless. Blocks on name lookups.
final class NodeAddresses {
  private static final Logger LOG = LoggerFactory.getLogger(NodeAddresses.class);
  private static final Set<String> LOCAL_SPELLINGS = Set.of("localhost", "127.0.0.1");

  /// Looks up a host; null if it is unknown.
  @FunctionalInterface
  interface Resolver {
    @Nullable InetAddress resolve(String host);
  }

  private NodeAddresses() {}

  /// The settings with the cluster address and the seeds that the node is to use.
  ///
  /// @throws NodeStartException that names the option
  static NodeSettings check(NodeSettings settings) throws NodeStartException {
    return check(settings, NodeAddresses::lookUp);
  }

  static NodeSettings check(NodeSettings settings, Resolver resolver) throws NodeStartException {
    Config config;
    try {
      config = NodeConfig.of(settings.config());
    } catch (ConfigException e) {
      throw new NodeStartException("the configuration is wrong: " + e.getMessage(), e);
    }
    requireAdvertised(config, "floe.cluster", "--cluster", settings.cluster());
    requireAdvertised(config, "floe.replication", "--data", settings.data());
    HostPort advertised = settings.advertisedCluster();
    boolean isAdvertisedAsBound =
        config.getString(AdvertisedAddress.CLUSTER_HOST).isEmpty()
            && advertised.equals(settings.cluster());
    String option = isAdvertisedAsBound ? "--cluster" : AdvertisedAddress.CLUSTER_HOST;
    if (advertised.isAnyAddress()) {
      throw new NodeStartException(
          "--cluster: other nodes are told to connect to "
              + advertised
              + ", which is no address of one machine: set "
              + AdvertisedAddress.CLUSTER_HOST
              + " to the name or address that they reach this node at");
    }
    requirePekkoAddress(option, advertised);
    requireKnown("--cluster", settings.cluster(), resolver);
    requireKnown("--data", settings.data(), resolver);
    InetAddress own = resolver.resolve(advertised.host());
    if (own == null) {
      // Not refused: DNS may learn a container's name only after it has started.
      LOG.warn(
          "{} {}: the host is unknown; other nodes cannot connect until it resolves",
          option,
          advertised);
    }
    requireHost("floe.gateway.advertised-host", settings.kafka());

    List<HostPort> seeds = settings.seeds().stream().distinct().toList();
    List<HostPort> ownSeeds = new ArrayList<>();
    for (HostPort seed : seeds) {
      requirePekkoAddress("--seeds", seed);
      if (seed.port() == 0) {
        throw refusal("--seeds", seed, "a seed needs the port of that node's --cluster, not 0");
      }
      InetAddress resolved = resolver.resolve(seed.host());
      if (resolved == null) {
        // Not refused: a container's name appears only when it starts.
        LOG.warn("--seeds {}: the host is unknown; it is misspelt or has not started yet", seed);
      }
      boolean isOwnHost =
          seed.host().equalsIgnoreCase(advertised.host()) || (own != null && own.equals(resolved));
      if (isOwnHost && seed.port() == advertised.port()) {
        ownSeeds.add(seed);
      }
    }
    if (ownSeeds.contains(advertised)) {
      // A stale DNS record may give another seed the IP address that this node has now.
      ownSeeds.removeIf(seed -> !isCertainlySame(seed, advertised, own));
    }
    if (ownSeeds.size() > 1) {
      throw refusal("--seeds", ownSeeds.get(1), "it is the same node as " + ownSeeds.getFirst());
    }
    HostPort cluster = settings.cluster();
    if (ownSeeds.isEmpty()) {
      seeds = withBothLocalSpellings(seeds, advertised);
    } else {
      HostPort spelled = spelledAsSeed(option, advertised, ownSeeds.getFirst(), own);
      if (isAdvertisedAsBound) {
        cluster = spelled;
      } else {
        config =
            config.withValue(
                AdvertisedAddress.CLUSTER_HOST, ConfigValueFactory.fromAnyRef(spelled.host()));
      }
    }
    return new NodeSettings(
        settings.dataDir(),
        settings.nodeId(),
        cluster,
        seeds,
        settings.foundCluster(),
        settings.data(),
        settings.kafka(),
        config);
  }

  private static void requireAdvertised(Config config, String section, String option, HostPort bind)
      throws NodeStartException {
    requireHost(option, bind);
    List<String> mistakes = new ArrayList<>();
    AdvertisedAddress advertised = AdvertisedAddress.read(config.getConfig(section), mistakes);
    if (advertised.port() != 0 && bind.port() == 0) {
      mistakes.add("advertised-port needs a fixed port in " + option + ", not a free one");
    }
    if (!mistakes.isEmpty()) {
      throw new NodeStartException(section + "." + String.join("; ", mistakes));
    }
  }

  private static HostPort spelledAsSeed(
      String option, HostPort cluster, HostPort seed, @Nullable InetAddress resolved)
      throws NodeStartException {
    if (seed.equals(cluster)) {
      return cluster;
    }
    if (!isCertainlySame(seed, cluster, resolved)) {
      throw refusal(
          "--seeds",
          seed,
          "it is this node, whose " + option + " is " + cluster + "; spell both the same way");
    }
    LOG.info("{} {} is spelled {} in --seeds; this node uses that spelling", option, cluster, seed);
    return seed;
  }

  /// Of two addresses that resolve to the same IP address.
  private static boolean isCertainlySame(
      HostPort seed, HostPort cluster, @Nullable InetAddress resolved) {
    return (resolved != null && resolved.isLoopbackAddress())
        || seed.host().equalsIgnoreCase(cluster.host())
        || (seed.literal() != null && cluster.literal() != null);
  }

  /// A node that is no seed cannot know how a seed on its machine spells itself, so it asks both.
  private static List<HostPort> withBothLocalSpellings(List<HostPort> seeds, HostPort cluster) {
    List<HostPort> all = new ArrayList<>(seeds);
    for (HostPort seed : seeds) {
      HostPort respelled = new HostPort(cluster.host(), seed.port());
      if (LOCAL_SPELLINGS.contains(seed.host())
          && LOCAL_SPELLINGS.contains(cluster.host())
          && !all.contains(respelled)) {
        all.add(respelled);
      }
    }
    return all;
  }

  /// Pekko writes addresses as URIs, which allow fewer host names than DNS does.
  private static void requirePekkoAddress(String option, HostPort address)
      throws NodeStartException {
    requireOneMachine(option, address);
    if (address.host().contains("%")) {
      throw refusal(
          option,
          address,
          "an IPv6 zone means nothing to other machines; use an address without one");
    }
    try {
      var _ = new URI("pekko://" + address).parseServerAuthority();
    } catch (URISyntaxException e) {
      throw refusal(
          option,
          address,
          "a host name between nodes may have only letters, digits, '-' and '.' (no '_'), and its"
              + " last part must begin with a letter; use the IP address or another name");
    }
  }

  private static void requireOneMachine(String option, HostPort address) throws NodeStartException {
    requireHost(option, address);
    if (address.isAnyAddress()) {
      throw new NodeStartException(
          option
              + ": other nodes are told to connect to "
              + address
              + ", which is no address of one machine: use one that they reach it at");
    }
  }

  private static void requireHost(String option, HostPort address) throws NodeStartException {
    try {
      HostPort.requireHost(address.host());
    } catch (IllegalArgumentException e) {
      throw new NodeStartException(option + ": " + e.getMessage(), e);
    }
  }

  private static void requireKnown(String option, HostPort address, Resolver resolver)
      throws NodeStartException {
    if (resolver.resolve(address.host()) == null) {
      throw refusal(option, address, "the host is unknown");
    }
  }

  private static NodeStartException refusal(String option, HostPort address, String reason) {
    return new NodeStartException(option + " " + address + ": " + reason);
  }

  private static @Nullable InetAddress lookUp(String host) {
    try {
      return InetAddress.getByName(host);
    } catch (UnknownHostException e) {
      return null;
    }
  }
}
