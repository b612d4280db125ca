package io.floe.gateway.walrus;

import com.typesafe.config.ConfigFactory;
import io.floe.actors.log.LogService;
import io.floe.api.peer.PeerRpc;
import io.floe.api.peer.PeerRpcException;
import io.floe.api.peer.PeerService;
import io.floe.gateway.GatewayLog;
import io.floe.gateway.LogFaults;
import io.floe.model.NodeId;
import io.floe.testsupport.log.MemoryLogView;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;

/// Walrus listeners on a node in memory that writes every topic ([GatewayLog#NODE]), and on other
/// nodes that see the same metadata and write none.
final class WalrusNodes implements AutoCloseable {
  static final NodeId OTHER = new NodeId(9);

  final GatewayLog log = new GatewayLog();
  final LogFaults faults = new LogFaults();
  final MemoryCursors cursors = new MemoryCursors();
  private final Map<NodeId, PeerRpc.Handler> handlers = new HashMap<>();
  private final Map<NodeId, WriterRequestHandler> sides = new HashMap<>();
  private final Map<NodeId, WalrusGateway> gateways = new HashMap<>();
  private final String config;

  /// Answers of the writer to other nodes that get lost.
  final AtomicInteger answersToLose = new AtomicInteger();

  volatile boolean isOtherLive = true;

  /// Runs before each call between the nodes.
  volatile Runnable beforeCall = () -> {};

  WalrusNodes(String config) throws IOException {
    this.config = config;
    log.register(GatewayLog.NODE, "127.0.0.1", 1);
    start(GatewayLog.NODE);
  }

  WalrusNodes() throws IOException {
    this("");
  }

  private void start(NodeId node) throws IOException {
    View view = new View(node);
    sides.put(node, WriterRequestHandler.start(view, view.peers(), view.jobs(), cursors));
    listen(node);
  }

  private void listen(NodeId node) throws IOException {
    WalrusSettings settings =
        WalrusSettings.of(
            ConfigFactory.parseString("floe.walrus { listen = \"127.0.0.1:0\"\n" + config + "\n}")
                .withFallback(ConfigFactory.defaultReference())
                .resolve());
    gateways.put(
        node,
        WalrusGateway.start(
            faults.decorate(new View(node)),
            settings,
            WalrusGateway.security(ConfigFactory.defaultReference()),
            side(node),
            WalrusGateway.bind(settings)));
  }

  /// A second node, which writes nothing.
  void startOther() throws IOException {
    log.register(OTHER, "127.0.0.1", 2);
    start(OTHER);
  }

  /// Ends the writer, whose cursors in memory are gone then, and starts another.
  void restartWriter() throws IOException {
    gateway(GatewayLog.NODE).close();
    side(GatewayLog.NODE).close();
    start(GatewayLog.NODE);
  }

  /// What a node does for clients of all nodes.
  WriterRequestHandler side(NodeId node) {
    return Objects.requireNonNull(sides.get(node));
  }

  LogService service(NodeId node) {
    return new View(node);
  }

  InetSocketAddress address(NodeId node) {
    return gateway(node).boundAddress();
  }

  private WalrusGateway gateway(NodeId node) {
    return Objects.requireNonNull(gateways.get(node));
  }

  WalrusClient client() throws IOException {
    return new WalrusClient(address(GatewayLog.NODE));
  }

  WalrusClient client(NodeId node) throws IOException {
    return new WalrusClient(address(node));
  }

  @Override
  public void close() {
    gateways.values().forEach(WalrusGateway::close);
    sides.values().forEach(WriterRequestHandler::close);
    log.close();
  }

  /// The log as one of the nodes sees it.
  private final class View extends MemoryLogView {
    private final NodeId self;

    View(NodeId self) {
      super(log, self);
      this.self = self;
    }

    @Override
    public boolean isLive(NodeId node) {
      return !node.equals(OTHER) || isOtherLive;
    }

    @Override
    public PeerRpc peers() {
      return new PeerRpc() {
        @Override
        public CompletionStage<ByteBuffer> call(
            NodeId node, PeerService service, ByteBuffer request, Duration timeout) {
          beforeCall.run();
          PeerRpc.Handler handler = handlers.get(node);
          if (handler == null) {
            return CompletableFuture.failedStage(new PeerRpcException("nobody there", true));
          }
          CompletableFuture<ByteBuffer> answer = new CompletableFuture<>();
          handler.onCall(
              self,
              request.duplicate(),
              bytes -> {
                if (node.equals(GatewayLog.NODE)
                    && !node.equals(self)
                    && answersToLose.getAndUpdate(left -> Math.max(0, left - 1)) > 0) {
                  answer.completeExceptionally(new TimeoutException("lost"));
                } else {
                  answer.complete(bytes);
                }
              });
          return answer
              .orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS)
              .exceptionally(
                  failure -> {
                    throw new PeerRpcException(failure.toString(), false);
                  });
        }

        @Override
        public void serve(PeerService service, Handler handler) {
          if (service == PeerService.WALRUS) {
            handlers.put(self, handler);
          }
        }
      };
    }
  }
}
