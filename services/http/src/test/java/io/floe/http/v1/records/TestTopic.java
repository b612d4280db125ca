package io.floe.http.v1.records;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.floe.api.Caller;
import io.floe.api.admin.AdminResult;
import io.floe.api.admin.TopicSpec;
import io.floe.http.testing.Client;
import io.floe.http.testing.Eventually;
import io.floe.http.testing.TestCluster;
import io.floe.model.NodeId;
import java.net.http.HttpRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/// A new topic on a cluster, with Kafka's clients for it.
record TestTopic(TestCluster cluster, String name, int partitions) {
  /// Returns when every partition has a leader that each of the three nodes knows.
  static TestTopic create(TestCluster cluster, int partitions, int factor, String... configs) {
    return create(cluster, partitions, factor, List.of(), configs);
  }

  private static TestTopic create(
      TestCluster cluster,
      int partitions,
      int factor,
      List<List<NodeId>> assignment,
      String... configs) {
    Map<String, String> settings = new HashMap<>();
    for (int i = 0; i < configs.length; i += 2) {
      settings.put(configs[i], configs[i + 1]);
    }
    TestTopic topic = new TestTopic(cluster, "records-" + UUID.randomUUID(), partitions);
    TopicSpec spec =
        TopicSpec.of(topic.name, partitions, factor, settings).withAssignment(assignment);
    assertThat(
            cluster
                .node(1)
                .admin()
                .createTopic(Caller.NODE, spec, false)
                .toCompletableFuture()
                .join())
        .isInstanceOf(AdminResult.Done.class);
    topic.awaitLeaders(1, 2, 3);
    return topic;
  }

  /// The replicas are assigned, so that no rebalancing moves a leader under a test.
  static TestTopic create(int partitions, String... configs) {
    List<List<NodeId>> assignment =
        IntStream.rangeClosed(1, partitions)
            .mapToObj(
                first ->
                    IntStream.range(first, first + 3).mapToObj(i -> new NodeId(i % 3 + 1)).toList())
            .toList();
    return create(TestCluster.shared(), partitions, 3, assignment, configs);
  }

  void awaitLeaders(int... nodes) {
    for (int node : nodes) {
      Eventually.holds(
          () ->
              assertThat(get(node, "/partitions").get("items"))
                  .hasSize(partitions)
                  .allMatch(each -> each.get("highWatermark").isNumber()));
    }
  }

  Client.Reply send(int node, String method, String path) {
    return cluster.client(node).send(method, "/v1/topics/" + name + path);
  }

  JsonNode get(int node, String path) {
    return send(node, "GET", path).json(200);
  }

  /// Reads the topic at a moment when no partition is changing its leader.
  JsonNode read(int node, String query) {
    AtomicReference<JsonNode> response = new AtomicReference<>();
    Eventually.holds(
        () -> {
          response.set(get(node, "/records?" + query));
          assertThat(response.get().get("unavailable")).isEmpty();
        });
    return response.get();
  }

  /// @param json with single quotes for double ones
  Client.Reply post(int node, String json) {
    return cluster
        .client(node)
        .send("POST", "/v1/topics/" + name + "/records", json.replace('\'', '"'));
  }

  Client.Reply post(int node, String query, String mediaType, byte[] body) {
    Client client = cluster.client(node);
    return client.send(
        client
            .request("/v1/topics/" + name + "/records" + query)
            .header("Content-Type", mediaType)
            .POST(HttpRequest.BodyPublishers.ofByteArray(body)));
  }

  int leader(int partition) {
    return get(1, "/partitions/" + partition).get("leader").asInt();
  }

  /// A node that must forward requests for the partition.
  int follower(int partition) {
    return leader(partition) % 3 + 1;
  }

  List<Long> highWatermarks() {
    return get(1, "/partitions").findValues("highWatermark").stream()
        .map(JsonNode::asLong)
        .toList();
  }

  ProducerRecord<byte[], byte[]> record(int partition, long timestamp, String value) {
    return new ProducerRecord<>(name, partition, timestamp, null, value.getBytes(UTF_8));
  }

  /// Produces with Kafka's producer.
  List<RecordMetadata> produce(String codec, List<ProducerRecord<byte[], byte[]>> records) {
    Map<String, Object> settings =
        Map.of(
            "bootstrap.servers",
            cluster.bootstrap(),
            "compression.type",
            codec,
            "linger.ms",
            60_000,
            "max.request.size",
            32 << 20);
    List<CompletableFuture<RecordMetadata>> results = new ArrayList<>();
    try (KafkaProducer<byte[], byte[]> producer =
        new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer())) {
      for (ProducerRecord<byte[], byte[]> record : records) {
        CompletableFuture<RecordMetadata> result = new CompletableFuture<>();
        results.add(result);
        var _ =
            producer.send(
                record,
                (metadata, failure) -> {
                  var _ =
                      failure == null
                          ? result.complete(metadata)
                          : result.completeExceptionally(failure);
                });
      }
    }
    return results.stream().map(CompletableFuture::join).toList();
  }

  /// All records by partition and offset, from Kafka's consumer.
  List<ConsumerRecord<byte[], byte[]>> consume() {
    Map<String, Object> settings =
        Map.of("bootstrap.servers", cluster.bootstrap(), "fetch.max.wait.ms", 10);
    List<TopicPartition> all =
        IntStream.range(0, partitions).mapToObj(each -> new TopicPartition(name, each)).toList();
    List<ConsumerRecord<byte[], byte[]>> records = new ArrayList<>();
    try (KafkaConsumer<byte[], byte[]> consumer =
        new KafkaConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
      consumer.assign(all);
      consumer.seekToBeginning(all);
      Map<TopicPartition, Long> ends = consumer.endOffsets(all);
      while (all.stream().anyMatch(each -> consumer.position(each) < ends.get(each))) {
        consumer.poll(Duration.ofMillis(100)).forEach(records::add);
      }
    }
    records.sort(Comparator.comparingInt(ConsumerRecord::partition));
    return records;
  }

  /// One field of each record of a response.
  static List<String> each(JsonNode response, String field) {
    List<String> values = new ArrayList<>();
    response
        .get(response.has("items") ? "items" : "records")
        .forEach(item -> values.add(item.get(field).asText()));
    return values;
  }
}
