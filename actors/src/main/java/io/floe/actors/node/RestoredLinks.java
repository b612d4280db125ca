package io.floe.actors.node;

import io.floe.api.jobs.Jobs;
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
/// Thread-safety: a task of the node's jobs for each silent member. Source: ADR 22.
final class RestoredLinks {
  private static final Logger LOG = LoggerFactory.getLogger(RestoredLinks.class);
  private static final String JOB = "link-probe";
  private static final Duration INTERVAL = Duration.ofMillis(250);
  private static final int CONNECT_MILLIS = 400;

  /// Before the next attempt on a node that answered, whose link is not the problem.
  private static final Duration ANSWERED_PAUSE = Duration.ofSeconds(5);

  /// Three missed heartbeats. The failure detector's verdict can come much later, after a link has
  /// returned: it waits for the peer timeout, and longer still if heartbeats have been irregular.
  private static final Duration SILENCE_MAX = Duration.ofSeconds(3);

  private final ActorSystem<?> system;
  private final Jobs jobs;
  private final PekkoConnections connections;
  private final Set<Address> probed = ConcurrentHashMap.newKeySet();

  private RestoredLinks(ActorSystem<?> system, Jobs jobs) {
    this.system = system;
    this.jobs = jobs;
    connections = new PekkoConnections(system);
  }

  /// Checks until the actor system ends.
  static void watch(ActorSystem<?> system, Jobs jobs) {
    RestoredLinks links = new RestoredLinks(system, jobs);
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
        var _ = jobs.after(JOB, Duration.ZERO, () -> probe(peer));
      }
    }
  }

  private void probe(Address peer) {
    try {
      boolean wasDown = false;
      while (!jobs.isClosed()
          && !system.getWhenTerminated().toCompletableFuture().isDone()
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
        pause(ANSWERED_PAUSE);
      }
    } finally {
      probed.remove(peer);
    }
  }

  /// Ends early when the node is closed.
  private void pause(Duration duration) {
    jobs.after(JOB, duration).exceptionally(_ -> null).join();
  }

  /// Takes some time if it fails, so that the caller may repeat it at once.
  private boolean isAccepting(Address peer) {
    try (Socket socket = new Socket()) {
      socket.connect(
          new InetSocketAddress(peer.getHost().orElseThrow(), peer.getPort().orElseThrow()),
          CONNECT_MILLIS);
      return true;
    } catch (SocketTimeoutException e) {
      return false;
    } catch (IOException e) {
      pause(Duration.ofMillis(CONNECT_MILLIS));
      return false;
    }
  }
}
