package io.floe.cli.start;

import io.floe.adminclient.ClusterConnection;
import io.floe.adminclient.ConsumeOptions;
import io.floe.adminclient.ProduceOptions;
import io.floe.adminclient.RemoteProducer;
import io.floe.adminclient.RemoteRecords;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/// The clients of a [TrainingRun]: Kafka's idempotent producer, and a consumer in a group.
///
/// Thread-safety: one thread.
final class TrainingLoad implements AutoCloseable {
  private static final String TOPIC = "training";

  /// Enough for the code of a seal and a repair to be profiled.
  private static final int PARTITIONS = 120;

  private static final byte[] SMALL = new byte[500];

  /// Bypasses the journal.
  private static final byte[] LARGE = new byte[200_000];

  private final RemoteProducer producer;
  private final RemoteRecords consumer;

  TrainingLoad(ClusterConnection cluster) {
    var _ = cluster.topics().create(TOPIC, PARTITIONS, 3, Map.of());
    producer = cluster.producer(ProduceOptions.defaults());
    ConsumeOptions.Start earliest = new ConsumeOptions.Start.Earliest();
    consumer = cluster.consume(new ConsumeOptions(TOPIC, TOPIC, Set.of(), earliest, -1, false));
  }

  /// Writes to every partition and reads it back, at least once and until the time is over.
  void run(Duration duration) {
    long beganNanos = System.nanoTime();
    do {
      List<CompletableFuture<?>> sent = new ArrayList<>();
      for (int partition = 0; partition < PARTITIONS; partition++) {
        byte[] value = partition == 0 ? LARGE : SMALL;
        sent.add(producer.send(TOPIC, partition, null, value, List.of(), -1));
      }
      sent.forEach(CompletableFuture::join);
      for (int i = 0; i < sent.size() && consumer.hasNext(); i++) {
        var _ = consumer.next();
        consumer.processed();
      }
    } while (System.nanoTime() - beganNanos < duration.toNanos());
  }

  @Override
  public void close() {
    try (producer) {
      consumer.close();
    }
  }
}
