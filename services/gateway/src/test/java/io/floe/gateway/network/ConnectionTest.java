package io.floe.gateway.network;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.gateway.GatewayFixture;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.Pipe;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.network.ByteBufferSend;
import org.apache.kafka.common.network.ChannelBuilder;
import org.apache.kafka.common.network.NetworkReceive;
import org.apache.kafka.common.network.PlaintextChannelBuilder;
import org.apache.kafka.common.network.Selector;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.internals.LogContext;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class ConnectionTest {
  private final Metrics metrics = new Metrics();
  private final RequestMemory memory = new RequestMemory(1 << 20, () -> {});
  private final Selector selector =
      new Selector(60_000, metrics, Time.SYSTEM, "test", channelBuilder(), new LogContext());

  private static ChannelBuilder channelBuilder() {
    PlaintextChannelBuilder builder = new PlaintextChannelBuilder(null);
    builder.configure(Map.of());
    return builder;
  }

  @AfterEach
  void close() {
    selector.close();
    metrics.close();
  }

  private Connection connection(String settings) {
    NetworkSettings read = GatewayFixture.settings(settings).network();
    NetworkThread thread =
        new NetworkThread(
            0,
            metrics,
            memory,
            new ResponseMemory(1 << 20),
            read,
            exchange -> {},
            new ConnectionCount(1, 1));
    InetAddress client = InetAddress.getLoopbackAddress();
    Session session = Objects.requireNonNull(Session.open(NetworkThreadTest.plaintext(), client));
    return new Connection("c", session, client, thread, selector, read);
  }

  @Test
  void takesTheLastRequestOfAChannelThatTheSelectorHasForgotten() {
    Connection connection = connection("in-flight-requests-max = 2");
    for (int i = 0; i < 2; i++) {
      ByteBuffer request = memory.tryAllocate(100);
      connection.received(request).letGo();
    }
    connection.abandon();
    assertThat(memory.usedBytes()).isZero();
  }

  @Test
  void isLessPatientWithARequestWhileOthersWaitForMemory() throws Exception {
    Connection connection = connection("transfer-timeout = 30s, transfer-rate-min = 1KiB");
    NetworkReceive receive = new NetworkReceive(1 << 20, "c", memory);
    Pipe pipe = Pipe.open();
    try (Pipe.SinkChannel client = pipe.sink();
        Pipe.SourceChannel source = pipe.source()) {
      source.configureBlocking(false);
      client.write(ByteBuffer.allocate(4 + 3 * 1024).putInt(1 << 20).rewind());
      receive.readFrom(source);
      receive.readFrom(source);
    }
    assertThat(connection.sweep(0, receive, false)).isNull();
    assertThat(connection.sweep(seconds(15), receive, false)).isNull();
    assertThat(memory.tryAllocate(1)).isNull();
    assertThat(connection.sweep(seconds(15), receive, false)).contains("too slowly");
    receive.close();
    assertThat(memory.isShort()).isFalse();
  }

  @Test
  void aQuickBeginningOfAnAnswerDoesNotPayForStandingStill() throws Exception {
    Connection connection = connection("transfer-timeout = 30s, transfer-rate-min = 1KiB");
    try (ServerSocketChannel listening =
            ServerSocketChannel.open()
                .bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
        SocketChannel client = SocketChannel.open(listening.getLocalAddress())) {
      SocketChannel accepted = listening.accept();
      accepted.configureBlocking(false);
      selector.register("c", accepted);
      Exchange exchange = connection.received(memory.tryAllocate(10));
      ByteBuffer answer = ByteBuffer.allocate(8 << 20);
      exchange.answer(new Answer.Message(ByteBufferSend.sizePrefixed(answer)));
      long before = System.nanoTime();
      connection.advance();
      // What the sockets' buffers take goes out; nobody reads it.
      selector.poll(1_000);
      long begin = System.nanoTime();
      assertThat(connection.sweep(begin, null, true)).isNull();
      assertThat(connection.sweep(before + seconds(29), null, true)).isNull();
      assertThat(connection.sweep(begin + seconds(31), null, false)).isNull();
      assertThat(connection.sweep(begin + seconds(31), null, true)).contains("too slowly");
      assertThat(client.isOpen()).isTrue();
    }
  }

  private static long seconds(long seconds) {
    return TimeUnit.SECONDS.toNanos(seconds);
  }
}
