package io.floe.client;

import static io.floe.testsupport.Waits.failureOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.floe.server.listener.NativeServer;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.Done;
import org.apache.pekko.stream.javadsl.Source;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Every claim about producers, over TCP.
final class RemoteProducerTest extends ProducerTest {
  private @Nullable NativeServer server;

  @Override
  ClientLog open() throws Exception {
    NativeServer serving = Remote.serve(log, "");
    server = serving;
    log.nativeAddress = serving.address();
    return Remote.client().connectTo(serving.address().toString());
  }

  /// It asks for what it needs until its answer timeout.
  @Override
  ClientLog impatient() {
    client.close();
    return Remote.client()
        .withAnswerTimeout(Duration.ofMillis(200))
        .connectTo(Objects.requireNonNull(log.nativeAddress).toString());
  }

  /// The node would end the connection for it, again and again.
  @Test
  void refusesABatchForWhichTheNodeTakesNoFrame() throws Exception {
    log.create(TOPIC, 1);
    try (NativeServer small =
            Remote.serve(
                log, "floe.native.batch-bytes-max = 1KiB, floe.native.frame-bytes-max = 2KiB");
        ClientLog toIt = connectToOnly(small)) {
      ProducerSettings<String, String> settings =
          ProducerSettings.create(system, toIt, Serializer.string(), Serializer.string());
      CompletionStage<Done> end =
          Source.single(ProducerRecord.<String, String>of(TOPIC, "x".repeat(3_000)))
              .runWith(Producer.plainSink(settings), system);
      assertThat(failureOf(end, ProducerException.class))
          .hasMessageContaining("the node's limit is 2048");
    }
  }

  /// A client learns the node's address when it connects, so the address has to change first.
  private ClientLog connectToOnly(NativeServer target) {
    log.nativeAddress = target.address();
    return Remote.client().connectTo(target.address().toString());
  }

  @AfterEach
  void closeBoth() {
    client.close();
    if (server != null) {
      server.close();
    }
  }
}
