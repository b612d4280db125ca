package io.floe.gateway.walrus;

import com.typesafe.config.Config;
import io.floe.actors.log.LogService;
import io.floe.api.Caller;
import io.floe.api.jobs.Job;
import io.floe.api.jobs.Pace;
import io.floe.api.limits.Limit;
import io.floe.api.limits.LimitRefusals;
import io.floe.api.metrics.Metric;
import io.floe.api.metrics.MetricSink;
import io.floe.api.metrics.RequestMetrics;
import io.floe.api.security.Login;
import io.floe.security.listener.LoginAttempt;
import io.floe.security.listener.LoginGate;
import io.floe.security.settings.ListenerSecurity;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.net.UnknownHostException;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A running listener for the Walrus text protocol on a node's log.
///
/// Thread-safety: any thread.
public final class WalrusGateway implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(WalrusGateway.class);
  private static final String LISTENER = "walrus";
  private static final int BACKLOG = 1_024;
  private static final Pace SWEEPS = Pace.every(Duration.ofSeconds(1)).delayed();

  private static final Duration ACCEPT_PAUSE = Duration.ofMillis(100);
  private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(5);

  private final ServerSocketChannel listening;
  private final InetSocketAddress address;
  private final WalrusSettings settings;
  private final Counters counters = new Counters();
  private final RequestMetrics metrics = new RequestMetrics(LISTENER, "PUT", "GET");
  private final WalrusCommands commands;
  private final LoginGate gate;
  private final LimitRefusals refusals;
  private final Set<WalrusConnection> connections = ConcurrentHashMap.newKeySet();
  private final Thread acceptor;
  private final Job sweeper;
  private volatile boolean isClosing;

  private WalrusGateway(
      ServerSocketChannel listening,
      LogService node,
      WalrusSettings settings,
      ListenerSecurity security,
      WriterRequestHandler here)
      throws IOException {
    this.listening = listening;
    this.address = (InetSocketAddress) listening.getLocalAddress();
    this.settings = settings;
    this.refusals = node.log().refusals();
    this.commands = new WalrusCommands(node, settings, here, counters);
    this.gate = LoginGate.start(LISTENER, security, node, address);
    this.acceptor =
        Thread.ofPlatform().daemon().name("floe-walrus-acceptor").unstarted(this::accept);
    this.sweeper = node.jobs().repeat("walrus-sweep", SWEEPS, this::sweep);
  }

  /// Listens on a socket that is bound, which the gateway then owns.
  ///
  /// @param here the same node's
  public static WalrusGateway start(
      LogService node,
      WalrusSettings settings,
      ListenerSecurity security,
      WriterRequestHandler here,
      ServerSocketChannel listening)
      throws IOException {
    WalrusGateway gateway = new WalrusGateway(listening, node, settings, security, here);
    node.metrics().register(gateway::collect);
    gateway.acceptor.start();
    return gateway;
  }

  /// The block `floe.walrus.security`. Errors: `IllegalArgumentException`.
  public static ListenerSecurity security(Config config) {
    return ListenerSecurity.of(config, "floe.walrus", ListenerSecurity.Protocol.WALRUS);
  }

  /// Binds `floe.walrus.listen`.
  ///
  /// @throws IOException that names the address when it cannot be bound
  public static ServerSocketChannel bind(WalrusSettings settings) throws IOException {
    InetSocketAddress wanted = parse(settings.listen());
    if (wanted.isUnresolved()) {
      throw new UnknownHostException("floe.walrus.listen: " + settings.listen());
    }
    ServerSocketChannel channel = ServerSocketChannel.open();
    try {
      channel.bind(wanted, BACKLOG);
      return channel;
    } catch (IOException e) {
      channel.close();
      throw new IOException(
          "cannot listen for Walrus clients on " + settings.listen() + ": " + e.getMessage(), e);
    }
  }

  private static InetSocketAddress parse(String listen) throws IOException {
    int colon = listen.lastIndexOf(':');
    try {
      return new InetSocketAddress(
          listen.substring(0, Math.max(0, colon)), Integer.parseInt(listen.substring(colon + 1)));
    } catch (IllegalArgumentException e) {
      throw new IOException("floe.walrus.listen = " + listen + " is not HOST:PORT", e);
    }
  }

  /// Where it listens, with the real port.
  public InetSocketAddress boundAddress() {
    return address;
  }

  /// The connections that count toward `connections-max`.
  public synchronized int connections() {
    return connections.size() + gate.countedAttempts();
  }

  private void collect(MetricSink sink) {
    metrics.collect(sink);
    sink.value(Metric.CONNECTIONS, connections(), LISTENER);
    sink.value(
        Metric.CONNECTIONS_REJECTED_TOTAL,
        counters.refusedConnections.doubleValue(),
        LISTENER,
        "connections-max");
  }

  private void accept() {
    while (!isClosing) {
      try {
        adoptOrClose(listening.accept());
      } catch (ClosedChannelException e) {
        return;
      } catch (IOException | RuntimeException | Error e) {
        // Without this thread, clients would connect and wait in the backlog for ever.
        LOG.atWarn().addKeyValue("cause", e.toString()).log("a connection was not accepted");
        pause(ACCEPT_PAUSE);
      }
    }
  }

  private void adoptOrClose(SocketChannel channel) throws IOException {
    try {
      adopt(channel);
    } catch (IOException | RuntimeException | Error e) {
      channel.close();
      throw e;
    }
  }

  private void adopt(SocketChannel channel) throws IOException {
    if (connections() >= settings.connectionsMax()) {
      countRefusal(channel.socket().getInetAddress().getHostAddress());
      channel.close();
      return;
    }
    channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
    channel.setOption(StandardSocketOptions.SO_KEEPALIVE, true);
    LoginAttempt attempt = gate.admit(channel);
    if (attempt != null) {
      Thread.ofVirtual().name("walrus-connection").start(() -> serve(attempt));
    }
  }

  private void countRefusal(String client) {
    counters.refusedConnections.increment();
    refusals.record(
        Limit.WALRUS_CONNECTIONS, settings.connectionsMax() + " connections are open", client);
  }

  private void serve(LoginAttempt attempt) {
    WalrusConnection connection = null;
    try (attempt) {
      Login login = WalrusLogin.run(attempt, gate.settings());
      connection = login == null ? null : open(attempt, login);
      if (connection != null) {
        connection.run();
      }
    } catch (IOException e) {
      LOG.atDebug()
          .addKeyValue("cause", e.getMessage())
          .log("a Walrus connection closed before its login");
    } catch (RuntimeException | Error e) {
      LOG.atError().setCause(e).log("a Walrus connection failed");
    } finally {
      if (connection != null) {
        connections.remove(connection);
      }
    }
  }

  /// Null if there is no room for the connection, or if it came too late.
  private synchronized @Nullable WalrusConnection open(LoginAttempt attempt, Login login) {
    if (connections.size() >= settings.connectionsMax()) {
      countRefusal(attempt.caller().host());
      return null;
    }
    Caller caller = attempt.caller().withPrincipal(login.principal());
    if (isClosing || !attempt.release(caller, login)) {
      return null;
    }
    counters.connections.increment();
    WalrusConnection connection =
        new WalrusConnection(attempt, caller, commands, settings, counters, metrics, refusals);
    connections.add(connection);
    return connection;
  }

  private void sweep() {
    commands.sweep();
    long now = System.nanoTime();
    gate.sweep(now, settings.idleTimeout());
    connections.forEach(connection -> connection.sweep(now));
  }

  private static boolean pause(Duration pause) {
    try {
      Thread.sleep(pause);
      return true;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  /// Stops accepting, lets commands that are under way end within some seconds, and closes all
  /// connections. What was handed out without a receipt goes out again later.
  @Override
  public void close() {
    synchronized (this) {
      isClosing = true;
    }
    try {
      listening.close();
    } catch (IOException e) {
      LOG.atWarn().addKeyValue("cause", e.getMessage()).log("the listener was not closed");
    }
    sweeper.close();
    gate.close();
    connections.forEach(WalrusConnection::beginClose);
    long deadlineNanos = System.nanoTime() + CLOSE_TIMEOUT.toNanos();
    while (!connections.isEmpty() && System.nanoTime() - deadlineNanos < 0) {
      if (!pause(Duration.ofMillis(10))) {
        break;
      }
    }
    connections.forEach(WalrusConnection::abort);
  }
}
