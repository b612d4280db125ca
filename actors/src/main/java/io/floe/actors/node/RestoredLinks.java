package io.floe.actors.node;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.cluster.ClusterEvent.CurrentClusterState;
import org.apache.pekko.cluster.Member;
import org.apache.pekko.cluster.typed.Cluster;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Replaces Pekko's connections to a node as soon as packets reach it again.
///
/// TCP doubles its pause after each loss, so after 7 s without a link a connection is silent for 6
/// s more. That is long enough for the split-brain resolver to remove the nodes. This class
/// therefore tries to connect to each silent member, and closes the old connections when an attempt
/// succeeds after one that got no answer. A node that is only slow or paused still accepts
/// connections, and keeps them.
///
/// Thread-safety: a virtual thread for each silent member. Source: ADR 22.
final class RestoredLinks {
  private static final Logger LOG = LoggerFactory.getLogger(RestoredLinks.class);
  private static final Duration INTERVAL = Duration.ofMillis(250);
  private static final int CONNECT_MILLIS = 400;

  /// Before the next attempt on a node that answered, whose link is not the problem.
  private static final Duration ANSWERED_PAUSE = Duration.ofSeconds(5);

  /// Three missed heartbeats. The failure detector's verdict can come much later, after a link has
  /// returned: it waits for the peer timeout, and longer still if heartbeats have been irregular.
  private static final Duration SILENCE_MAX = Duration.ofSeconds(3);

  private final ActorSystem<?> system;
  private final PekkoConnections connections;
  private final Set<Address> probed = ConcurrentHashMap.newKeySet();

  private RestoredLinks(ActorSystem<?> system) {
    this.system = system;
    connections = new PekkoConnections(system);
  }

  /// Checks until the actor system ends.
  static void watch(ActorSystem<?> system) {
    RestoredLinks links = new RestoredLinks(system);
    system
        .scheduler()
        .scheduleWithFixedDelay(INTERVAL, INTERVAL, links::check, system.executionContext());
  }

  private Set<Address> silentMembers() {
    CurrentClusterState state = Cluster.get(system).state();
    Set<Address> silent = new HashSet<>();
    for (Member member : state.getMembers()) {
      if (state.unreachable().contains(member)
          || HeartbeatDetector.silence(system, member.address()).compareTo(SILENCE_MAX) > 0) {
        silent.add(member.address());
      }
    }
    return silent;
  }

  private void check() {
    for (Address peer : silentMembers()) {
      if (probed.add(peer)) {
        Thread.ofVirtual().name("floe-link-probe").start(() -> probe(peer));
      }
    }
  }

  private void probe(Address peer) {
    try {
      boolean wasDown = false;
      while (!system.getWhenTerminated().toCompletableFuture().isDone()
          && silentMembers().contains(peer)) {
        if (!isAccepting(peer)) {
          wasDown = true;
          continue;
        }
        if (wasDown) {
          wasDown = false;
          LOG.atInfo()
              .addKeyValue("address", peer.hostPort())
              .log("a node answers again; reconnecting");
          connections.close(peer);
        }
        Thread.sleep(ANSWERED_PAUSE);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      probed.remove(peer);
    }
  }

  /// Takes some time if it fails, so that the caller may repeat it at once.
  private static boolean isAccepting(Address peer) throws InterruptedException {
    try (Socket socket = new Socket()) {
      socket.connect(
          new InetSocketAddress(peer.getHost().orElseThrow(), peer.getPort().orElseThrow()),
          CONNECT_MILLIS);
      return true;
    } catch (SocketTimeoutException e) {
      return false;
    } catch (IOException e) {
      Thread.sleep(CONNECT_MILLIS);
      return false;
    }
  }
}
