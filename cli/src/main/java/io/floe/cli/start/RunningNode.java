package io.floe.cli.start;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigValueFactory;
import io.floe.actors.node.FloeNode;
import io.floe.actors.node.HostPort;
import io.floe.actors.node.NodeRejoinException;
import io.floe.actors.node.NodeSettings;
import io.floe.actors.node.NodeStartException;
import io.floe.cli.output.CommandFailure;
import io.floe.cli.output.ExitCodes;
import io.floe.cli.process.ReadyLine;
import io.floe.gateway.GatewaySettings;
import io.floe.gateway.KafkaGateway;
import io.floe.gateway.ListenSocket;
import io.floe.gateway.group.ConsumerGroups;
import io.floe.gateway.group.GroupSettings;
import io.floe.gateway.walrus.WalrusGateway;
import io.floe.gateway.walrus.WalrusSettings;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.UnknownHostException;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A node in this process: the log and its Kafka listener, started and stopped in the right order.
///
/// Thread-safety: any thread.
public final class RunningNode implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(RunningNode.class);
  private static final Duration MEMBER_LOOK = Duration.ofMillis(50);

  private final FloeNode node;
  private final KafkaGateway gateway;
  private final @Nullable WalrusGateway walrus;
  private final @Nullable NativeEdge nativeEdge;
  private final ReadyLine ready;
  private final CountDownLatch ended = new CountDownLatch(1);
  private boolean isClosed;

  private RunningNode(
      FloeNode node,
      KafkaGateway gateway,
      @Nullable WalrusGateway walrus,
      @Nullable NativeEdge nativeEdge,
      ReadyLine ready) {
    this.node = node;
    this.gateway = gateway;
    this.walrus = walrus;
    this.nativeEdge = nativeEdge;
    this.ready = ready;
    node.whenFailed()
        .whenComplete(
            (cause, _) -> {
              if (cause != null) {
                ended.countDown();
              }
            });
  }

  /// Starts one; returns when it accepts clients.
  ///
  /// @param nativeClients as `floe.native.listen`, which it overrides unless it is null
  public static RunningNode start(
      Path dataDir,
      @Nullable Integer nodeId,
      HostPort cluster,
      List<HostPort> seeds,
      boolean foundCluster,
      HostPort data,
      @Nullable HostPort kafka,
      @Nullable HostPort walrus,
      @Nullable String nativeClients,
      Config config) {
    Config withListener = config;
    if (kafka != null) {
      withListener =
          config
              .withValue("floe.gateway.listen-host", ConfigValueFactory.fromAnyRef(kafka.host()))
              .withValue("floe.gateway.listen-port", ConfigValueFactory.fromAnyRef(kafka.port()));
    }
    if (walrus != null) {
      withListener =
          withListener.withValue(
              "floe.walrus.listen", ConfigValueFactory.fromAnyRef(walrus.toString()));
    }
    if (nativeClients != null) {
      withListener =
          withListener.withValue(NativeEdge.LISTEN, ConfigValueFactory.fromAnyRef(nativeClients));
    }
    HostPort nativeAddress = NativeEdge.wanted(withListener, cluster);
    GatewaySettings settings;
    WalrusSettings walrusSettings;
    GroupSettings groupSettings;
    try {
      settings = GatewaySettings.of(withListener);
      walrusSettings = WalrusSettings.of(withListener);
      groupSettings = GroupSettings.of(withListener);
    } catch (IllegalArgumentException e) {
      throw CommandFailure.usage(String.valueOf(e.getMessage()));
    }
    requireFree(cluster, data);
    // Bound before the node registers itself, which needs the real port; served when it is ready.
    ListenSocket socket = bind(settings);
    ServerSocketChannel walrusSocket = null;
    NativeEdge nativeEdge = null;
    FloeNode node = null;
    try {
      walrusSocket = walrusSettings.isOn() ? bind(walrusSettings) : null;
      if (nativeAddress != null) {
        nativeEdge = NativeEdge.bind(nativeAddress, withListener);
        withListener = nativeEdge.advertised(withListener);
      }
      HostPort advertised = new HostPort(socket.advertisedHost(), socket.advertisedPort());
      node =
          FloeNode.start(
              new NodeSettings(
                  dataDir, nodeId, cluster, seeds, foundCluster, data, advertised, withListener));
      ConsumerGroups groups = ConsumerGroups.start(node.log(), groupSettings);
      KafkaGateway gateway = KafkaGateway.start(node.log(), settings, groups, socket);
      WalrusGateway walrusGateway =
          walrusSocket == null
              ? null
              : WalrusGateway.start(node.log(), walrusSettings, groups.cursors(), walrusSocket);
      ReadyLine ready =
          new ReadyLine(
              node.nodeId().value(),
              new HostPort(settings.listenHost(), socket.address().getPort()).toString(),
              node.clusterAddress().toString(),
              String.valueOf(node.dataAddress()),
              dataDir.toRealPath().toString(),
              node.ioName(),
              walrusGateway == null ? null : text(walrusGateway.boundAddress()),
              nativeEdge == null ? null : nativeEdge.address().toString());
      if (nativeEdge != null) {
        nativeEdge.serve(node.log());
      }
      return new RunningNode(node, gateway, walrusGateway, nativeEdge, ready);
    } catch (NodeStartException e) {
      close(socket, walrusSocket, nativeEdge, node);
      throw new CommandFailure(String.valueOf(e.getMessage()), e);
    } catch (IOException e) {
      close(socket, walrusSocket, nativeEdge, node);
      throw new CommandFailure("the node did not start: " + e.getMessage(), e);
    } catch (RuntimeException e) {
      close(socket, walrusSocket, nativeEdge, node);
      throw e;
    }
  }

  private static String text(InetSocketAddress address) {
    return new HostPort(address.getHostString(), address.getPort()).toString();
  }

  private static ListenSocket bind(GatewaySettings settings) {
    try {
      return ListenSocket.bind(settings);
    } catch (IOException e) {
      String host = new HostPort(settings.listenHost(), 0).uriHost();
      String reason = e instanceof UnknownHostException ? ": the host is unknown" : "";
      throw new CommandFailure(
          e.getMessage() + reason + " (choose another by --kafka " + host + ":PORT)", e);
    }
  }

  private static ServerSocketChannel bind(WalrusSettings settings) {
    try {
      return WalrusGateway.bind(settings);
    } catch (IOException e) {
      String reason = e instanceof UnknownHostException ? ": the host is unknown" : "";
      throw new CommandFailure(
          e.getMessage() + reason + " (choose another by --walrus HOST:PORT)", e);
    }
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

  private static CommandFailure cannotListen(String option, HostPort address, IOException cause) {
    return new CommandFailure(
        "cannot listen for other nodes on %s: %s (choose another by %s %s:PORT)"
            .formatted(address, cause.getMessage(), option, address.uriHost()),
        cause);
  }

  private static void close(
      ListenSocket socket,
      @Nullable ServerSocketChannel walrus,
      @Nullable NativeEdge nativeEdge,
      @Nullable FloeNode node) {
    if (nativeEdge != null) {
      nativeEdge.close();
    }
    if (node != null) {
      node.close();
    }
    try {
      socket.close();
      if (walrus != null) {
        walrus.close();
      }
    } catch (IOException e) {
      // The process ends anyway; the first failure is the one to tell.
    }
  }

  public ReadyLine ready() {
    return ready;
  }

  /// Waits until another node may go without harm: until all count this one as a member, the node
  /// ended, or `timeout` is over, since nobody joins while a lost node is not yet given up.
  void awaitMembership(Duration timeout) throws InterruptedException {
    long deadlineNanos = System.nanoTime() + timeout.toNanos();
    while (!node.isMember()) {
      if (ended.await(MEMBER_LOOK.toMillis(), TimeUnit.MILLISECONDS)) {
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

  /// Does nothing the second time: a stop may come while the node is being replaced.
  @Override
  public synchronized void close() {
    if (isClosed) {
      return;
    }
    isClosed = true;
    node.closeAfter(this::closeListeners);
    ended.countDown();
  }

  private void closeListeners() {
    if (walrus != null) {
      walrus.close();
    }
    gateway.close();
    if (nativeEdge != null) {
      nativeEdge.close();
    }
  }

  /// The node itself, for what is not here.
  FloeNode node() {
    return node;
  }
}
