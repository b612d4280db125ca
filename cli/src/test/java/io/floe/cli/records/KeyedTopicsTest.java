package io.floe.cli.records;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.floe.api.Caller;
import io.floe.cli.CommandRun;
import io.floe.cli.RoutedCluster;
import io.floe.model.PartitionId;
import io.floe.model.keys.KeyQuery;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Reads by key and versions on one node, with Kafka's clients, the command line and HTTP.
final class KeyedTopicsTest {
  private static final String SETTINGS =
      "floe.transactions.partitions = 1\nfloe.compaction.check-interval = 100 ms\nfloe.mirror.sync-interval = 200 ms";
  private static final Duration WAIT = Duration.ofSeconds(30);

  @TempDir static Path directory;
  private static RoutedCluster cluster;

  private final String topic = "keys-" + UUID.randomUUID();
  private final KafkaProducer<String, String> producer = producer(Map.of());

  @BeforeAll
  static void start() {
    cluster = RoutedCluster.of(1, SETTINGS);
  }

  @AfterEach
  void closeProducer() {
    producer.close();
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  private static KafkaProducer<String, String> producer(Map<String, Object> more) {
    Map<String, Object> settings =
        new HashMap<>(
            Map.of(
                "bootstrap.servers",
                cluster.bootstrap(),
                "linger.ms",
                0,
                "max.request.size",
                4 << 20));
    settings.putAll(more);
    return new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
  }

  private CommandRun floe(RoutedCluster on, String line) {
    try {
      return CommandRun.of(
          directory, (line.replace("TOPIC", topic) + " -b " + on.bootstrap()).split(" "));
    } catch (IOException | InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }

  private String ok(String line) {
    CommandRun run = floe(cluster, line);
    assertThat(run.exitCode()).as(run.toString()).isZero();
    return run.out();
  }

  private void fails(String line, String message) {
    CommandRun run = floe(cluster, line);
    assertThat(run.exitCode()).as(run.toString()).isIn(1, 2);
    assertThat(run.err()).contains(message);
  }

  private ProducerRecord<String, String> record(
      Integer partition, String key, String value, String headers) {
    ProducerRecord<String, String> record = new ProducerRecord<>(topic, partition, key, value);
    Stream.of(headers.split(" ", -1))
        .filter(header -> !header.isEmpty())
        .map(header -> header.split("=", 2))
        .forEach(
            header ->
                record
                    .headers()
                    .add(header[0], header.length == 1 ? null : header[1].getBytes(UTF_8)));
    return record;
  }

  private RecordMetadata send(String key, String value, String headers) throws Exception {
    return producer.send(record(null, key, value, headers)).get();
  }

  private JsonNode get(String query) {
    return cluster.client(1).get("/v1/topics/" + topic + "/keys?" + query);
  }

  @Test
  void storesARecordOnlyAfterItsKeysLastVersion() throws Exception {
    ok("topic create TOPIC --partitions 3 -c floe.keys=versioned");
    send("a7", "opened", "floe.version=1");
    assertThatThrownBy(() -> send("a7", "again", "floe.version=1"))
        .cause()
        .isInstanceOf(InvalidRecordException.class)
        .hasMessageContaining("follows version 0, but its key is at version 1");
    assertThatThrownBy(() -> send("b", "early", "floe.version=2"))
        .hasMessageContaining("its key has no version yet");
    send("a7", "paid", "floe.version=2");
    send("a7", "skipped", "floe.version=9223372036854775807 floe.version.previous=2");

    assertThat(ok("get TOPIC a7")).isEqualTo("skipped\n");
    assertThat(ok("get TOPIC YTc= --base64 --history --print offset"))
        .isEqualTo("0\topened\n1\tpaid\n2\tskipped\n");
    assertThat(ok("get TOPIC a7 --from-version 3")).isEqualTo("skipped\n");
    fails("get TOPIC b", "has no record with this key");
    assertThat(get("key=a7").at("/items/0/version").asLong()).isEqualTo(Long.MAX_VALUE);
    assertThat(ok("topic describe TOPIC")).contains("key index", "ready", "retention.ms=-1");
    assertThat(
            cluster
                .client(1)
                .get("/v1/topics/" + topic + "/key-index")
                .findValues("conflicts")
                .stream()
                .mapToLong(JsonNode::asLong)
                .sum())
        .isEqualTo(2);
  }

  @Test
  void refusesAWholeBatchOverHttpAndRemembersNothingOfIt() {
    ok("topic create TOPIC --partitions 1 -c floe.keys=versioned");
    assertThatThrownBy(() -> post("a:1", "b:2"))
        .hasMessageContaining("index 1 follows version 1")
        .hasMessageContaining("nothing is written");
    assertThatThrownBy(() -> post("a:1", "a:1"))
        .hasMessageContaining("the batch has version 1 of its key before it");
    post("a:1", "b:1", "a:2");
    post("a:3");
    assertThat(get("key=a&history=true").findValuesAsText("version"))
        .containsExactly("1", "2", "3");
  }

  private void post(String... versions) {
    cluster
        .client(1)
        .send(
            "POST",
            "/v1/topics/" + topic + "/records",
            Map.of(
                "records",
                Stream.of(versions)
                    .map(
                        each ->
                            Map.of(
                                "key",
                                each.substring(0, 1),
                                "value",
                                "v",
                                "headers",
                                List.of(Map.of("key", "floe.version", "value", each.substring(2)))))
                    .toList()));
  }

  @Test
  void refusesMalformedVersionsAndMisplacedKeys() throws Exception {
    ok("topic create TOPIC --partitions 2 -c floe.keys=versioned -c max.message.bytes=2000000");
    for (String headers :
        List.of(
            "",
            "floe.version",
            "floe.version=",
            "floe.version=0",
            "floe.version=-1",
            "floe.version=+1",
            "floe.version=1.0",
            "floe.version=9223372036854775808",
            "floe.version=18446744073709551617",
            "floe.version=1 floe.version=1",
            "Floe.Version=1")) {
      assertThatThrownBy(() -> send("k", "v", headers))
          .as(headers)
          .hasMessageContaining("exactly one header floe.version");
    }
    for (String previous : List.of("", "=5", "=6", "=x", "=0 floe.version.previous=0")) {
      assertThatThrownBy(() -> send("k", null, "floe.version=5 floe.version.previous" + previous))
          .as(previous)
          .hasMessageContaining("from 0 to 4");
    }
    assertThatThrownBy(() -> send(null, "v", "floe.version=1")).hasMessageContaining("needs a key");
    int home = send("k", "v", "floe.version=1").partition();
    assertThatThrownBy(() -> producer.send(record(1 - home, "k", "v", "floe.version=1")).get())
        .hasMessageContaining("belongs in partition " + home);
    for (String key : List.of("", "x".repeat(1 << 20))) {
      send(key, "v", "floe.version=1");
      assertThatThrownBy(() -> send(key, "v", "floe.version=1"))
          .hasMessageContaining("version conflict");
    }
    assertThat(get("key=").path("items")).hasSize(1);
    try (KafkaProducer<String, String> transactional =
        producer(Map.of("transactional.id", topic))) {
      transactional.initTransactions();
      transactional.beginTransaction();
      assertThatThrownBy(() -> transactional.send(record(null, "k", "v", "floe.version=2")).get())
          .hasMessageContaining("takes no transactions");
      transactional.abortTransaction();
    }
    send("k", "v", "floe.version=2");
  }

  @Test
  void aPipelineOfCompressedBatchesKeepsItsOrderThroughRolls() throws Exception {
    ok("topic create TOPIC --partitions 1 -c floe.keys=versioned -c segment.bytes=16384");
    try (KafkaProducer<String, String> pipeline =
        producer(Map.of("compression.type", "zstd", "batch.size", 2_000))) {
      List<Future<RecordMetadata>> sent =
          IntStream.range(0, 7_500)
              .mapToObj(
                  i ->
                      pipeline.send(
                          record(null, "k" + i % 3, "v" + i, "floe.version=" + (i / 3 + 1))))
              .toList();
      for (Future<RecordMetadata> each : sent) {
        each.get();
      }
    }
    assertThat(ok("get TOPIC k1 --history").lines())
        .isEqualTo(IntStream.range(0, 2_500).mapToObj(i -> "v" + (3 * i + 1)).toList());
  }

  @Test
  void refusesSettingsThatWouldBreakAChainOfVersions() {
    for (String setting :
        List.of(
            "retention.ms=1000",
            "retention.bytes=1",
            "delete.retention.ms=1",
            "floe.durability=written")) {
      fails("topic create TOPIC -c floe.keys=versioned -c " + setting, setting.split("=", 2)[0]);
    }
    fails(
        "topic create TOPIC --partitions 3 -c floe.keys=versioned -c floe.keys.partitioner=pekko-slice",
        "1, 2, 4");
    fails(
        "topic create TOPIC -c floe.keys=indexed -c floe.keys.partitioner=pekko-slice",
        "only for a topic with floe.keys=versioned");
    fails("topic create TOPIC -c floe.keys=indexed -c floe.durability=written", "cannot have both");
    fails("topic create TOPIC -c floe.keys.skip-damage=true", "only for a topic with floe.keys");
    ok("topic create TOPIC.plain --partitions 1");
    fails("get TOPIC.plain k", "set floe.keys=indexed");
    fails("topic alter TOPIC.plain -c floe.keys=versioned", "only when a topic is created");
    ok("topic create TOPIC --partitions 1 -c floe.keys=versioned");
    fails("topic alter TOPIC -c floe.keys=indexed", "never removed");
    fails("topic alter TOPIC -c floe.keys.partitioner=pekko-slice", "only when a topic is created");
    fails("topic alter TOPIC -c retention.ms=1000", "would start again at version 1");
    fails("topic create TOPIC.later --partitions 1 -c floe.schedule.target=TOPIC", "is versioned");
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", cluster.bootstrap()))) {
      assertThatThrownBy(
              () -> admin.createPartitions(Map.of(topic, NewPartitions.increaseTo(2))).all().get())
          .hasMessageContaining("two histories");
      assertThatThrownBy(
              () ->
                  admin
                      .deleteRecords(
                          Map.of(new TopicPartition(topic, 0), RecordsToDelete.beforeOffset(0)))
                      .all()
                      .get())
          .hasCauseInstanceOf(org.apache.kafka.common.errors.PolicyViolationException.class);
    }
  }

  @Test
  void indexesATopicLaterAndAsksAllItsPartitions() throws Exception {
    ok("topic create TOPIC --partitions 3");
    for (int i = 0; i < 5; i++) {
      producer
          .send(
              new ProducerRecord<>(topic, 2 - i % 3, System.currentTimeMillis() + i, "k", "v" + i))
          .get();
    }
    send(null, "keyless", "");
    ok("topic alter TOPIC -c floe.keys=indexed");

    assertThat(ok("get TOPIC k")).isEqualTo("v4\n");
    assertThat(ok("get TOPIC k -p 2 --history")).isEqualTo("v0\nv3\n");
    List<String> paged = new ArrayList<>();
    for (String cursor = ""; cursor != null; ) {
      JsonNode page = get("key=k&history=true&limit=1" + cursor);
      page.path("items").forEach(item -> paged.add(item.path("value").asText()));
      cursor = page.path("cursor").isNull() ? null : "&cursor=" + page.path("cursor").asText();
    }
    assertThat(paged).containsExactly("v2", "v1", "v4", "v0", "v3");
    for (String query :
        List.of(
            "history=true",
            "key=k&limit=1",
            "key=k&history=true&from=1",
            "key=k&history=true&fromVersion=1",
            "key=k&history=true&cursor=9:0",
            "key=*&keyEncoding=base64",
            "key=k&partition=3")) {
      assertThatThrownBy(() -> get(query))
          .as(query)
          .hasMessageFindingMatch(
              "(key|limit|from|fromVersion|cursor|partition):? (is|applies|needs|must) ");
    }
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", cluster.bootstrap()))) {
      admin
          .deleteRecords(Map.of(new TopicPartition(topic, 2), RecordsToDelete.beforeOffset(1)))
          .all()
          .get();
    }
    assertThat(ok("get TOPIC k -p 2 --history")).isEqualTo("v3\n");
  }

  @Test
  void neverShowsAnAbortedRecordAndWaitsForAnOpenTransaction() throws Exception {
    ok("topic create TOPIC --partitions 1 -c floe.keys=indexed");
    try (KafkaProducer<String, String> transactional =
        producer(Map.of("transactional.id", topic))) {
      transactional.initTransactions();
      send("k", "plain", "");
      transactional.beginTransaction();
      transactional.send(record(0, "k", "aborted", "")).get();
      transactional.abortTransaction();
      assertThat(ok("get TOPIC k --history")).isEqualTo("plain\n");
      transactional.beginTransaction();
      transactional.send(record(0, "k", "committed", "")).get();
      PartitionId id = new PartitionId(cluster.node(1).log().metadata().topic(topic).id(), 0);
      assertThatThrownBy(
              () ->
                  cluster
                      .node(1)
                      .log()
                      .readKey(Caller.NODE, id, KeyQuery.latest("k".getBytes(UTF_8)))
                      .toCompletableFuture()
                      .join())
          .hasMessageContaining("a transaction is open at offset 3");
      transactional.commitTransaction();
    }
    assertThat(ok("get TOPIC k --history")).isEqualTo("plain\ncommitted\n");
  }

  @Test
  void aCompactedTopicIsAStoreWithCompareAndSet() throws Exception {
    ok("topic create TOPIC --partitions 1 -c floe.keys=versioned");
    for (int version = 1; version <= 3; version++) {
      send("live", "v" + version, "floe.version=" + version);
      send("gone", version == 3 ? null : "v", "floe.version=" + version);
    }
    assertThat(ok("get TOPIC live --history").lines()).hasSize(3);
    ok("topic alter TOPIC -c cleanup.policy=compact");
    assertThat(ok("get TOPIC live --history")).isEqualTo("v3\n");
    ok("topic compact TOPIC");
    await().atMost(WAIT).until(() -> ok("consume TOPIC --until-end").lines().count() == 2);

    assertThat(ok("get TOPIC live")).isEqualTo("v3\n");
    fails("get TOPIC gone", "the key was deleted");
    assertThatThrownBy(() -> send("gone", "v", "floe.version=1"))
        .hasMessageContaining("is at version 3");
    send("gone", "back", "floe.version=4");
  }

  @Test
  void aPromotedMirrorContinuesEachKeysVersions() throws Exception {
    ok("topic create TOPIC --partitions 1 -c floe.keys=versioned");
    send("k", "one", "floe.version=1");
    try (RoutedCluster standby = RoutedCluster.of(1, SETTINGS)) {
      assertThat(
              floe(standby, "mirror create m --source " + cluster.bootstrap() + " --topics TOPIC")
                  .exitCode())
          .isZero();
      await().atMost(WAIT).until(() -> floe(standby, "get TOPIC k").out().equals("one\n"));
      send("k", "two", "floe.version=2");
      CommandRun promoted = floe(standby, "mirror promote m");
      assertThat(promoted.exitCode()).as(promoted.toString()).isZero();
      try (KafkaProducer<String, String> there =
          producer(Map.of("bootstrap.servers", standby.bootstrap()))) {
        assertThatThrownBy(() -> there.send(record(0, "k", "stale", "floe.version=2")).get())
            .hasMessageContaining("is at version 2");
        there.send(record(0, "k", "three", "floe.version=3")).get();
      }
      assertThat(floe(standby, "get TOPIC k --history").out()).isEqualTo("one\ntwo\nthree\n");
    }
  }
}
