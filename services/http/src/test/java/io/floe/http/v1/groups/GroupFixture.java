package io.floe.http.v1.groups;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.floe.api.Caller;
import io.floe.api.admin.AdminResult;
import io.floe.api.admin.TopicSpec;
import io.floe.http.testing.Client;
import io.floe.http.testing.Eventually;
import io.floe.http.testing.TestCluster;
import io.floe.model.NodeId;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/// Topics and groups, made with Kafka's clients.
final class GroupFixture implements AutoCloseable {
  /// Record N of each partition has this timestamp plus N minutes.
  static final long FIRST_MILLIS = System.currentTimeMillis() - Duration.ofHours(2).toMillis();

  final TestCluster cluster;
  final Admin kafka;
  private final KafkaProducer<String, String> producer;

  GroupFixture(TestCluster cluster) {
    this.cluster = cluster;
    kafka = Admin.create(Map.of("bootstrap.servers", cluster.bootstrap(), "retry.backoff.ms", 10));
    producer =
        new KafkaProducer<>(
            Map.of(
                "bootstrap.servers",
                cluster.bootstrap(),
                "linger.ms",
                60_000,
                "compression.type",
                "gzip",
                "retry.backoff.ms",
                10),
            new StringSerializer(),
            new StringSerializer());
  }

  static long timestamp(long offset) {
    return FIRST_MILLIS + offset * 60_000;
  }

  /// Node N + 1 leads partition N, which gets one batch of 10 records.
  void topic(String name, int partitions) throws Exception {
    create(
        name,
        IntStream.range(0, partitions)
            .mapToObj(
                index -> IntStream.range(index, index + 3).map(i -> i % 3 + 1).boxed().toList())
            .toList());
    fill(name, partitions);
  }

  void create(String name, List<List<Integer>> replicas) {
    TopicSpec spec =
        TopicSpec.of(name, replicas.size(), replicas.getFirst().size(), Map.of())
            .withAssignment(
                replicas.stream().map(nodes -> nodes.stream().map(NodeId::new).toList()).toList());
    assertThat(cluster.node(1).admin().createTopic(Caller.NODE, spec, false).toCompletableFuture())
        .succeedsWithin(Duration.ofMinutes(1))
        .isInstanceOf(AdminResult.Done.class);
    Eventually.holds(
        () ->
            assertThat(cluster.running())
                .allMatch(node -> cluster.node(node).log().metadata().topic(spec.id()) != null));
  }

  void fill(String topic, int partitions) throws Exception {
    List<Future<?>> sent = new ArrayList<>();
    for (int i = 0; i < 10 * partitions; i++) {
      sent.add(
          producer.send(
              new ProducerRecord<>(topic, i % partitions, timestamp(i / partitions), null, "v")));
    }
    producer.flush();
    for (Future<?> each : sent) {
      each.get();
    }
  }

  /// Commits the offsets of the first partitions.
  void commit(String group, String topic, long... offsets) throws Exception {
    Map<TopicPartition, OffsetAndMetadata> commits = new HashMap<>();
    for (int i = 0; i < offsets.length; i++) {
      commits.put(new TopicPartition(topic, i), new OffsetAndMetadata(offsets[i]));
    }
    kafka.alterConsumerGroupOffsets(group, commits).all().get();
  }

  /// As Kafka's client sees them, by `topic-partition`.
  Map<String, Long> committed(String group) throws Exception {
    return kafka
        .listConsumerGroupOffsets(group)
        .partitionsToOffsetAndMetadata()
        .get()
        .entrySet()
        .stream()
        .collect(
            Collectors.toMap(each -> each.getKey().toString(), each -> each.getValue().offset()));
  }

  /// A consumer that has joined the group and has its assignment.
  KafkaConsumer<String, String> member(String group, String protocol, String topic) {
    var consumer =
        new KafkaConsumer<>(
            Map.<String, Object>of(
                "bootstrap.servers",
                cluster.bootstrap(),
                "group.id",
                group,
                "group.protocol",
                protocol,
                "client.id",
                "reader-" + group,
                "enable.auto.commit",
                false,
                "auto.offset.reset",
                "earliest",
                "fetch.max.wait.ms",
                20,
                "retry.backoff.ms",
                10),
            new StringDeserializer(),
            new StringDeserializer());
    consumer.subscribe(List.of(topic));
    Eventually.holds(
        () -> {
          consumer.poll(Duration.ofMillis(50));
          assertThat(consumer.assignment()).isNotEmpty();
        });
    return consumer;
  }

  /// A node that has to forward requests about the group, once the offsets topic exists.
  Client otherThanCoordinator(String group) {
    NodeId coordinator = cluster.node(1).groups().admin().coordinator(group);
    return cluster.client(coordinator == null ? 1 : coordinator.value() % 3 + 1);
  }

  static String encode(String text) {
    return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
  }

  /// For each element of an array, the values of these fields with spaces between them.
  static List<String> rows(JsonNode array, String... fields) {
    List<String> rows = new ArrayList<>();
    for (JsonNode row : array) {
      rows.add(
          Arrays.stream(fields)
              .map(field -> row.get(field).asText())
              .collect(Collectors.joining(" ")));
    }
    return rows;
  }

  static void assertProblem(Client.Reply reply, int status, String code) {
    JsonNode problem = reply.json(status);
    assertThat(problem.get("type").asText()).isEqualTo("urn:floe:problem:" + code);
    assertThat(problem.get("outcome").asText()).isEqualTo("refused");
  }

  @Override
  public void close() {
    producer.close();
    kafka.close();
  }
}
