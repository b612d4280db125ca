package io.floe.bench.node;

import io.floe.bench.BenchException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.Callback;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.jspecify.annotations.Nullable;

/// Kafka clients in this process, which stay warm from round to round, on one topic of a server.
///
/// @param client the settings that connect a client
record ClientLoad(
    Server server, Map<String, Object> client, String topic, int partitions, Duration duration) {
  /// @param cpuNanos of the server's process, for each record
  record Result(double recordsPerSecond, double cpuNanos) {}

  /// @param tuning more settings of the producer
  Result produce(int recordBytes, Map<String, Object> tuning) {
    Map<String, Object> settings = new HashMap<>(client);
    settings.putAll(tuning);
    byte[] value = new byte[recordBytes];
    new SplittableRandom(1).nextBytes(value);
    AtomicReference<@Nullable Exception> failure = new AtomicReference<>();
    Callback onAnswer = (_, e) -> failure.compareAndSet(null, e);
    Result result;
    try (KafkaProducer<byte[], byte[]> producer =
        new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer())) {
      LongSupplier toEachPartition =
          () -> {
            for (int i = 0; i < partitions; i++) {
              var _ = producer.send(new ProducerRecord<>(topic, i, null, value), onAnswer);
            }
            return partitions;
          };
      // Connects, and waits for the partitions' leaders.
      var _ = toEachPartition.getAsLong();
      producer.flush();
      result = measure(toEachPartition, producer::flush);
    }
    Exception failed = failure.get();
    if (failed != null) {
      throw new BenchException("the producer failed: " + failed, failed);
    }
    return result;
  }

  /// Reads the topic again and again.
  Result fetch() {
    try (KafkaConsumer<byte[], byte[]> consumer =
        new KafkaConsumer<>(client, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
      List<TopicPartition> all =
          IntStream.range(0, partitions).mapToObj(i -> new TopicPartition(topic, i)).toList();
      consumer.assign(all);
      Map<TopicPartition, Long> ends = consumer.endOffsets(all);
      consumer.seekToBeginning(all);
      return measure(
          () -> {
            // Before the end, where a fetch would wait.
            for (TopicPartition partition : all) {
              if (consumer.position(partition) > ends.getOrDefault(partition, 0L) * 0.8) {
                consumer.seek(partition, 0);
              }
            }
            return consumer.poll(Duration.ofSeconds(1)).count();
          },
          () -> {});
    }
  }

  /// @param step returns its number of records
  private Result measure(LongSupplier step, Runnable finish) {
    Duration cpuBefore = ProcessFigures.cpu(server.pid());
    long beganNanos = System.nanoTime();
    long records = 0;
    while (System.nanoTime() - beganNanos < duration.toNanos()) {
      records += step.getAsLong();
    }
    finish.run();
    long nanos = System.nanoTime() - beganNanos;
    Duration cpu = ProcessFigures.cpu(server.pid()).minus(cpuBefore);
    return new Result(records * 1e9 / nanos, (double) cpu.toNanos() / records);
  }
}
