package io.floe.client.internal.connection;

import io.floe.actors.node.HostPort;
import io.floe.api.wire.Reply;
import io.floe.api.wire.Request;
import io.floe.client.internal.ClientThreads;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// The connections to a cluster's nodes, at most one to each address, made when something is asked.
///
/// All belong to one cluster: the first greeting says which, or whoever made this; a node of
/// another one is not talked to.
///
/// Thread-safety: any thread; nothing blocks.
final class Connections implements AutoCloseable {
  private static final long SWEEP_MILLIS = 250;
  private static final long IDLE_NANOS = Duration.ofSeconds(60).toNanos();

  private final RemoteSettings settings;
  private final Map<HostPort, NodeConnection> open = new HashMap<>();
  private @Nullable String clusterId;
  private boolean isSweeping;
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

  /// Waits for more behind an offset.
  ///
  /// @param over called once when the wait is over, however; not after a cancel. Must not block
  LogClient.Await await(HostPort address, Request.Await await, Runnable over) {
    NodeConnection connection = to(address);
    if (connection == null) {
      over.run();
      return () -> {};
    }
    int[] correlation = new int[1];
    var unused =
        connection
            .ask(await, sent -> correlation[0] = sent)
            .whenComplete((reply, failure) -> over.run());
    return () -> connection.cancel(correlation[0]);
  }

  private static CompletableFuture<Reply> closed(HostPort address) {
    return CompletableFuture.failedFuture(
        new ConnectionLostException(address + ": the client is closed, or out of sockets", false));
  }

  /// The connection to an address, made when there is none; null once this is closed.
  @Nullable NodeConnection to(HostPort address) {
    synchronized (open) {
      NodeConnection found = open.get(address);
      if (found != null || isClosed) {
        return found;
      }
      NodeConnection[] self = new NodeConnection[1];
      NodeConnection made;
      try {
        made = new NodeConnection(address, settings, this::greeted, () -> ended(address, self[0]));
      } catch (IOException e) {
        return null;
      }
      self[0] = made;
      open.put(address, made);
      made.start();
      if (!isSweeping) {
        isSweeping = true;
        ClientThreads.start("floe-client-sweep", this::sweep);
      }
      return made;
    }
  }

  private void greeted(Reply.Welcome welcome) {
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

  private void sweep() {
    while (true) {
      List<NodeConnection> all;
      synchronized (open) {
        if (open.isEmpty()) {
          isSweeping = false;
          return;
        }
        all = List.copyOf(open.values());
      }
      long now = System.nanoTime();
      for (NodeConnection connection : all) {
        connection.sweep(now, IDLE_NANOS);
      }
      try {
        Thread.sleep(SWEEP_MILLIS);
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
