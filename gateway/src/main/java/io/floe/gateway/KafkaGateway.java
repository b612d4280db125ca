package io.floe.gateway;

import io.floe.actors.log.LogService;
import io.floe.gateway.group.ConsumerGroups;
import io.floe.gateway.kafka.KafkaRequests;
import io.floe.gateway.network.ResponseMemory;
import io.floe.gateway.network.SocketServer;
import io.floe.gateway.settings.GatewaySettings;
import java.net.InetSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.util.LinkedHashMap;
import java.util.Map;

/// The running Kafka listeners on a node's log.
///
/// The address that clients are told is the one in the node's record in the metadata, which is
/// written before the gateway starts: bind a [ListenSocket] first, register the node with
/// [ListenSocket#advertisedHost] and [ListenSocket#advertisedPort], then start.
///
/// Thread-safety: any thread.
public final class KafkaGateway implements AutoCloseable {
  private final SocketServer server;
  private final KafkaRequests requests;
  private final InetSocketAddress address;

  private KafkaGateway(SocketServer server, KafkaRequests requests, InetSocketAddress address) {
    this.address = address;
    this.server = server;
    this.requests = requests;
  }

  /// Serves bound sockets, which the gateway then owns, as it does the group coordinator.
  public static KafkaGateway start(
      LogService node, GatewaySettings settings, ConsumerGroups groups, ListenSocket... sockets) {
    ResponseMemory responseMemory = new ResponseMemory(settings.responseMemoryBytes());
    Map<String, ServerSocketChannel> listeners = new LinkedHashMap<>();
    for (ListenSocket socket : sockets) {
      listeners.put(socket.listener().name(), socket.channel());
    }
    KafkaRequests requests =
        new KafkaRequests(node, settings, groups, responseMemory, listeners.keySet());
    SocketServer server = new SocketServer(listeners, settings.network(), responseMemory, requests);
    node.metrics().register(server);
    server.start();
    return new KafkaGateway(server, requests, sockets[0].address());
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
  }
}
