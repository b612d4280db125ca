package io.floe.http.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.api.Caller;
import io.floe.api.admin.AdminResult;
import io.floe.api.admin.TopicSpec;
import io.floe.http.testing.Eventually;
import io.floe.http.testing.TestCluster;
import io.floe.model.NodeId;
import io.floe.model.PartitionId;
import io.floe.model.TopicId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/// A topic of a test, and Kafka clients for it.
record Traffic(TestCluster cluster, String topic, TopicId id, int partitions) {
  /// Returns when every node knows the topic. Its replicas are assigned, so that no rebalancing
  /// moves a leader under a client, which might then read a batch twice.
  static Traffic create(
      TestCluster cluster, String topic, int partitions, Map<String, String> configs) {
    List<List<NodeId>> replicas =
        IntStream.range(0, partitions)
            .mapToObj(
                index ->
                    IntStream.range(index, index + 3).mapToObj(i -> new NodeId(i % 3 + 1)).toList())
            .toList();
    TopicSpec spec = TopicSpec.of(topic, partitions, 3, configs).withAssignment(replicas);
    assertThat(
            cluster
                .node(1)
                .admin()
                .createTopic(Caller.NODE, spec, false)
                .toCompletableFuture()
                .join())
        .isInstanceOf(AdminResult.Done.class);
    Eventually.holds(
        () ->
            assertThat(cluster.running())
                .allMatch(node -> cluster.node(node).log().metadata().topic(spec.id()) != null));
    Traffic traffic = new Traffic(cluster, topic, spec.id(), partitions);
    Eventually.holds(() -> assertThat(IntStream.range(0, partitions)).allMatch(traffic::isServed));
    return traffic;
  }

  private boolean isServed(int index) {
    return cluster.node(leader(index)).log().partition(Caller.NODE, partition(index)) != null;
  }

  PartitionId partition(int index) {
    return new PartitionId(id, index);
  }

  int leader(int index) {
    return index % 3 + 1;
  }

  /// Sends one batch to each partition.
  ///
  /// @return the bytes of the batches, as Kafka encodes them
  double produce(int recordsPerBatch, int valueBytes)
      throws InterruptedException, ExecutionException {
    Map<String, Object> settings =
        Map.of(
            "bootstrap.servers", cluster.bootstrap(), "linger.ms", 60_000, "batch.size", 1 << 20);
    SimpleRecord[] batch = new SimpleRecord[recordsPerBatch];
    long now = System.currentTimeMillis();
    byte[] value = new byte[valueBytes];
    Arrays.fill(batch, new SimpleRecord(now, value));
    try (var producer =
        new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer())) {
      List<Future<?>> sent = new ArrayList<>();
      for (int i = 0; i < recordsPerBatch * partitions; i++) {
        sent.add(producer.send(new ProducerRecord<>(topic, i % partitions, now, null, value)));
      }
      producer.flush();
      for (Future<?> each : sent) {
        each.get();
      }
    }
    return partitions * MemoryRecords.withRecords(Compression.NONE, batch).sizeInBytes();
  }

  /// A consumer of all partitions, from their beginning.
  KafkaConsumer<byte[], byte[]> consumer(Map<String, Object> more) {
    Map<String, Object> settings = new HashMap<>(more);
    settings.put("bootstrap.servers", cluster.bootstrap());
    settings.put("auto.offset.reset", "earliest");
    settings.put("fetch.max.wait.ms", 20);
    var consumer =
        new KafkaConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer());
    consumer.assign(
        IntStream.range(0, partitions)
            .mapToObj(index -> new TopicPartition(topic, index))
            .toList());
    return consumer;
  }

  static void read(KafkaConsumer<?, ?> consumer, int records) {
    AtomicInteger read = new AtomicInteger();
    Eventually.holds(
        () ->
            assertThat(read.addAndGet(consumer.poll(Duration.ofSeconds(1)).count()))
                .isEqualTo(records));
  }
}
