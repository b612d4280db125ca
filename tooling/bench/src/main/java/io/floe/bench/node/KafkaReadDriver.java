package io.floe.bench.node;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

/// Reads a topic by Kafka's consumer in a loop of its own. Runs in a JVM of its own.
public final class KafkaReadDriver {
  private KafkaReadDriver() {}

  /// Arguments: bootstrap, topic, partitions, records.
  public static void main(String[] arguments) throws Exception {
    List<TopicPartition> partitions =
        IntStream.range(0, Integer.parseInt(arguments[2]))
            .mapToObj(index -> new TopicPartition(arguments[1], index))
            .toList();
    try (KafkaConsumer<byte[], byte[]> consumer =
        new KafkaConsumer<>(
            Map.of(
                ConsumerConfig.BOOTSTRAP_SERVERS_CONFIG,
                arguments[0],
                ConsumerConfig.ENABLE_AUTO_COMMIT_CONFIG,
                false),
            new ByteArrayDeserializer(),
            new ByteArrayDeserializer())) {
      consumer.assign(partitions);
      Streams.measure(records -> read(consumer, records), Long.parseLong(arguments[3]));
    }
  }

  private static long read(KafkaConsumer<byte[], byte[]> consumer, long records) {
    consumer.seekToBeginning(consumer.assignment());
    long bytes = 0;
    for (long left = records; left > 0; ) {
      for (ConsumerRecord<byte[], byte[]> record : consumer.poll(Duration.ofSeconds(1))) {
        bytes += record.value().length;
        left--;
      }
    }
    return bytes;
  }
}
