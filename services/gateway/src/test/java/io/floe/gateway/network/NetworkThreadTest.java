package io.floe.gateway.network;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.api.limits.LimitRefusals;
import io.floe.api.security.Security;
import io.floe.gateway.GatewayFixture;
import io.floe.gateway.kafka.RawClient;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.util.Map;
import org.apache.kafka.common.network.ByteBufferSend;
import org.junit.jupiter.api.Test;

final class NetworkThreadTest {
  private int port;

  static Listener plaintext() {
    return new Listener(
        "PLAINTEXT",
        GatewayFixture.settings("").securityOf("PLAINTEXT"),
        null,
        Security.TRUSTED,
        LimitRefusals.LOG_ONLY);
  }

  private SocketServer start(RequestHandler handler) throws IOException {
    ServerSocketChannel listening =
        ServerSocketChannel.open().bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
    port = listening.socket().getLocalPort();
    SocketServer server =
        new SocketServer(
            Map.of(plaintext(), listening),
            GatewayFixture.settings("network-threads = 1").network(),
            new ResponseMemory(1 << 20),
            handler);
    server.start();
    return server;
  }

  private static void echo(Exchange exchange) {
    byte[] request = new byte[exchange.request().remaining()];
    exchange.request().get(request);
    exchange.answer(new Answer.Message(ByteBufferSend.sizePrefixed(ByteBuffer.wrap(request))));
  }

  private static void assertEchoes(RawClient client) throws IOException {
    client.sendFrame(new byte[] {7});
    assertThat(client.receiveFrame()).containsExactly(7);
  }

  @Test
  void closesOnlyTheConnectionWhoseRequestEndsInAnError() throws Exception {
    try (SocketServer server =
            start(
                exchange -> {
                  if (exchange.request().get(0) == 0) {
                    throw new StackOverflowError("of the test");
                  }
                  echo(exchange);
                });
        RawClient other = new RawClient(port);
        RawClient client = new RawClient(port)) {
      assertEchoes(other);
      client.sendFrame(new byte[] {0});
      assertThat(client.isClosedByPeer()).isTrue();
      assertEchoes(other);
      assertThat(server.requestMemoryUsed()).isZero();
    }
  }

  @Test
  void servesNewConnectionsAfterAnErrorThatIsNoConnectionsOwn() throws Exception {
    try (SocketServer _ =
        start(
            exchange -> {
              if (exchange.request().get(0) == 0) {
                exchange.onDeadline(
                    System.nanoTime(),
                    () -> {
                      throw new OutOfMemoryError("of the test");
                    });
              } else {
                echo(exchange);
              }
            })) {
      try (RawClient client = new RawClient(port)) {
        client.sendFrame(new byte[] {0});
        assertThat(client.isClosedByPeer()).isTrue();
      }
      try (RawClient client = new RawClient(port)) {
        assertEchoes(client);
      }
    }
  }
}
