package io.floe.http.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.api.Caller;
import io.floe.api.admin.AdminResult;
import io.floe.api.admin.TopicSpec;
import io.floe.http.testing.Eventually;
import io.floe.http.testing.TestCluster;
import io.floe.model.PartitionId;
import io.floe.model.TopicId;
import java.time.Duration;
import java.util.ArrayList;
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
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/// A topic of a test, and Kafka clients for it.
record Traffic(TestCluster cluster, String topic, TopicId id, int partitions) {
  /// Returns when every node knows the topic.
  static Traffic create(
      TestCluster cluster, String topic, int partitions, Map<String, String> configs) {
    TopicSpec spec = TopicSpec.of(topic, partitions, 3, configs);
    assertThat(cluster.node(1).admin().createTopic(Caller.NODE, spec, false).toCompletableFuture().join())
        .isInstanceOf(AdminResult.Done.class);
    Eventually.holds(
        () ->
            assertThat(cluster.running())
                .allMatch(node -> cluster.node(node).log().metadata().topic(spec.id()) != null));
    return new Traffic(cluster, topic, spec.id(), partitions);
  }

  PartitionId partition(int index) {
    return new PartitionId(id, index);
  }

  int leader(int index) {
    return cluster.node(cluster.running().getFirst()).log().metadata().partition(partition(index)).last().writer().node().value();
  }

  /// Spreads the records over the partitions.
  ///
  /// @return the bytes of the batches, as the producer has counted them
  double produce(int records, int valueBytes) throws InterruptedException, ExecutionException {
    Map<String, Object> settings = Map.of("bootstrap.servers", cluster.bootstrap());
    try (var producer =
        new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer())) {
      List<Future<?>> sent = new ArrayList<>();
      for (int i = 0; i < records; i++) {
        sent.add(producer.send(new ProducerRecord<>(topic, i % partitions, null, new byte[valueBytes])));
      }
      for (Future<?> each : sent) {
        each.get();
      }
      return producer.metrics().entrySet().stream()
          .filter(each -> each.getKey().group().equals("producer-topic-metrics"))
          .filter(each -> each.getKey().name().equals("byte-total"))
          .mapToDouble(each -> (Double) each.getValue().metricValue())
          .sum();
    }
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
        IntStream.range(0, partitions).mapToObj(index -> new TopicPartition(topic, index)).toList());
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
