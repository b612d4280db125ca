package io.floe.client;

import io.floe.actors.node.HostPort;
import io.floe.api.wire.Reply;
import io.floe.api.wire.Request;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// The connections to a cluster's nodes: at most one per address, opened on demand.
///
/// All belong to one cluster, named by the constructor or by the first handshake. A node of another
/// cluster is rejected.
///
/// Thread-safety: any thread; nothing blocks.
final class Connections implements AutoCloseable {
  private static final long CHECK_INTERVAL_MILLIS = 250;
  private static final long IDLE_NANOS = Duration.ofSeconds(60).toNanos();

  private final RemoteSettings settings;
  private final Map<HostPort, NodeConnection> open = new HashMap<>();
  private @Nullable String clusterId;
  private boolean isChecking;
  private boolean isClosed;

  /// @param clusterId the cluster to talk to; null for the one that answers first
  Connections(RemoteSettings settings, @Nullable String clusterId) {
    this.settings = settings;
    this.clusterId = clusterId;
  }

  /// Errors: the future fails with [ConnectionLostException].
  CompletableFuture<Reply> ask(HostPort address, Request request) {
    NodeConnection connection = to(address);
    return connection == null ? closed(address) : connection.ask(request);
  }

  /// Waits for records beyond an offset.
  ///
  /// @param wake called once when the wait ends for any reason except a cancel; must not block
  LogClient.Await await(HostPort address, Request.Await await, Runnable wake) {
    NodeConnection connection = to(address);
    if (connection == null) {
      wake.run();
      return () -> {};
    }
    int[] correlation = new int[1];
    var unused =
        connection
            .ask(await, sent -> correlation[0] = sent)
            .whenComplete((reply, failure) -> wake.run());
    return () -> connection.cancel(correlation[0]);
  }

  static CompletableFuture<Reply> closed(HostPort address) {
    return CompletableFuture.failedFuture(
        new ConnectionLostException(address + ": the client is closed, or out of sockets", false));
  }

  /// The connection to an address, opened if necessary; null after [#close].
  @Nullable NodeConnection to(HostPort address) {
    synchronized (open) {
      NodeConnection found = open.get(address);
      if (found != null || isClosed) {
        return found;
      }
      NodeConnection[] self = new NodeConnection[1];
      NodeConnection created;
      try {
        created =
            new NodeConnection(
                address, settings, this::checkClusterId, () -> ended(address, self[0]));
      } catch (IOException e) {
        return null;
      }
      self[0] = created;
      open.put(address, created);
      created.start();
      if (!isChecking) {
        isChecking = true;
        ClientThreads.start("floe-client-timeouts", this::checkTimeouts);
      }
      return created;
    }
  }

  private void checkClusterId(Reply.Welcome welcome) {
    synchronized (open) {
      if (clusterId == null) {
        clusterId = welcome.clusterId();
      } else if (!clusterId.equals(welcome.clusterId())) {
        throw new IllegalStateException(
            "node "
                + welcome.node()
                + " belongs to cluster "
                + welcome.clusterId()
                + ", this client talks to "
                + clusterId);
      }
    }
  }

  /// The cluster, once a node has answered.
  @Nullable String clusterId() {
    synchronized (open) {
      return clusterId;
    }
  }

  private void ended(HostPort address, @Nullable NodeConnection connection) {
    synchronized (open) {
      if (Objects.equals(open.get(address), connection)) {
        open.remove(address);
      }
    }
  }

  private void checkTimeouts() {
    while (true) {
      List<NodeConnection> all;
      synchronized (open) {
        if (open.isEmpty()) {
          isChecking = false;
          return;
        }
        all = List.copyOf(open.values());
      }
      long now = System.nanoTime();
      for (NodeConnection connection : all) {
        connection.checkTimeouts(now, IDLE_NANOS);
      }
      try {
        Thread.sleep(CHECK_INTERVAL_MILLIS);
      } catch (InterruptedException e) {
        return;
      }
    }
  }

  @Override
  public void close() {
    List<NodeConnection> all;
    synchronized (open) {
      isClosed = true;
      all = List.copyOf(open.values());
    }
    all.forEach(connection -> connection.end("closed by the client"));
  }
}
