package io.floe.client;

import static io.floe.testsupport.Waits.failureOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.floe.server.listener.NativeServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.Done;
import org.apache.pekko.stream.javadsl.Sink;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Every claim about groups, over TCP.
final class RemoteGroupSourceTest extends GroupSourceTest {
  private @Nullable NativeServer server;

  @Override
  ClientLog open() throws Exception {
    NativeServer serving = Remote.serve(log, "");
    server = serving;
    log.nativeAddress = serving.address();
    return Remote.client().connectTo(serving.address().toString());
  }

  @Test
  void failsWhenNoNodeAnswersAsItStarts() throws IOException {
    // Bound but not listening: connections are refused, and nobody else can take the port.
    try (SocketChannel reserved =
            SocketChannel.open().bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
        ClientLog nobody =
            Remote.client()
                .withAnswerTimeout(Duration.ofMillis(200))
                .connectTo("127.0.0.1:" + reserved.socket().getLocalPort())) {
      ConsumerSettings<String, String> settings =
          ConsumerSettings.create(system, nobody, Deserializer.string(), Deserializer.string())
              .withGroupId("g");
      CompletionStage<Done> end =
          Consumer.committableSource(settings, Subscriptions.topics(TOPIC))
              .runWith(Sink.ignore(), system);
      assertThat(failureOf(end, IllegalStateException.class))
          .hasMessageContaining("no node answered within");
    }
  }

  @AfterEach
  void closeBoth() {
    client.close();
    if (server != null) {
      server.close();
    }
  }
}
