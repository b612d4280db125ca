package io.floe.actors.node;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.cluster.ClusterEvent;
import org.apache.pekko.cluster.typed.Cluster;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Closes Pekko's connections to a node whose name now resolves to another IP address.
///
/// A machine that vanishes resets no connection. Pekko keeps writing to it until TCP gives up,
/// which takes about 15 minutes, even after a new process has connected under the same name; that
/// process gets no answers meanwhile.
///
/// Thread-safety: one check at a time, on the blocking dispatcher. Source: ADR 22.
final class MovedPeers {
  private static final Logger LOG = LoggerFactory.getLogger(MovedPeers.class);

  private static final Duration INTERVAL = Duration.ofSeconds(1);

  private final Cluster cluster;
  private final PekkoConnections connections;
  private final Map<Address, List<InetAddress>> resolved = new HashMap<>();

  private MovedPeers(Cluster cluster, PekkoConnections connections) {
    this.cluster = cluster;
    this.connections = connections;
  }

  /// Checks until the actor system ends.
  static void watch(ActorSystem<?> system) {
    MovedPeers peers = new MovedPeers(Cluster.get(system), new PekkoConnections(system));
    system
        .scheduler()
        .scheduleWithFixedDelay(
            INTERVAL,
            INTERVAL,
            peers::check,
            system.dispatchers().lookup(DispatcherSelector.blocking()));
  }

  /// Looks up each name once, and again while its node is not a reachable member.
  private void check() {
    Set<Address> peers = connections.peers();
    resolved.keySet().retainAll(peers);
    Set<Address> reachable = reachableMembers();
    for (Address peer : peers) {
      if (!resolved.containsKey(peer) || !reachable.contains(peer)) {
        lookUp(peer);
      }
    }
  }

  private Set<Address> reachableMembers() {
    ClusterEvent.CurrentClusterState state = cluster.state();
    Set<Address> reachable = new HashSet<>();
    state.getMembers().forEach(member -> reachable.add(member.address()));
    state.getUnreachable().forEach(member -> reachable.remove(member.address()));
    return reachable;
  }

  private void lookUp(Address peer) {
    List<InetAddress> now;
    try {
      now = List.of(InetAddress.getAllByName(peer.getHost().orElseThrow()));
    } catch (UnknownHostException e) {
      return; // Between two addresses, or DNS is down.
    }
    List<InetAddress> before = resolved.put(peer, now);
    if (before != null && Collections.disjoint(before, now)) {
      LOG.atInfo()
          .addKeyValue("from", before)
          .addKeyValue("to", now)
          .log("a node has moved; reconnecting");
      connections.close(peer);
    }
  }
}
