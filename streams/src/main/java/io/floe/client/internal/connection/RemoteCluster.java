package io.floe.client.internal.connection;

import io.floe.actors.node.HostPort;
import io.floe.api.wire.Reply;
import io.floe.api.wire.Request;
import io.floe.client.internal.ClientThreads;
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
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A cluster as seen from outside: its connections, and its topics, kept up to date through
/// whichever node answers.
///
/// One connection at a time is *followed*: it tells first everything, then changes. When it ends,
/// another node is followed. That node may be behind the one before; what it tells is shown only
/// once it has caught up, so that the view never goes back. When calls keep going astray though the
/// view does not change, the followed node may be cut off from the others: one more is heard then,
/// and whoever knows the newest counts.
///
/// Thread-safety: any thread; nothing blocks.
final class RemoteCluster implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(RemoteCluster.class);
  private static final Duration RETRY_PAUSE = Duration.ofMillis(100);

  /// How long calls may go astray: longer than a writer is mostly replaced in.
  private static final long ASTRAY_NANOS = Duration.ofSeconds(5).toNanos();

  private final RemoteSettings settings;
  private final Supplier<List<HostPort>> bootstrap;
  private final Connections connections;
  private final List<CompletableFuture<Void>> refreshes = new ArrayList<>();
  private volatile TopicsView view = TopicsView.NOTHING;
  private volatile String lastProblem = "no node has answered yet";

  /// All that are heard. A connection tells each change once, so it has one of them while it lasts.
  private final Map<NodeConnection, Following> tellers = new HashMap<>();

  private @Nullable Following following;
  private long astrayVersion = Long.MIN_VALUE;
  private long astraySinceNanos;
  private long astrayNanos;
  private final Thread thread;
  private volatile boolean isClosed;

  /// @param bootstrap addresses to try as long as no others are known, and when none of those
  ///   answers
  RemoteCluster(RemoteSettings settings, Supplier<List<HostPort>> bootstrap) {
    this.settings = settings;
    this.bootstrap = bootstrap;
    this.connections = new Connections(settings, null);
    this.thread = ClientThreads.start("floe-client-follow", this::follow);
  }

  /// The newest view.
  TopicsView view() {
    return view;
  }

  Connections connections() {
    return connections;
  }

  /// Why there is no connection, if there is none.
  String lastProblem() {
    return lastProblem;
  }

  /// Completes when [#view] shows all that a node knew at some moment after the call. As long as no
  /// node can be reached it waits.
  CompletableFuture<Void> refreshed() {
    CompletableFuture<Void> refresh = new CompletableFuture<>();
    List<Following> now;
    synchronized (refreshes) {
      if (isClosed) {
        refresh.completeExceptionally(new ConnectionLostException("the client is closed", false));
        return refresh;
      }
      refreshes.add(refresh);
      now = List.copyOf(tellers.values());
    }
    now.forEach(each -> each.ask(false));
    return refresh;
  }

  /// A call went where [#view] sent it, and in vain.
  void wentAstray() {
    long now = System.nanoTime();
    long version = view.version();
    synchronized (refreshes) {
      boolean isFirst = version != astrayVersion || now - astrayNanos > ASTRAY_NANOS;
      astrayVersion = version;
      astrayNanos = now;
      if (isFirst) {
        astraySinceNanos = now;
      }
      if (now - astraySinceNanos < ASTRAY_NANOS) {
        return;
      }
      astraySinceNanos = now;
    }
    hearAnother();
  }

  private void hearAnother() {
    for (HostPort address : candidates()) {
      NodeConnection connection = connections.to(address);
      if (connection != null) {
        Following another = new Following(connection);
        boolean isNew;
        synchronized (refreshes) {
          isNew = tellers.putIfAbsent(connection, another) == null;
        }
        if (isNew) {
          another.ask(false);
          return;
        }
      }
    }
  }

  /// A node to ask what any node can answer; null when none is known to be there.
  @Nullable HostPort anyNode() {
    synchronized (refreshes) {
      return following == null ? null : following.connection.address();
    }
  }

  private void follow() {
    while (!isClosed) {
      Set<HostPort> candidates = candidates();
      if (candidates.isEmpty()) {
        lastProblem =
            "this member of the Pekko cluster sees no node with a native listener: it has not joined"
                + " the nodes, or they were started with --native off";
      }
      for (HostPort address : candidates) {
        if (isClosed) {
          return;
        }
        NodeConnection connection = connections.to(address);
        if (connection != null) {
          follow(connection);
        }
      }
      try {
        Thread.sleep(RETRY_PAUSE.toMillis());
      } catch (InterruptedException e) {
        return;
      }
    }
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

  /// Until the connection ends.
  private void follow(NodeConnection connection) {
    Following next;
    synchronized (refreshes) {
      next = tellers.computeIfAbsent(connection, Following::new);
      following = next;
    }
    next.ask(false);
    try {
      next.ended.await();
    } catch (InterruptedException e) {
      connection.end("closed by the client");
    }
    synchronized (refreshes) {
      following = null;
    }
  }

  /// False when something newer is shown.
  private boolean show(TopicsView told) {
    synchronized (refreshes) {
      boolean isNewest = told.version() >= view.version();
      if (isNewest) {
        view = told;
      }
      return isNewest;
    }
  }

  /// What one node tells. Its pieces come in order, on the connection's reading thread.
  private final class Following {
    final NodeConnection connection;
    final CountDownLatch ended = new CountDownLatch(1);
    private TopicsView told = TopicsView.NOTHING;
    private boolean isWaiting;

    /// Refreshes that the next whole view completes: they were asked for before its request.
    private List<CompletableFuture<Void>> due = List.of();

    Following(NodeConnection connection) {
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
                    if (reply instanceof Reply.Topics piece) {
                      heard(piece, mayWait, answered);
                    } else {
                      lastProblem =
                          failure == null ? reply.toString() : String.valueOf(failure.getMessage());
                      LOG.debug("cannot follow: {}", lastProblem);
                      connection.end("topics are not told: " + lastProblem);
                      synchronized (refreshes) {
                        tellers.remove(connection);
                      }
                      ended.countDown();
                    }
                  });
    }

    private void heard(
        Reply.Topics piece, boolean wasWaiting, List<CompletableFuture<Void>> answered) {
      told = told.after(piece);
      List<CompletableFuture<Void>> all = new ArrayList<>(due);
      all.addAll(answered);
      // Others may have completed them.
      all.removeIf(CompletableFuture::isDone);
      due = all;
      if (!piece.hasMore() && show(told)) {
        List<CompletableFuture<Void>> complete = due;
        due = List.of();
        complete.forEach(refresh -> refresh.complete(null));
        synchronized (refreshes) {
          // Those that their callers gave up go, too.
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
    List<CompletableFuture<Void>> left;
    synchronized (refreshes) {
      isClosed = true;
      left = List.copyOf(refreshes);
      refreshes.clear();
    }
    thread.interrupt();
    connections.close();
    left.forEach(
        refresh ->
            refresh.completeExceptionally(
                new ConnectionLostException("the client is closed", false)));
  }

  @Override
  public String toString() {
    return "cluster "
        + Objects.requireNonNullElse(connections.clusterId(), "?")
        + " of "
        + settings.client();
  }
}
