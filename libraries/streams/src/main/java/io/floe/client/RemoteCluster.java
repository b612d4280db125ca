package io.floe.client;

import io.floe.actors.node.HostPort;
import io.floe.api.wire.Reply;
import io.floe.api.wire.Request;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A remote cluster: its connections, and its topic metadata, which any reachable node keeps
/// current.
///
/// One connection is the primary metadata feed. It sends a full view, then changes. When it closes,
/// another node takes over. That node may lag, so its view is published only once it has caught up;
/// the view never goes back. If calls stay misrouted while the view does not change, the primary
/// may be partitioned from the cluster. A further feed is then added, and the newest view wins.
///
/// A refused handshake fails the pending refreshes. If no other node takes the client either, it
/// connects again only when a stream asks for a refresh.
///
/// Thread-safety: any thread; nothing blocks.
final class RemoteCluster implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(RemoteCluster.class);

  /// How long calls may be misrouted before a feed is added; longer than a typical writer failover.
  private static final long MISROUTED_TIMEOUT_NANOS = Duration.ofSeconds(5).toNanos();

  private final RemoteSettings settings;
  private final Supplier<List<HostPort>> bootstrap;
  private final Connections connections;
  private final List<CompletableFuture<Void>> refreshes = new ArrayList<>();
  private volatile TopicsView view = TopicsView.EMPTY;
  private volatile String lastError = "no node has answered yet";

  /// A connection sends each change once, so it keeps one feed for its whole lifetime.
  private final Map<NodeConnection, MetadataFeed> feeds = new HashMap<>();

  private @Nullable MetadataFeed primary;
  private long misroutedVersion = Long.MIN_VALUE;
  private long misroutedSinceNanos;
  private long lastMisroutedNanos;

  /// Released when a refresh is wanted.
  private final Semaphore demand = new Semaphore(0);

  private volatile @Nullable ClientSecurityException refusal;
  private final Thread thread;
  private volatile boolean isClosed;

  /// @param bootstrap addresses to try after the nodes that the view names
  RemoteCluster(RemoteSettings settings, Supplier<List<HostPort>> bootstrap) {
    this.settings = settings;
    this.bootstrap = bootstrap;
    this.connections = new Connections(settings, null);
    this.thread = ClientThreads.start("floe-client-metadata", this::follow);
  }

  /// The newest view.
  TopicsView view() {
    return view;
  }

  Connections connections() {
    return connections;
  }

  /// Why there is no connection, if there is none.
  String lastError() {
    return lastError;
  }

  /// Why no connection is being attempted; null unless the nodes have refused this client.
  @Nullable ClientSecurityException refusal() {
    return refusal;
  }

  /// Completes when [#view] includes everything that some node knew after this call began. Waits
  /// while no node is reachable, and fails if one refuses this client.
  CompletableFuture<Void> refreshed() {
    CompletableFuture<Void> refresh = new CompletableFuture<>();
    List<MetadataFeed> now;
    synchronized (refreshes) {
      if (isClosed) {
        refresh.completeExceptionally(new ConnectionLostException("the client is closed", false));
        return refresh;
      }
      refreshes.add(refresh);
      refusal = null;
      if (demand.availablePermits() == 0) {
        demand.release();
      }
      now = List.copyOf(feeds.values());
    }
    now.forEach(each -> each.ask(false));
    return refresh;
  }

  /// Reports that a call routed by [#view] did not reach the partition's writer.
  void misrouted() {
    long now = System.nanoTime();
    long version = view.version();
    synchronized (refreshes) {
      boolean isFirst =
          version != misroutedVersion || now - lastMisroutedNanos > MISROUTED_TIMEOUT_NANOS;
      misroutedVersion = version;
      lastMisroutedNanos = now;
      if (isFirst) {
        misroutedSinceNanos = now;
      }
      if (now - misroutedSinceNanos < MISROUTED_TIMEOUT_NANOS) {
        return;
      }
      misroutedSinceNanos = now;
    }
    addFeed();
  }

  private void addFeed() {
    for (HostPort address : candidates()) {
      NodeConnection connection = connections.to(address);
      if (connection != null) {
        MetadataFeed another = new MetadataFeed(connection);
        boolean isNew;
        synchronized (refreshes) {
          isNew = feeds.putIfAbsent(connection, another) == null;
        }
        if (isNew) {
          another.ask(false);
          return;
        }
      }
    }
  }

  /// The primary feed's node, for requests that any node serves; null without one.
  @Nullable HostPort anyNode() {
    synchronized (refreshes) {
      return primary == null ? null : primary.connection.address();
    }
  }

  private void follow() {
    while (!isClosed) {
      Set<HostPort> candidates = candidates();
      if (candidates.isEmpty()) {
        lastError =
            "this member of the Pekko cluster sees no node with a native listener: it has not joined"
                + " the nodes, or they were started with --native off";
      }
      ClientSecurityException refused = null;
      for (HostPort address : candidates) {
        if (isClosed) {
          return;
        }
        NodeConnection connection = connections.to(address);
        if (connection != null) {
          MetadataFeed ended = follow(connection);
          if (ended.refusal != null || ended.hasAnswered) {
            refused = ended.refusal;
          }
        }
      }
      try {
        if (refused != null) {
          awaitDemand(refused);
        }
        Thread.sleep(ClientThreads.RETRY_BACKOFF.toMillis());
      } catch (InterruptedException e) {
        return;
      }
    }
  }

  private void awaitDemand(ClientSecurityException refused) throws InterruptedException {
    synchronized (refreshes) {
      if (!refreshes.isEmpty()) {
        return;
      }
      demand.drainPermits();
      refusal = refused;
    }
    demand.acquire();
  }

  private void failRefreshes(RuntimeException cause) {
    List<CompletableFuture<Void>> left;
    synchronized (refreshes) {
      left = List.copyOf(refreshes);
      refreshes.clear();
    }
    left.forEach(refresh -> refresh.completeExceptionally(cause));
  }

  private Set<HostPort> candidates() {
    List<HostPort> known = new ArrayList<>(view.nodes().values());
    // Not all clients of a cluster on one node.
    Collections.shuffle(known);
    Set<HostPort> candidates = new LinkedHashSet<>(known);
    List<HostPort> first = new ArrayList<>(bootstrap.get());
    Collections.shuffle(first);
    candidates.addAll(first);
    return candidates;
  }

  /// Uses a connection as the primary feed until it closes.
  private MetadataFeed follow(NodeConnection connection) {
    MetadataFeed next;
    synchronized (refreshes) {
      next = feeds.computeIfAbsent(connection, MetadataFeed::new);
      primary = next;
    }
    next.ask(false);
    try {
      next.ended.await();
    } catch (InterruptedException e) {
      connection.end("closed by the client");
    }
    synchronized (refreshes) {
      primary = null;
    }
    return next;
  }

  /// Returns false if a newer view is published already.
  private boolean publish(TopicsView received) {
    synchronized (refreshes) {
      boolean isNewest = received.version() >= view.version();
      if (isNewest) {
        view = received;
      }
      return isNewest;
    }
  }

  /// The metadata from one node. Updates arrive in order, on the connection's reader thread.
  private final class MetadataFeed {
    final NodeConnection connection;
    final CountDownLatch ended = new CountDownLatch(1);
    volatile boolean hasAnswered;
    volatile @Nullable ClientSecurityException refusal;
    private TopicsView received = TopicsView.EMPTY;
    private boolean isWaiting;

    /// Refreshes that preceded the current request. The next complete view completes them.
    private List<CompletableFuture<Void>> due = List.of();

    MetadataFeed(NodeConnection connection) {
      this.connection = connection;
    }

    void ask(boolean mayWait) {
      List<CompletableFuture<Void>> answered;
      synchronized (refreshes) {
        answered = mayWait ? List.of() : List.copyOf(refreshes);
      }
      var unused =
          connection
              .ask(new Request.Topics(mayWait))
              .whenComplete(
                  (reply, failure) -> {
                    if (reply instanceof Reply.Topics update) {
                      onUpdate(update, mayWait, answered);
                    } else {
                      lastError =
                          failure == null ? reply.toString() : String.valueOf(failure.getMessage());
                      LOG.debug("metadata request failed: {}", lastError);
                      connection.end("metadata request failed: " + lastError);
                      synchronized (refreshes) {
                        feeds.remove(connection);
                      }
                      ClientSecurityException refused = ClientErrors.refusal(failure);
                      if (refused != null && refusal == null) {
                        refusal = refused;
                        failRefreshes(refused);
                      }
                      ended.countDown();
                    }
                  });
    }

    private void onUpdate(
        Reply.Topics update, boolean wasWaiting, List<CompletableFuture<Void>> answered) {
      hasAnswered = true;
      received = received.after(update);
      List<CompletableFuture<Void>> all = new ArrayList<>(due);
      all.addAll(answered);
      // Others may have completed them.
      all.removeIf(CompletableFuture::isDone);
      due = all;
      if (!update.hasMore() && publish(received)) {
        List<CompletableFuture<Void>> complete = due;
        due = List.of();
        complete.forEach(refresh -> refresh.complete(null));
        synchronized (refreshes) {
          // This also removes refreshes that timed out.
          refreshes.removeIf(CompletableFuture::isDone);
        }
      }
      if (wasWaiting) {
        isWaiting = false;
      }
      if (!isWaiting) {
        isWaiting = true;
        ask(true);
      }
    }
  }

  @Override
  public void close() {
    synchronized (refreshes) {
      isClosed = true;
    }
    thread.interrupt();
    connections.close();
    failRefreshes(new ConnectionLostException("the client is closed", false));
  }

  @Override
  public String toString() {
    return "cluster "
        + Objects.requireNonNullElse(connections.clusterId(), "?")
        + " of "
        + settings.client();
  }
}
