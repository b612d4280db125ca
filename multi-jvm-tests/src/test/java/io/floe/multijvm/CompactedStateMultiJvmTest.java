package io.floe.multijvm;

import static io.floe.multijvm.Eventually.eventually;
import static java.nio.file.StandardOpenOption.APPEND;
import static org.assertj.core.api.Assertions.assertThat;

import io.floe.actors.node.FreePorts;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.streams.CloseOptions;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.kstream.Materialized;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Kafka Streams and Kafka Connect restart from topics that the node has compacted.
@Tag("full")
final class CompactedStateMultiJvmTest {

  private static final String CHANGELOG = "joiner-joined-changelog";
  private static final Nodes NODES = new Nodes();

  @TempDir static Path dir;
  private static CompactedNode node;

  private final String connect = "127.0.0.1:" + FreePorts.next();

  @BeforeAll
  static void start() throws Exception {
    NODES.open("CompactedStateMultiJvmTest");
    node = new CompactedNode(NODES, dir.resolve("node"));
  }

  @AfterAll
  static void stop() throws IOException {
    NODES.close(true);
  }

  @Test
  void kafkaStreamsRestoresAStoreFromItsCompactedChangelog() throws Exception {
    node.createTopic("parts", 1, Map.of());
    produce("a=1", "b=1", "c=1", "a=2", "b=2", "a=3", "c=delete");
    runJoiner("first", Map.of("a", "123", "b", "12", "c", "null"));

    compactAwayTombstones(CHANGELOG);
    assertThat(read(CHANGELOG)).map(ConsumerRecord::value).containsExactly("12", "123");

    produce("a=4", "b=4", "c=4");
    runJoiner("second", Map.of("a", "1234", "b", "124", "c", "4"));
  }

  /// Joins the values of each key, starting without local state, until the changelog says this.
  private static void runJoiner(String stateDirectory, Map<String, String> expected)
      throws Exception {
    StreamsBuilder builder = new StreamsBuilder();
    builder.<String, String>stream("parts")
        .groupByKey()
        .aggregate(
            () -> "",
            (_, part, joined) -> part.equals("delete") ? null : joined + part,
            Materialized.as("joined"));
    Properties config = new Properties();
    config.put("application.id", "joiner");
    config.put("bootstrap.servers", node.kafka());
    config.put("state.dir", dir.resolve(stateDirectory).toString());
    config.put("default.key.serde", Serdes.StringSerde.class);
    config.put("default.value.serde", Serdes.StringSerde.class);
    config.put("processing.guarantee", "exactly_once_v2");
    config.put("transaction.timeout.ms", 600_000);
    config.put("statestore.cache.max.bytes", 0);
    try (KafkaStreams app = new KafkaStreams(builder.build(), config)) {
      app.start();
      eventually(() -> assertThat(latest(CHANGELOG)).isEqualTo(expected));
      app.close(
          CloseOptions.groupMembershipOperation(CloseOptions.GroupMembershipOperation.LEAVE_GROUP));
    }
  }

  @Test
  void kafkaConnectRestartsFromItsCompactedTopics() throws Exception {
    node.createTopic("kept", 1, Map.of());
    node.createTopic("deleted", 1, Map.of());
    Path file = Files.createFile(dir.resolve("lines.txt"));
    try (KafkaProgram worker = worker("first-worker")) {
      configure("deleted", file, 1);
      configure("kept", file, 1);
      configure("kept", file, 2);
      for (String line : List.of("one", "two", "three")) {
        Files.writeString(file, line + "\n", APPEND);
        String position = "\"lines\":" + Files.readAllLines(file).size() + "}";
        eventually(() -> assertThat(rest("GET", "/kept/offsets", "").body()).contains(position));
      }
      eventually(() -> assertThat(rest("DELETE", "/deleted", "").statusCode()).isIn(204, 404));
      worker.stop();
    }
    List<String> copied = new ArrayList<>(read("kept").stream().map(each -> each.value()).toList());
    assertThat(copied).endsWith("one", "two", "three");

    for (String topic : List.of("connect-configs", "connect-offsets", "connect-status")) {
      int before = read(topic).size();
      compactAwayTombstones(topic);
      assertThat(read(topic))
          .hasSizeLessThan(before)
          .satisfies(
              all ->
                  assertThat(all.reversed().stream().skip(1))
                      .allMatch(record -> record.value() != null))
          .map(ConsumerRecord::key)
          .doesNotHaveDuplicates();
    }
    Files.writeString(file, "four\n", APPEND);
    copied.add("four");

    try (KafkaProgram worker = worker("second-worker")) {
      eventually(() -> assertThat(read("kept")).map(ConsumerRecord::value).endsWith("four"));
      assertThat(read("kept")).map(ConsumerRecord::value).isEqualTo(copied);
      eventually(() -> assertThat(rest("GET", "", "").body()).isEqualTo("[\"kept\"]"));
      eventually(
          () -> assertThat(rest("GET", "/kept/config", "").body()).contains("revision\":\"2\""));
      worker.stop();
    }
  }

  private KafkaProgram worker(String name) throws Exception {
    String properties =
        """
        bootstrap.servers=%s
        listeners=http://%s
        group.id=connect
        config.storage.topic=connect-configs
        config.storage.replication.factor=1
        offset.storage.topic=connect-offsets
        offset.storage.replication.factor=1
        offset.storage.partitions=1
        status.storage.topic=connect-status
        status.storage.replication.factor=1
        status.storage.partitions=1
        offset.flush.interval.ms=100
        scheduled.rebalance.max.delay.ms=0
        key.converter=org.apache.kafka.connect.storage.StringConverter
        value.converter=org.apache.kafka.connect.storage.StringConverter
        plugin.discovery=service_load
        """
            .formatted(node.kafka(), connect);
    Path config = Files.writeString(dir.resolve("worker.properties"), properties);
    KafkaProgram worker =
        KafkaProgram.application(
            dir, name, "org.apache.kafka.connect.cli.ConnectDistributed", config.toString());
    eventually(
        () ->
            assertThat(!worker.isAlive() || HttpProbe.get(connect + "/health").status() == 200)
                .as(worker.log())
                .isTrue());
    assertThat(worker.isAlive()).as(worker.log()).isTrue();
    return worker;
  }

  /// Creates or changes a connector that copies the file into the topic of its own name.
  private void configure(String name, Path file, int revision) throws Exception {
    String config =
        """
        {"connector.class": "io.floe.multijvm.LinesConnector",
         "file": "%s", "topic": "%s", "revision": "%d"}
        """
            .formatted(file, name, revision);
    // Connect refuses a change during a rebalance.
    eventually(
        () -> assertThat(rest("PUT", "/" + name + "/config", config).statusCode()).isIn(200, 201));
  }

  private HttpResponse<String> rest(String method, String path, String body) throws Exception {
    try (HttpClient client = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
      return client.send(
          HttpRequest.newBuilder(URI.create("http://" + connect + "/connectors" + path))
              .header("Content-Type", "application/json")
              .method(method, HttpRequest.BodyPublishers.ofString(body))
              .build(),
          HttpResponse.BodyHandlers.ofString());
    }
  }

  private static void compactAwayTombstones(String topic) throws Exception {
    AlterConfigOp change =
        new AlterConfigOp(new ConfigEntry("delete.retention.ms", "0"), AlterConfigOp.OpType.SET);
    try (Admin admin = node.admin()) {
      ConfigResource resource = new ConfigResource(ConfigResource.Type.TOPIC, topic);
      admin.incrementalAlterConfigs(Map.of(resource, List.of(change))).all().get();
    }
    node.compact(topic);
    node.compact(topic);
  }

  /// @param records each as `key=value`
  private static void produce(String... records) throws Exception {
    try (var producer =
        new KafkaProducer<>(
            Map.of("bootstrap.servers", node.kafka()),
            new StringSerializer(),
            new StringSerializer())) {
      for (String record : records) {
        String[] parts = record.split("=", 2);
        producer.send(new ProducerRecord<>("parts", parts[0], parts[1])).get();
      }
    }
  }

  private static Map<String, String> latest(String topic) {
    Map<String, String> latest = new TreeMap<>();
    read(topic).forEach(record -> latest.put(record.key(), String.valueOf(record.value())));
    return latest;
  }

  /// The committed records of a topic with one partition, once the topic exists.
  private static List<ConsumerRecord<String, String>> read(String topic) {
    List<ConsumerRecord<String, String>> records = new ArrayList<>();
    TopicPartition partition = new TopicPartition(topic, 0);
    try (var consumer =
        new KafkaConsumer<>(
            Map.of(
                "bootstrap.servers",
                node.kafka(),
                "isolation.level",
                "read_committed",
                "allow.auto.create.topics",
                false,
                "fetch.max.wait.ms",
                50),
            new StringDeserializer(),
            new StringDeserializer())) {
      assertThat(consumer.partitionsFor(topic)).hasSize(1);
      consumer.assign(List.of(partition));
      consumer.seek(partition, 0);
      long end = consumer.endOffsets(List.of(partition)).get(partition);
      while (consumer.position(partition) < end) {
        consumer.poll(Duration.ofMillis(100)).forEach(records::add);
      }
    }
    return records;
  }
}
