package io.floe.server.listener;

import io.floe.actors.log.LogService;
import io.floe.actors.node.HostPort;
import io.floe.api.jobs.Job;
import io.floe.api.jobs.Pace;
import io.floe.api.limits.Limit;
import io.floe.api.metrics.Metric;
import io.floe.api.metrics.MetricSink;
import io.floe.api.metrics.RequestMetrics;
import io.floe.api.wire.Reply;
import io.floe.security.listener.LoginAttempt;
import io.floe.security.listener.LoginGate;
import io.floe.security.settings.ListenerSecurity;
import io.floe.security.settings.SecuritySettings;
import io.floe.security.tls.NodeCertificates;
import io.floe.security.tls.ReloadingTls;
import java.io.IOException;
import java.net.StandardSocketOptions;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A running native listener on a node's log.
///
/// Two threads for each connection, since a read may block on the disk and a send on the client;
/// `connections-max` bounds them. A connection that has not logged in has one thread, and the
/// [LoginGate] bounds those. One more accepts. A job tells about changed topics and closes
/// connections that are stuck.
///
/// Thread-safety: any thread.
public final class NativeServer implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(NativeServer.class);
  private static final Duration ACCEPT_PAUSE = Duration.ofMillis(100);

  /// Changes of the metadata that follow each other faster are told together.
  private static final Duration UPDATE_GAP = Duration.ofMillis(5);

  private static final Pace SWEEPS = Pace.every(Duration.ofMillis(500)).delayed();

  private final LogService node;
  private final NativeServerSettings settings;
  private final NativeListener listener;
  private final LoginGate gate;
  private final @Nullable ReloadingTls memberTls;
  private final ByteBound requestMemory;
  private final Set<ServerConnection> connections = ConcurrentHashMap.newKeySet();
  private final RequestMetrics metrics =
      new RequestMetrics(RequestLabels.LISTENER, RequestLabels.PRODUCE, RequestLabels.FETCH);
  private final LongAdder refusedConnections = new LongAdder();
  private final AtomicBoolean isUpdateDue = new AtomicBoolean();
  private final Thread accepting;
  private final Job updates;
  private int nextNumber;

  private volatile boolean isClosing;

  private NativeServer(
      LogService node,
      NativeServerSettings settings,
      NativeListener listener,
      LoginGate gate,
      @Nullable ReloadingTls memberTls) {
    this.gate = gate;
    this.memberTls = memberTls;
    this.node = node;
    this.settings = settings;
    this.listener = listener;
    this.requestMemory = new ByteBound(settings.requestMemoryBytes());
    this.accepting = new Thread(this::accept, "floe-native-accept");
    accepting.setDaemon(true);
    this.updates = node.jobs().repeat("native-tell", SWEEPS, this::sendUpdates);
  }

  /// Serves a bound listener, which the server then owns.
  ///
  /// Errors: `IllegalArgumentException` for invalid certificate files.
  public static NativeServer start(
      LogService node,
      NativeServerSettings settings,
      ListenerSecurity security,
      NativeListener listener) {
    LoginGate gate = LoginGate.start(RequestLabels.LISTENER, security, node, listener.bound());
    SecuritySettings shared = security.node();
    ReloadingTls memberTls;
    try {
      memberTls =
          shared.cluster() == null
              ? null
              : NodeCertificates.watch(node.jobs(), "native-members", shared);
    } catch (RuntimeException e) {
      gate.close();
      throw e;
    }
    NativeServer server = new NativeServer(node, settings, listener, gate, memberTls);
    node.log().onMetadataChange(server::updateSoon);
    node.metrics().register(server::collect);
    server.accepting.start();
    return server;
  }

  /// Where it listens, with the real port.
  public HostPort address() {
    return listener.address();
  }

  /// The connections that count toward `connections-max`.
  public synchronized int connections() {
    return connections.size() + gate.countedAttempts();
  }

  /// Bytes of appends that are being received or written.
  public long requestMemoryUsed() {
    return requestMemory.usedBytes();
  }

  private void collect(MetricSink sink) {
    metrics.collect(sink);
    sink.value(Metric.CONNECTIONS, connections(), RequestLabels.LISTENER);
    sink.value(
        Metric.CONNECTIONS_REJECTED_TOTAL,
        refusedConnections.doubleValue(),
        RequestLabels.LISTENER,
        "connections-max");
    sink.value(Metric.BUFFER_USED_BYTES, (double) requestMemory.usedBytes(), "native-requests");
    sink.value(
        Metric.BUFFER_LIMIT_BYTES, (double) settings.requestMemoryBytes(), "native-requests");
  }

  private void accept() {
    while (!isClosing) {
      try {
        adopt(listener.channel().accept());
      } catch (ClosedChannelException e) {
        return;
      } catch (IOException | RuntimeException | Error e) {
        // Most likely for want of file descriptors, threads or memory: time for some to be freed.
        LOG.atWarn().addKeyValue("cause", e.getMessage()).log("a connection was not accepted");
        pause(ACCEPT_PAUSE.toMillis());
      }
    }
  }

  private void adopt(SocketChannel channel) throws IOException {
    LoginAttempt attempt;
    try {
      if (isFull(connections(), channel)) {
        channel.close();
        return;
      }
      channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
      channel.setOption(StandardSocketOptions.SO_KEEPALIVE, true);
      attempt = gate.admit(channel);
    } catch (IOException e) {
      // The client went away at once: its business.
      channel.close();
      return;
    } catch (RuntimeException | Error e) {
      channel.close();
      throw e;
    }
    if (attempt != null) {
      int number = nextNumber++;
      try {
        Thread.ofPlatform()
            .daemon()
            .name("floe-native-" + number + "-login")
            .start(() -> greet(number, attempt));
      } catch (RuntimeException | Error e) {
        attempt.close();
        throw e;
      }
    }
  }

  private void greet(int number, LoginAttempt attempt) {
    try (attempt) {
      Handshake handshake =
          new Handshake(
              attempt, gate, node.security(), memberTls, metrics, settings.frameBytesMax());
      Session session = isClosing ? null : handshake.run();
      if (session != null && !serve(number, attempt, session, handshake.helloCorrelation())) {
        handshake.end(new Reply.Failed(true, "floe.native.connections-max connections are open"));
      }
    } catch (IOException e) {
      LOG.atDebug()
          .addKeyValue("cause", e.getMessage())
          .log("native connection closed before its login");
    } catch (RuntimeException | Error e) {
      LOG.atError().setCause(e).log("a native login failed");
    }
  }

  /// Returns false if there is no room for the connection.
  private synchronized boolean serve(
      int number, LoginAttempt attempt, Session session, int helloCorrelation) throws IOException {
    if (isFull(connections.size(), attempt.socket())) {
      return false;
    }
    ServerConnection[] self = new ServerConnection[1];
    ServerConnection connection =
        new ServerConnection(
            number,
            node,
            settings,
            attempt,
            session,
            requestMemory,
            metrics,
            () -> connections.remove(self[0]));
    self[0] = connection;
    if (attempt.release(session.caller(), session.login())) {
      connections.add(connection);
      try {
        connection.start(helloCorrelation);
      } catch (RuntimeException | Error e) {
        connection.close("no thread is available");
        throw e;
      }
      if (isClosing) {
        connection.close("the node stops");
      }
    }
    return true;
  }

  /// Counts and logs the refusal if there is no room for another connection.
  private synchronized boolean isFull(int open, SocketChannel client) {
    if (open < settings.connectionsMax()) {
      return false;
    }
    refusedConnections.increment();
    node.log()
        .refusals()
        .record(
            Limit.NATIVE_CONNECTIONS,
            settings.connectionsMax() + " connections are open",
            String.valueOf(client.socket().getRemoteSocketAddress()));
    return true;
  }

  private void updateSoon() {
    if (!isUpdateDue.getAndSet(true)) {
      var _ = node.jobs().after("native-tell", UPDATE_GAP, this::onUpdateDue);
    }
  }

  private void onUpdateDue() {
    isUpdateDue.set(false);
    updates.wake();
  }

  private void sendUpdates() {
    long now = System.nanoTime();
    gate.sweep(now, settings.idleTimeout());
    for (ServerConnection connection : connections) {
      connection.run(
          () -> {
            connection.followMetadata();
            connection.sweep(now);
          });
    }
  }

  private static void pause(long millis) {
    try {
      Thread.sleep(millis);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /// Stops accepting and reading, answers what is in flight for at most the shutdown timeout, and
  /// closes all connections.
  @Override
  public void close() {
    isClosing = true;
    try {
      listener.close();
    } catch (IOException e) {
      LOG.debug("close failed", e);
    }
    updates.close();
    gate.close();
    if (memberTls != null) {
      memberTls.close();
    }
    Set<ServerConnection> left = Set.copyOf(connections);
    left.forEach(ServerConnection::drain);
    long deadlineNanos = System.nanoTime() + settings.shutdownTimeout().toNanos();
    try {
      for (ServerConnection connection : left) {
        connection.join(deadlineNanos);
      }
      accepting.join(1_000);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    left.forEach(connection -> connection.close("the node stops"));
  }
}
