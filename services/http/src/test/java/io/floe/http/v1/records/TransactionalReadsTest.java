package io.floe.http.v1.records;

import static io.floe.http.v1.records.TestTopic.each;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.floe.adminclient.ClusterConnection;
import io.floe.adminclient.ConsumeOptions;
import io.floe.adminclient.ConsumeOptions.Start;
import io.floe.adminclient.GroupDescription.Progress;
import io.floe.adminclient.RemoteRecords;
import io.floe.http.testing.Client;
import io.floe.http.testing.Eventually;
import io.floe.http.testing.TestCluster;
import io.floe.model.transaction.Isolation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.ConsumerGroupMetadata;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The HTTP API and the command line's client, over what Kafka's transactional producer wrote.
@Tag("full")
@SuppressWarnings("NullAway.Init")
final class TransactionalReadsTest {
  private static final String RECORDS = "/partitions/0/records";
  private static final long TIMESTAMP = System.currentTimeMillis() - 3_600_000;

  private static TestCluster cluster;
  private static ClusterConnection connection;

  private TestTopic topic;
  private KafkaProducer<byte[], byte[]> producer;

  /// A node that must forward reads.
  private int node;

  @BeforeAll
  static void startCluster() {
    cluster =
        TestCluster.start(
            3,
            """
            floe.metrics.refresh-interval = 250 ms
            floe.groups.partitions = 2
            floe.transactions.partitions = 2
            """);
    connection = ClusterConnection.connect(cluster.bootstrap());
  }

  @AfterAll
  static void stopCluster() {
    connection.close();
    cluster.close();
  }

  /// Offsets 0 and 1 are committed, 3 to 42 aborted, and 2 and 43 are markers.
  @BeforeEach
  void write() {
    topic = TestTopic.create(cluster, 1, 3);
    node = topic.follower(0);
    producer =
        new KafkaProducer<>(
            Map.of("bootstrap.servers", cluster.bootstrap(), "transactional.id", topic.name()),
            new ByteArraySerializer(),
            new ByteArraySerializer());
    producer.initTransactions();
    begin("a", "b");
    producer.commitTransaction();
    begin(IntStream.range(0, 40).mapToObj(each -> "aborted").toArray(String[]::new));
    producer.abortTransaction();
    awaitStable(44);
  }

  @AfterEach
  void closeProducer() {
    producer.close();
  }

  private void begin(String... values) {
    producer.beginTransaction();
    for (String value : values) {
      var _ = producer.send(topic.record(0, TIMESTAMP, value));
    }
    producer.flush();
  }

  private void awaitStable(long offset) {
    Eventually.holds(
        () ->
            assertThat(topic.get(node, "/partitions/0").get("lastStableOffset").asLong())
                .isEqualTo(offset));
  }

  private List<String> values(String query) {
    return each(topic.get(node, RECORDS + "?" + query), "value");
  }

  private Client.Reply download(long offset, String query) {
    return topic.send(node, "GET", RECORDS + "/" + offset + "/value" + query);
  }

  @Test
  void readsCommittedUnlessAskedOtherwiseAndNeverAMarker() {
    begin("open");
    JsonNode page = topic.get(node, RECORDS);
    assertThat(each(page, "value")).containsExactly("a", "b");
    assertThat(List.of("nextOffset", "lastStableOffset", "highWatermark", "atEnd", "skipped"))
        .map(field -> page.get(field).toString())
        .containsExactly("44", "44", "45", "true", "[]");
    assertThat(topic.read(node, "").get("remainingRecords").asLong()).isZero();
    assertThat(values("last=1")).containsExactly("b");
    assertThat(values("last=3")).containsExactly("a", "b");
    assertThat(values("from=45")).isEmpty();
    assertThat(values("search=aborted")).isEmpty();
    assertThat(values("isolation=read_uncommitted")).hasSize(43).endsWith("open");
    assertThat(values("isolation=read_uncommitted&last=2")).containsExactly("aborted", "open");
    assertThat(topic.send(node, "GET", RECORDS + "?isolation=x").json(400).get("field").asText())
        .isEqualTo("isolation");

    assertThat(List.of(1, 2, 3, 44))
        .map(offset -> download(offset, "").status())
        .containsExactly(200, 404, 404, 409);
    assertThat(List.of(1, 2, 3, 44))
        .map(offset -> download(offset, "?isolation=read_uncommitted").status())
        .containsExactly(200, 404, 200, 200);

    CompletableFuture<List<String>> waiting =
        CompletableFuture.supplyAsync(() -> values("from=44&waitMillis=30000"));
    producer.commitTransaction();
    assertThat(waiting.join()).containsExactly("open");
  }

  private List<String> consume(@Nullable String group, Start from, Isolation isolation) {
    List<String> values = new ArrayList<>();
    try (RemoteRecords records =
        connection.consume(
            new ConsumeOptions(topic.name(), group, Set.of(), from, -1, true, isolation))) {
      records.forEachRemaining(record -> values.add(new String(record.value(), UTF_8)));
      records.processed();
    }
    return values;
  }

  @Test
  void consumingUntilTheEndStopsAtAnOpenTransactionAndAfterAMarker() {
    assertThat(consume(null, new Start.Earliest(), Isolation.READ_UNCOMMITTED)).hasSize(42);
    begin("open");
    assertThat(consume(null, new Start.Earliest(), Isolation.READ_COMMITTED))
        .containsExactly("a", "b");
    assertThat(consume(null, new Start.Offset(45), Isolation.READ_COMMITTED)).isEmpty();
    assertThatThrownBy(() -> consume(null, new Start.Offset(46), Isolation.READ_COMMITTED))
        .hasMessageContaining("between 0 and 45");
    assertThat(consume(null, new Start.Offset(43), Isolation.READ_UNCOMMITTED))
        .containsExactly("open");
  }

  @Test
  void aMemberWithoutPartitionsEndsAlthoughTheOwnerCommitsBeforeAMarker() {
    Map<String, Object> settings =
        Map.of(
            "bootstrap.servers",
            cluster.bootstrap(),
            "group.id",
            topic.name(),
            "group.protocol",
            "consumer",
            "enable.auto.commit",
            false);
    try (var owner =
        new KafkaConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
      owner.subscribe(List.of(topic.name()));
      while (owner.assignment().isEmpty()) {
        owner.poll(Duration.ofMillis(50));
      }
      owner.commitSync(Map.of(new TopicPartition(topic.name(), 0), new OffsetAndMetadata(2)));
      assertThat(consume(topic.name(), new Start.Earliest(), Isolation.READ_COMMITTED)).isEmpty();
    }
  }

  private void assertLag(long records) {
    Eventually.holds(
        () -> {
          JsonNode group = cluster.client(node).get("/v1/groups/" + topic.name()).json(200);
          assertThat(group.get("lagRecords").asLong()).isEqualTo(records);
          assertThat(group.get("lagSeconds").asDouble())
              .matches(seconds -> records == 0 ? seconds == 0 : seconds >= 3_600);
          assertThat(cluster.client(group.get("coordinator").asInt()).get("/metrics").text())
              .containsPattern(
                  "floe_group_lag_records\\{.*%s.*} %d(\\.0)?\n".formatted(topic.name(), records));
          Progress progress = connection.groups().describe(topic.name()).progress().getFirst();
          assertThat(progress.lagRecords()).isEqualTo(records);
          assertThat(progress.lagMillis())
              .matches(millis -> records == 0 ? millis == 0 : millis >= 3_600_000);
        });
  }

  @SuppressWarnings("removal") // The only way to name a group without joining it.
  private void commitOffset(long offset) {
    producer.sendOffsetsToTransaction(
        Map.of(new TopicPartition(topic.name(), 0), new OffsetAndMetadata(offset)),
        new ConsumerGroupMetadata(topic.name()));
  }

  @Test
  void lagEndsWithTheLastCommittedRecord() {
    begin();
    commitOffset(2);
    producer.commitTransaction();
    assertLag(0);
    begin("open");
    assertLag(43);
    producer.abortTransaction();
    assertLag(0);
    begin("c");
    producer.commitTransaction();
    assertLag(46);
  }

  @Test
  void listsAndDescribesTransactions() {
    Client client = cluster.client(node);
    String list = "/v1/transactions?search=" + topic.name();
    Eventually.holds(
        () ->
            assertThat(each(client.get(list).json(200), "state")).containsExactly("CompleteAbort"));
    assertThat(each(client.get(list + "&open=true").json(200), "id")).isEmpty();
    assertThat(each(client.get(list + "&state=Ongoing").json(200), "id")).isEmpty();

    begin("open");
    commitOffset(1);
    assertThat(each(client.get(list + "&open=true&state=Ongoing").json(200), "id"))
        .containsExactly(topic.name());
    JsonNode found = client.get("/v1/transactions/-?id=" + topic.name()).json(200);
    assertThat(found.get("ageSeconds").isNumber()).isTrue();
    assertThat(found.get("partitions").findValuesAsText("topic"))
        .containsExactly("__consumer_offsets", topic.name());

    assertThat(List.of("/none", "/-?id=", "/x?id=y", "?state=ongoing", "/" + "x".repeat(3_000)))
        .map(target -> client.get("/v1/transactions" + target).status())
        .containsExactly(404, 400, 400, 400, 404);
  }
}
