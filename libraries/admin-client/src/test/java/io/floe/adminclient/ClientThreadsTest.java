package io.floe.adminclient;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.metrics.KafkaMetric;
import org.apache.kafka.common.metrics.MetricsReporter;
import org.apache.kafka.common.utils.internals.KafkaThread;
import org.junit.jupiter.api.Test;

final class ClientThreadsTest {
  private static final CompletableFuture<RemoteProducer> OPENED = new CompletableFuture<>();

  /// Fails the network thread, which registers metrics for its first connection.
  public static final class FailingReporter implements MetricsReporter {
    @Override
    public void metricChange(KafkaMetric metric) {
      if (Thread.currentThread() instanceof KafkaThread) {
        OPENED.join();
        throw new NoClassDefFoundError("planted");
      }
    }

    @Override
    public void init(List<KafkaMetric> metrics) {}

    @Override
    public void metricRemoval(KafkaMetric metric) {}

    @Override
    public void configure(Map<String, ?> settings) {}

    @Override
    public void close() {}
  }

  @Test
  void anErrorInAProducersNetworkThreadIsUncaught() throws Exception {
    CompletableFuture<Throwable> uncaught = new CompletableFuture<>();
    ThreadGroup group =
        new ThreadGroup("producer") {
          @Override
          public void uncaughtException(Thread thread, Throwable thrown) {
            uncaught.complete(thrown);
          }
        };
    try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.ofLiteral("127.0.0.1"))) {
      Map<String, Object> settings =
          Map.of(
              "bootstrap.servers",
              "127.0.0.1:" + silent.getLocalPort(),
              "metric.reporters",
              FailingReporter.class.getName());

      // The network thread inherits the group.
      Thread.ofPlatform()
          .group(group)
          .start(() -> OPENED.complete(RemoteProducer.open(settings, ProduceOptions.defaults())));

      assertThat(uncaught.get(60, TimeUnit.SECONDS)).hasMessage("planted");
      OPENED.join().close();
    }
  }
}
