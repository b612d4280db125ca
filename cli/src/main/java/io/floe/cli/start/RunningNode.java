package io.floe.cli.start;

import io.floe.actors.log.LogService;
import io.floe.actors.node.FloeNode;
import io.floe.actors.node.HostPort;
import io.floe.actors.node.NodeRejoinException;
import io.floe.actors.node.NodeStartException;
import io.floe.api.admin.Loggers;
import io.floe.api.spi.Gateway;
import io.floe.api.spi.ListenException;
import io.floe.cli.output.CommandFailure;
import io.floe.cli.output.ExitCodes;
import io.floe.cli.process.ReadyLine;
import io.floe.http.HttpSettings;
import io.floe.server.Server;
import io.floe.server.ServerSettings;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The server of `floe start`: its failures as command failures, its READY line, and its end.
///
/// Thread-safety: any thread.
public final class RunningNode implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(RunningNode.class);
  private static final Duration MEMBER_CHECK_INTERVAL = Duration.ofMillis(50);

  private final Server server;
  private final FloeNode node;
  private final ReadyLine ready;
  private final CountDownLatch ended = new CountDownLatch(1);

  private RunningNode(Server server, ReadyLine ready) {
    this.server = server;
    this.node = server.node();
    this.ready = ready;
    var _ = node.whenFailed().thenRun(ended::countDown);
  }

  /// Starts a server that has no control of the process's logging.
  public static RunningNode start(ServerSettings settings) {
    return start(settings, null);
  }

  /// Starts a server and returns when it accepts clients.
  static RunningNode start(ServerSettings settings, @Nullable Loggers loggers) {
    requireFree(settings.cluster(), settings.data());
    HttpSettings http;
    Server server;
    try {
      http = HttpSettings.of(settings.config());
      server = Server.start(settings, loggers);
    } catch (IllegalArgumentException e) {
      throw CommandFailure.usage(String.valueOf(e.getMessage()));
    } catch (NodeStartException e) {
      throw new CommandFailure(String.valueOf(e.getMessage()), e);
    } catch (ListenException e) {
      throw cannotListen(e);
    }
    if (!http.addresses().isEmpty()) {
      // The alternatives differ only in their ports.
      server.reportListener("http", http.addresses().getFirst(), http.security());
    }
    try {
      return new RunningNode(server, readyLine(server));
    } catch (IOException e) {
      server.close();
      throw new CommandFailure("the node did not start: " + e.getMessage(), e);
    }
  }

  private static ReadyLine readyLine(Server server) throws IOException {
    FloeNode node = server.node();
    return new ReadyLine(
        node.nodeId().value(),
        String.valueOf(server.listeners().kafka()),
        node.clusterAddress().toString(),
        String.valueOf(node.dataAddress()),
        node.dataDir().toRealPath().toString(),
        node.ioName(),
        Objects.toString(server.listeners().walrus(), null),
        Objects.toString(server.listeners().nativeClients(), null),
        advertised(server),
        null);
  }

  private static ReadyLine.Advertised advertised(Server server) {
    List<Gateway.KafkaListener> kafka = server.listeners().kafkaListeners();
    return new ReadyLine.Advertised(
        server.node().advertisedCluster().toString(),
        server.node().advertisedData().toString(),
        Objects.toString(server.listeners().advertisedNative(), null),
        kafka.stream()
            .map(each -> each.advertised().listener() + "://" + each.bound())
            .collect(Collectors.joining(",")),
        kafka.stream().map(each -> each.advertised().toString()).collect(Collectors.joining(",")));
  }

  /// Says which option to change before anything is made; the actor system and the transport would
  /// say it later, with a stack trace. They still do if someone takes a port in between.
  private static void requireFree(HostPort cluster, HostPort data) {
    try (ServerSocket probe = new ServerSocket()) {
      probe.setReuseAddress(true);
      probe.bind(new InetSocketAddress(cluster.host(), cluster.port()));
    } catch (IOException e) {
      throw cannotListen("--cluster", cluster, e);
    }
    try {
      new DatagramSocket(new InetSocketAddress(data.host(), data.port())).close();
    } catch (IOException e) {
      throw cannotListen("--data", data, e);
    }
  }

  static CommandFailure cannotListen(ListenException e) {
    return new CommandFailure(
        "%s (choose another by %s)".formatted(e.getMessage(), e.setting()), e);
  }

  private static CommandFailure cannotListen(String option, HostPort address, IOException cause) {
    return new CommandFailure(
        "cannot listen for other nodes on %s: %s (choose another by %s %s:PORT)"
            .formatted(address, cause.getMessage(), option, address.uriHost()),
        cause);
  }

  public ReadyLine ready() {
    return ready;
  }

  /// The settings that start this node again on the same addresses.
  ServerSettings restartSettings() {
    return server.restartSettings();
  }

  /// Waits until another node may go without harm: until all count this one as a member, the node
  /// ended, or `timeout` is over, since nobody joins while a lost node is not yet given up.
  void awaitMembership(Duration timeout) throws InterruptedException {
    long deadlineNanos = System.nanoTime() + timeout.toNanos();
    while (!node.isMember()) {
      if (ended.await(MEMBER_CHECK_INTERVAL.toMillis(), TimeUnit.MILLISECONDS)) {
        return;
      }
      if (System.nanoTime() > deadlineNanos) {
        LOG.warn("the other nodes do not count this one as a member after {}", timeout);
        return;
      }
    }
  }

  /// Waits until the node ended, and gives the exit code of the process.
  ///
  /// @throws NodeRejoinException when nothing is broken and it should start again
  int awaitEnd() throws InterruptedException {
    ended.await();
    if (!node.whenFailed().toCompletableFuture().isDone()) {
      return ExitCodes.OK;
    }
    Throwable cause = node.whenFailed().toCompletableFuture().join();
    if (cause instanceof NodeRejoinException rejoin) {
      throw rejoin;
    }
    throw new CommandFailure("the node failed and stops: " + cause.getMessage(), cause);
  }

  /// Whether the node has stopped because something is broken.
  boolean hasFailed() {
    Throwable cause = node.whenFailed().toCompletableFuture().getNow(null);
    return cause != null && !(cause instanceof NodeRejoinException);
  }

  /// Idempotent: a signal may arrive while the node is being restarted.
  @Override
  public void close() {
    server.close();
    ended.countDown();
  }

  /// The API for listeners, which checks their callers.
  LogService api() {
    return server.api();
  }

  /// The node itself, for what is not here.
  FloeNode node() {
    return node;
  }
}
