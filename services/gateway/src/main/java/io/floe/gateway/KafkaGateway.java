package io.floe.gateway;

import io.floe.actors.log.LogService;
import io.floe.actors.node.HostPort;
import io.floe.gateway.group.ConsumerGroups;
import io.floe.gateway.kafka.KafkaRequests;
import io.floe.gateway.kafka.login.LoginGate;
import io.floe.gateway.network.Listener;
import io.floe.gateway.network.ResponseMemory;
import io.floe.gateway.network.SocketServer;
import io.floe.gateway.settings.GatewaySettings;
import io.floe.security.settings.ListenerSecurity;
import io.floe.security.tls.ReloadingTls;
import java.net.InetSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The running Kafka listeners on a node's log.
///
/// The address that clients are told is the one in the node's record in the metadata, which is
/// written before the gateway starts: bind a [ListenSocket] first, register the node with
/// [ListenSocket#advertisedHost] and [ListenSocket#advertisedPort], then start.
///
/// Thread-safety: any thread.
public final class KafkaGateway implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(KafkaGateway.class);

  private final SocketServer server;
  private final KafkaRequests requests;
  private final List<ReloadingTls> certificates;
  private final InetSocketAddress address;

  private KafkaGateway(
      SocketServer server,
      KafkaRequests requests,
      List<ReloadingTls> certificates,
      InetSocketAddress address) {
    this.certificates = certificates;
    this.address = address;
    this.server = server;
    this.requests = requests;
  }

  /// Serves bound sockets, which the gateway then owns, as it does the group coordinator.
  ///
  /// Errors: `TlsFileException`.
  public static KafkaGateway start(
      LogService node, GatewaySettings settings, ConsumerGroups groups, ListenSocket... sockets) {
    ResponseMemory responseMemory = new ResponseMemory(settings.responseMemoryBytes());
    Map<Listener, ServerSocketChannel> listeners = new LinkedHashMap<>();
    List<ReloadingTls> certificates = new ArrayList<>();
    try {
      for (ListenSocket socket : sockets) {
        String name = socket.listener().name();
        ListenerSecurity security = settings.securityOf(name);
        ReloadingTls tls = null;
        if (security.tls() != null) {
          tls =
              ReloadingTls.start(
                  node.jobs(),
                  SocketServer.metricLabel(name),
                  security.tls(),
                  security.node().reloadInterval());
          certificates.add(tls);
        }
        listeners.put(
            new Listener(name, security, tls, node.security(), node.log().refusals()),
            socket.channel());
        warnIfExposed(socket, security);
      }
    } catch (RuntimeException e) {
      certificates.forEach(ReloadingTls::close);
      throw e;
    }
    certificates.forEach(node.metrics()::register);
    Set<String> names = listeners.keySet().stream().map(Listener::name).collect(Collectors.toSet());
    KafkaRequests requests = new KafkaRequests(node, settings, groups, responseMemory, names);
    SocketServer server =
        new SocketServer(listeners, settings.network(), responseMemory, new LoginGate(requests));
    node.metrics().register(server);
    server.start();
    return new KafkaGateway(server, requests, certificates, sockets[0].address());
  }

  private static void warnIfExposed(ListenSocket socket, ListenerSecurity security) {
    boolean hasLogin = security.authentication() != ListenerSecurity.Method.NONE;
    if (socket.address().getAddress().isLoopbackAddress() || (hasLogin && security.tls() != null)) {
      return;
    }
    String lacks = hasLogin ? "TLS" : security.tls() == null ? "TLS or a login" : "a login";
    LOG.atWarn()
        .addKeyValue("listener", SocketServer.metricLabel(socket.listener().name()))
        .addKeyValue(
            "address", new HostPort(socket.listener().bind().host(), socket.address().getPort()))
        .log("a Kafka listener accepts remote clients without " + lacks);
  }

  /// Where the first listener listens, with the real port.
  public InetSocketAddress boundAddress() {
    return address;
  }

  /// Connections that are open.
  public int connections() {
    return server.connections();
  }

  /// Bytes of requests that are being received or handled.
  public long requestMemoryUsed() {
    return server.requestMemoryUsed();
  }

  /// Stops accepting, answers what is in flight (waiting fetches and members of groups at once),
  /// and closes all connections, within the shutdown timeout and a little.
  @Override
  public void close() {
    requests.beginShutdown();
    server.close();
    requests.close();
    certificates.forEach(ReloadingTls::close);
  }
}
