package io.floe.http.v1.groups;

import static io.floe.http.v1.groups.GroupFixture.assertProblem;
import static io.floe.http.v1.groups.GroupFixture.rows;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.floe.api.metrics.Metric;
import io.floe.http.testing.Client;
import io.floe.http.testing.Scrape;
import io.floe.http.testing.TestCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class ShareGroupRoutesTest {
  private static GroupFixture fixture;
  private static Client client;

  @BeforeAll
  static void connect() {
    fixture = new GroupFixture(TestCluster.shared());
    client = fixture.cluster.client(1);
    // An earlier test may just have created the offsets topic.
    eventually(
        () -> assertThat(client.get("/v1/groups").json(200).get("complete").asBoolean()).isTrue());
  }

  @AfterAll
  static void close() {
    fixture.close();
  }

  private static void eventually(ThrowingRunnable assertion) {
    await().pollInSameThread().atMost(Duration.ofSeconds(30)).untilAsserted(assertion);
  }

  private static Client.Reply send(Client node, String method, String target, String json) {
    return node.send(method, "/v1/groups/" + target, json.replace('\'', '"'));
  }

  private static JsonNode offsets(Client node, String group) {
    return node.get("/v1/groups/" + group + "/offsets").json(200).get("items");
  }

  private static List<String> positions(String group) {
    return rows(offsets(client, group), "partition", "committedOffset", "lagRecords");
  }

  private static List<String> ownConfigs(String group) {
    JsonNode configs = client.get("/v1/groups/" + group + "/config").json(200).get("configs");
    return rows(configs, "set", "name", "value", "defaultValue").stream()
        .filter(row -> row.startsWith("true "))
        .map(row -> row.substring("true ".length()))
        .toList();
  }

  private static KafkaShareConsumer<byte[], byte[]> worker(String group, String topic) {
    var worker =
        new KafkaShareConsumer<>(
            Map.<String, Object>of(
                "bootstrap.servers",
                fixture.cluster.bootstrap(),
                "group.id",
                group,
                "share.acknowledgement.mode",
                "explicit",
                "fetch.max.wait.ms",
                20,
                "retry.backoff.ms",
                10),
            new ByteArrayDeserializer(),
            new ByteArrayDeserializer());
    worker.subscribe(List.of(topic));
    return worker;
  }

  private static List<ConsumerRecord<byte[], byte[]>> take(
      KafkaShareConsumer<byte[], byte[]> worker) {
    List<ConsumerRecord<byte[], byte[]>> records = new ArrayList<>();
    eventually(
        () -> {
          worker.poll(Duration.ofMillis(100)).forEach(records::add);
          assertThat(records).isNotEmpty();
        });
    return records;
  }

  private static void produce(String topic, byte[]... keys) {
    try (var producer =
        new KafkaProducer<>(
            Map.<String, Object>of(
                "bootstrap.servers", fixture.cluster.bootstrap(), "linger.ms", 60_000),
            new ByteArraySerializer(),
            new ByteArraySerializer())) {
      for (int i = 0; i < keys.length; i++) {
        var _ =
            producer.send(
                new ProducerRecord<>(topic, 0, GroupFixture.timestamp(i), keys[i], new byte[1]));
      }
    }
  }

  @Test
  void changesTheConfigsOfAGroupThatDoesNotExistAllOrNone() throws Exception {
    String change = "{'configs': {'floe.share.order': 'key', 'share.isolation.level': null}}";
    send(client, "PATCH", "unborn/config?dryRun=true", change).json(200);
    assertThat(ownConfigs("unborn")).isEmpty();

    send(client, "PATCH", "unborn/config", change).json(200);
    for (String bad :
        List.of(
            "'floe.share.order': null, 'floe.share.retry.backoff.ms': '-1'",
            "'floe.share.order': 'value'",
            "'floe.share.ordre': 'key'",
            "'floe.share.ordre': null",
            "'errors.deadletterqueue.topic.name': 'dlq.%s'".formatted("x".repeat(70_000)))) {
      assertProblem(
          send(client, "PATCH", "unborn/config", "{'configs': {" + bad + "}}"),
          400,
          "invalid-config");
    }
    send(client, "PATCH", "unborn/config", "{'configs': {}}").json(400);
    assertThat(ownConfigs("unborn")).containsExactly("floe.share.order key none");
    ConfigResource group = new ConfigResource(ConfigResource.Type.GROUP, "unborn");
    eventually(
        () ->
            assertThat(
                    fixture
                        .kafka
                        .describeConfigs(List.of(group))
                        .all()
                        .get()
                        .get(group)
                        .get("floe.share.order")
                        .value())
                .isEqualTo("key"));

    send(client, "PATCH", "unborn/config", "{'configs': {'floe.share.order': null}}").json(200);
    assertThat(ownConfigs("unborn")).isEmpty();
  }

  @Test
  void createsResetsAndDeletesAShareGroupWithoutMembers() throws Exception {
    fixture.topic("share-plain", 3);
    String create =
        "{'share': true, 'to': 'offset', 'offset': 99, 'topics': [{'topic': 'share-plain', 'partitions': [1]}]}";
    send(client, "POST", "plain/offsets/reset?dryRun=true", create).json(200);
    assertProblem(client.get("/v1/groups/plain"), 404, "unknown-group");

    send(client, "POST", "plain/offsets/reset", create).json(200);
    // The other partitions of a topic that the group knows start at offset 0.
    assertThat(positions("plain")).containsExactly("0 null 10", "1 10 0", "2 null 10");
    JsonNode shifted =
        send(client, "POST", "plain/offsets/reset", "{'to': 'shift', 'shift': -4}").json(200);
    assertThat(rows(shifted.get("offsets"), "partition", "before", "after", "lagRecordsAfter"))
        .containsExactly("1 10 6 4");
    assertThat(positions("plain")).containsExactly("0 null 10", "1 6 4", "2 null 10");
    assertThat(offsets(client, "plain").at("/1/queue/state").asText()).isEqualTo("idle");
    eventually(
        () -> {
          JsonNode listed = client.get("/v1/groups?topic=share-plain").json(200).get("items");
          assertThat(rows(listed, "id", "type", "state", "lagRecords"))
              .containsExactly("plain share Empty 24");
          assertThat(Scrape.of(fixture.cluster).sum(Metric.GROUP_LAG_RECORDS, "group", "plain"))
              .isEqualTo(24);
        });

    String topic = "/v1/groups/plain/offsets?topic=share-plain";
    assertProblem(client.send("DELETE", topic + "&partition=1"), 400, "invalid-request");
    client.send("DELETE", topic + "&dryRun=true").json(200);
    assertThat(rows(client.send("DELETE", topic).json(200).get("offsets"), "partition", "before"))
        .containsExactly("1 6");
    assertThat(positions("plain")).isEmpty();
    assertProblem(client.send("DELETE", topic), 409, "no-committed-offset");

    send(client, "POST", "plain/offsets/reset", create).json(200);
    client.send("DELETE", "/v1/groups/plain?dryRun=true").json(200);
    assertThat(rows(client.send("DELETE", "/v1/groups/plain").json(200).get("offsets"), "before"))
        .containsExactly("10");
    assertProblem(client.get("/v1/groups/plain"), 404, "unknown-group");

    assertProblem(
        send(client, "POST", "floe.walrus/offsets/reset?dryRun=true", create),
        400,
        "invalid-request");
    fixture.commit("plain", "share-plain", 1);
    assertProblem(send(client, "POST", "plain/offsets/reset", create), 400, "invalid-request");
    assertThat(offsets(client, "plain").get(0).has("queue")).isFalse();

    client
        .send(
            "PATCH",
            "/v1/topics/share-plain/config",
            "{\"configs\": {\"floe.durability\": \"written\"}}")
        .json(200);
    eventually(
        () ->
            assertThat(send(client, "POST", "unsafe/offsets/reset?dryRun=true", create).text())
                .contains("floe.durability=written"));
  }

  @Test
  @Tag("full")
  void showsWhichRecordsBlockTheirKeysAndWhy() throws Exception {
    fixture.create("share-jobs", List.of(List.of(2, 3, 1)));
    byte[] text = "<b>ä".getBytes(UTF_8);
    byte[] binary = {-1, 0};
    produce("share-jobs", "done".getBytes(UTF_8), text, binary, text, binary, text, null);
    send(
            client,
            "PATCH",
            "workers/config",
            "{'configs': {'share.auto.offset.reset': 'earliest', 'floe.share.order': 'key',"
                + " 'floe.share.retry.backoff.ms': '60000'}}")
        .json(200);

    try (var worker = worker("workers", "share-jobs")) {
      var records = take(worker);
      assertThat(records).extracting(ConsumerRecord::offset).containsExactly(0L, 1L, 2L, 6L);
      worker.acknowledge(records.get(0), AcknowledgeType.ACCEPT);
      worker.acknowledge(records.get(1), AcknowledgeType.RELEASE);
      worker.acknowledge(records.get(3), AcknowledgeType.ACCEPT);
      assertThat(worker.commitSync().values()).containsOnly(Optional.empty());

      Client node = fixture.otherThanCoordinator("workers");
      long before = System.currentTimeMillis();
      JsonNode items = offsets(node, "workers");
      JsonNode group = node.get("/v1/groups/workers").json(200);
      String member = group.at("/members/0/id").asText();

      assertThat(rows(items, "committedOffset", "endOffset", "lagRecords", "memberId"))
          .containsExactly("1 7 5 null");
      assertThat(items.at("/0/lagSeconds").asDouble() * 1000)
          .isBetween(
              (double) (before - GroupFixture.timestamp(1) - 1),
              (double) (System.currentTimeMillis() - GroupFixture.timestamp(1) + 1));
      JsonNode queue = items.at("/0/queue");
      assertThat(Stream.of("available", "acquired", "delayed", "blocked", "archiving"))
          .map(count -> queue.get(count).asInt())
          .containsExactly(0, 1, 1, 3, 0);
      assertThat(
              rows(
                  queue.get("blockers"),
                  "offset",
                  "key",
                  "keyEncoding",
                  "state",
                  "deliveryCount",
                  "memberId",
                  "blockedRecords"))
          .containsExactly(
              "1 <b>ä text delayed 1 null 2", "2 /wA= base64 acquired 1 " + member + " 1");
      assertThat(queue.at("/blockers/0/remainingSeconds").asDouble()).isBetween(30.0, 60.0);
      assertThat(group.get("lagRecords").asLong()).isEqualTo(5);

      assertProblem(
          send(node, "POST", "workers/offsets/reset?dryRun=true", "{'to': 'earliest'}"),
          409,
          "group-has-members");
      for (String target : List.of("workers?", "workers/offsets?topic=share-jobs&")) {
        assertProblem(
            node.send("DELETE", "/v1/groups/" + target + "dryRun=true"), 409, "group-has-members");
      }
    }

    JsonNode reset = send(client, "POST", "workers/offsets/reset", "{'to': 'earliest'}").json(200);
    assertThat(rows(reset.get("offsets"), "before", "after", "lagRecordsBefore", "lagRecordsAfter"))
        .containsExactly("1 0 5 7");
    assertThat(positions("workers")).containsExactly("0 0 7");
    assertThat(offsets(client, "workers").at("/0/queue/blockers")).isEmpty();
    try (var worker = worker("workers", "share-jobs")) {
      assertThat(take(worker)).extracting(ConsumerRecord::offset).containsExactly(0L, 1L, 2L, 6L);
    }
  }

  @Test
  @Tag("full")
  void saysThatTheDeadLetterTopicIsMissing() {
    fixture.create("share-poison", List.of(List.of(3, 1, 2)));
    produce("share-poison", new byte[1], new byte[1]);
    send(
            client,
            "PATCH",
            "poisoned/config",
            "{'configs': {'share.auto.offset.reset': 'earliest', 'floe.share.order': 'key',"
                + " 'errors.deadletterqueue.topic.name': 'dlq.absent'}}")
        .json(200);

    try (var worker = worker("poisoned", "share-poison")) {
      worker.acknowledge(take(worker).getFirst(), AcknowledgeType.REJECT);
      assertThat(worker.commitSync().values()).containsOnly(Optional.empty());

      eventually(
          () -> {
            JsonNode queue = offsets(client, "poisoned").at("/0/queue");
            assertThat(queue.get("problem").asText()).contains("dlq.absent");
            assertThat(rows(queue.get("blockers"), "offset", "state", "remainingSeconds"))
                .containsExactly("0 archiving null");
          });
    }
  }

  /// The group's coordinator is not known before its topic exists.
  @Test
  @Tag("full")
  void aResetCanCreateTheFirstGroupOfACluster() throws Exception {
    try (TestCluster cluster = TestCluster.start(3, "");
        GroupFixture fresh = new GroupFixture(cluster)) {
      fresh.topic("jobs", 1);
      String create = "{'share': true, 'to': 'earliest', 'topics': [{'topic': 'jobs'}]}";

      send(cluster.client(1), "POST", "first/offsets/reset", create).json(200);

      assertThat(cluster.node(1).groups().admin().coordinator("first").value()).isNotEqualTo(1);
      assertThat(rows(offsets(cluster.client(1), "first"), "committedOffset", "lagRecords"))
          .containsExactly("0 10");
    }
  }
}
