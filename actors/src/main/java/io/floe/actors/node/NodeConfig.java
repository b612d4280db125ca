package io.floe.actors.node;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.time.Duration;

/// The whole configuration of a node, from what the user set.
///
/// ```
///   user's settings  ▶  -Dfloe.…  ▶  floe-node.conf  ▶  reference.conf of every module
/// ```
///
/// `floe-node.conf` holds what a node wants otherwise than others who use the same libraries,
/// Floe's journal among them. Whoever starts a node passes on what the user set, or the result of
/// this; never the defaults of `reference.conf`, which would hide that file.
public final class NodeConfig {
  private static final String PEER_TIMEOUT = "floe.replication.peer-timeout";
  private static final String HEARTBEAT_PAUSE =
      "pekko.cluster.failure-detector.acceptable-heartbeat-pause";

  private NodeConfig() {}

  /// Resolved, with everything that a node and its listeners read. What is whole already stays as
  /// it is.
  public static Config of(Config user) {
    return user
        // Those for Pekko stay behind the file: they may be for another actor system.
        .withFallback(ConfigFactory.defaultOverrides().withOnlyPath("floe"))
        .withFallback(ConfigFactory.parseResources("floe-node.conf"))
        .withFallback(ConfigFactory.defaultReference())
        .resolve();
  }

  /// Makes Pekko's failure detector wait at least for the peer timeout, unless the user has changed
  /// the detector's own limit. A node counts as down when either of the two expires.
  static Config withPeerTimeoutForPekko(Config whole) {
    Duration pause = whole.getDuration(HEARTBEAT_PAUSE);
    boolean isDefault = pause.equals(ConfigFactory.defaultReference().getDuration(HEARTBEAT_PAUSE));
    return isDefault && whole.getDuration(PEER_TIMEOUT).compareTo(pause) > 0
        ? whole.withValue(HEARTBEAT_PAUSE, whole.getValue(PEER_TIMEOUT))
        : whole;
  }
}
