package io.floe.bench.node;

import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.kafka.ConsumerSettings;
import org.apache.pekko.kafka.Subscriptions;
import org.apache.pekko.kafka.javadsl.Consumer;
import org.apache.pekko.stream.javadsl.Sink;

/// Reads a topic as a Pekko stream by Pekko Connectors Kafka. Runs in a JVM of its own.
public final class ConnectorsDriver {
  private ConnectorsDriver() {}

  /// Arguments: bootstrap, topic, partitions, records.
  public static void main(String[] arguments) throws Exception {
    Map<TopicPartition, Long> beginnings = new HashMap<>();
    for (int i = 0; i < Integer.parseInt(arguments[2]); i++) {
      beginnings.put(new TopicPartition(arguments[1], i), 0L);
    }
    ActorSystem<Void> system = Streams.system();
    ConsumerSettings<byte[], byte[]> settings =
        ConsumerSettings.create(system, new ByteArrayDeserializer(), new ByteArrayDeserializer())
            .withBootstrapServers(arguments[0]);
    Streams.measure(
        records ->
            Consumer.plainSource(settings, Subscriptions.assignmentWithOffset(beginnings))
                .take(records)
                .map(record -> (long) record.value().length)
                .runWith(Sink.fold(0L, Long::sum), system)
                .toCompletableFuture()
                .get(),
        Long.parseLong(arguments[3]));
    system.terminate();
  }
}
