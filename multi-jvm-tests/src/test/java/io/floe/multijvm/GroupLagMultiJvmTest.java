package io.floe.multijvm;

import static io.floe.multijvm.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/// The groups' routes and metrics on three node processes: against the command-line tools, with a
/// streams group, with many groups, and through the loss of a coordinator.
@Tag("full")
final class GroupLagMultiJvmTest {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final long FIRST_MILLIS =
      System.currentTimeMillis() - Duration.ofDays(6).toMillis();
  private static final int MANY_GROUPS = Integer.getInteger("floe.lag.groups", 1_000);
  private static final int MANY_PARTITIONS = Integer.getInteger("floe.lag.partitions", 60);

  @RegisterExtension final Nodes nodes = new Nodes();
  @TempDir Path temporary;

  private final HttpClient http = HttpClient.newHttpClient();
  private Cluster cluster;

  @AfterEach
  void closeClients() {
    http.shutdownNow();
    cluster.close();
  }

  /// One test, because the steps build on each other and the cluster takes long to start.
  @Test
  void reportsTheLagThatTheToolsShowAndFollowsTheCoordinator() throws Exception {
    cluster =
        new Cluster(
            nodes,
            temporary,
            3,
            _ -> List.of("--http", "127.0.0.1:0", "--set", "floe.metrics.refresh-interval=1s"));
    cluster.form(3);
    eventually(() -> assertThat(cluster.admin(1).describeCluster().nodes().get()).hasSize(3));
    create("orders", Map.of(0, List.of(1, 2, 3), 1, List.of(2, 3, 1), 2, List.of(3, 1, 2)));

    onlyARealResetCreatesTheOffsetsTopic();
    agreesWithTheTools();
    describesAStreamsGroup();
    followsTheCoordinatorAndNeverShowsUnknownLagAsZero();
    ranksManyGroups();
  }

  private void onlyARealResetCreatesTheOffsetsTopic() throws Exception {
    String body =
        """
        {"offsets": [{"topic": "orders", "partition": 0, "offset": 7},
                     {"topic": "orders", "partition": 1, "offset": 2}]}
        """;
    assertThat(get(1, "/v1/groups").toString()).contains("\"total\":0", "\"complete\":true");
    assertThat(send(1, "GET", "/v1/groups/billing", "").statusCode()).isEqualTo(404);
    assertThat(send(1, "DELETE", "/v1/groups/billing", "").statusCode()).isEqualTo(404);
    eventually(() -> json(send(1, "POST", "/v1/groups/billing/offsets/reset?dryRun", body)));
    assertThat(metrics(1))
        .contains("floe_offset_commits_total 0.0", "floe_group_rebalances_total 0.0");
    assertThat(send(1, "GET", "/v1/topics/__consumer_offsets", "").statusCode()).isEqualTo(404);

    json(send(1, "POST", "/v1/groups/billing/offsets/reset", body));

    int coordinator = coordinator(1, "billing");
    assertThat(metrics(coordinator)).contains("floe_offset_commits_total 2.0");
  }

  private void agreesWithTheTools() throws Exception {
    // Partition 0 has a commit within a batch, 1 a commit below its start, and 2 none.
    var trim = Map.of(new TopicPartition("orders", 1), RecordsToDelete.beforeOffset(4));
    cluster.admin(1).deleteRecords(trim).all().get();
    String bootstrap = cluster.bootstrap(1);
    long beforeMillis = System.currentTimeMillis();
    JsonNode floe =
        JSON.readTree(
                Commands.floe(
                        "", "group", "describe", "billing", "--json", "--bootstrap", bootstrap)
                    .ok()
                    .out())
            .get("partitions");
    String kafka =
        Commands.kafkaTool(
                "",
                "org.apache.kafka.tools.consumer.group.ConsumerGroupCommand",
                "--bootstrap-server",
                bootstrap,
                "--describe",
                "--group",
                "billing")
            .ok()
            .out();

    eventually(
        () -> {
          JsonNode server = get(2, "/v1/groups/billing/offsets").get("items");
          assertThat(rows(server, "committedOffset", "startOffset", "endOffset", "lagRecords"))
              .containsExactly("7 0 10 3", "2 4 10 6", "null 0 10 10")
              .isEqualTo(rows(floe, "committed", "start", "end", "lag"));
          for (int i = 0; i < 3; i++) {
            long millis = Math.round(server.get(i).get("lagSeconds").asDouble() * 1000);
            assertThat(millis - floe.get(i).get("lagMillis").asLong())
                .isBetween(0L, System.currentTimeMillis() - beforeMillis);
          }
        });
    // Kafka's tool also counts the deleted records between the commit and the start.
    assertThat(kafka)
        .containsPattern("orders +0 +7 +10 +3 ")
        .containsPattern("orders +1 +2 +10 +8 ");
  }

  private void describesAStreamsGroup() throws Exception {
    StreamsBuilder builder = new StreamsBuilder();
    builder.stream("orders").foreach((_, _) -> {});
    Properties config = new Properties();
    config.putAll(
        Map.of(
            "application.id", "app",
            "bootstrap.servers", cluster.bootstrap(1),
            "state.dir", temporary.resolve("streams").toString(),
            "default.key.serde", "org.apache.kafka.common.serialization.Serdes$StringSerde",
            "default.value.serde", "org.apache.kafka.common.serialization.Serdes$StringSerde",
            "commit.interval.ms", 100,
            "group.protocol", "streams"));
    try (KafkaStreams app = new KafkaStreams(builder.build(), config)) {
      app.start();
      eventually(
          () -> {
            JsonNode group = get(3, "/v1/groups/app");
            assertThat(rows(List.of(group), "type", "state", "lagRecords"))
                .containsExactly("streams Stable 0");
            assertThat(group.at("/members/0/assignment").toString())
                .isEqualTo("[{\"topic\":\"orders\",\"partitions\":[0,1,2]}]");
          });
      assertThat(send(3, "DELETE", "/v1/groups/app/offsets?topic=orders&dryRun", "").statusCode())
          .isEqualTo(409);
      assertThat(metrics(coordinator(3, "app"))).doesNotContain("floe_group_rebalances_total 0.0");
    }
  }

  private void followsTheCoordinatorAndNeverShowsUnknownLagAsZero() throws Exception {
    int old = coordinator(1, "billing");
    int other = old % 3 + 1;
    create("lonely", Map.of(0, List.of(old)));
    String reset = "{\"to\":\"offset\",\"offset\":9,\"topics\":[{\"topic\":\"lonely\"}]}";
    eventually(() -> json(send(other, "POST", "/v1/groups/billing/offsets/reset", reset)));
    String orders = "floe_group_lag_records{group=\"billing\",topic=\"orders\"} 19.0";
    String lonely = "floe_group_lag_records{group=\"billing\",topic=\"lonely\"} 1.0";
    eventually(() -> assertThat(metrics(old)).contains(orders, lonely));
    assertThat(metrics(other)).noneMatch(line -> line.contains("billing"));

    cluster.pause(old);
    JsonNode page = get(other, "/v1/groups?search=billing");
    // The group is missing until the coordinator is replaced, and the list must say so.
    if (page.get("items").isEmpty()) {
      assertThat(page.get("complete").asBoolean()).isFalse();
      assertThat(page.get("unavailableCoordinators").toString()).contains(Integer.toString(old));
    }
    eventually(
        () -> {
          assertThat(rows(get(other, "/v1/groups?search=billing").get("items"), "id", "lagRecords"))
              .containsExactly("billing null");
          JsonNode group = get(other, "/v1/groups/billing");
          assertThat(rows(group.get("topics"), "topic", "lagRecords"))
              .containsExactly("lonely null", "orders 19");
          assertThat(metrics(group.get("coordinator").asInt()))
              .contains(orders)
              .noneMatch(line -> line.startsWith("floe_group_lag") && line.contains("lonely"));
        });
    assertThat(send(other, "POST", "/v1/groups/billing/offsets/reset", reset).statusCode())
        .isEqualTo(503);

    cluster.resume(old);
    eventually(
        () -> {
          int coordinator = coordinator(other, "billing");
          assertThat(metrics(coordinator)).contains(orders, lonely);
          for (int node : cluster.ids()) {
            assertThat(metrics(node).contains(orders)).isEqualTo(node == coordinator);
          }
          assertThat(get(old, "/v1/groups").get("complete").asBoolean()).isTrue();
        });
  }

  private void ranksManyGroups() throws Exception {
    cluster
        .admin(1)
        .createTopics(List.of(new NewTopic("wide", MANY_PARTITIONS, (short) 1)))
        .all()
        .get();
    fill("wide", 1, MANY_GROUPS);
    List<KafkaFuture<Void>> commits = new ArrayList<>();
    for (int i = 0; i < MANY_GROUPS; i++) {
      var offsets = Map.of(new TopicPartition("wide", 0), new OffsetAndMetadata(MANY_GROUPS - i));
      commits.add(cluster.admin(1).alterConsumerGroupOffsets("many-" + i, offsets).all());
      if (commits.size() % 200 == 0) {
        commits.getLast().get();
      }
    }
    KafkaFuture.allOf(commits.toArray(KafkaFuture<?>[]::new)).get();

    eventually(
        () -> {
          long beganNanos = System.nanoTime();
          JsonNode page = get(2, "/v1/groups?topic=wide&sort=lagSeconds&limit=2");
          System.out.println(
              "NOTE listed in " + (System.nanoTime() - beganNanos) / 1_000_000 + " ms");
          assertThat(page.get("total").asInt()).isEqualTo(MANY_GROUPS);
          assertThat(rows(page.get("items"), "id", "lagRecords"))
              .containsExactly(
                  "many-%d %<d".formatted(MANY_GROUPS - 1),
                  "many-%d %<d".formatted(MANY_GROUPS - 2));
        });

    // With so long an id, these offsets do not fit in one batch of the coordinator.
    String path = "/v1/groups/" + "x".repeat(25_000) + "/offsets";
    String reset =
        "{\"to\":\"latest\",\"topics\":[{\"topic\":\"wide\",\"partitions\":%s}]}"
            .formatted(IntStream.range(0, 60).boxed().toList());
    json(send(1, "POST", path + "/reset", reset));
    assertThat(json(send(1, "DELETE", path + "?topic=wide", "")).get("offsets")).hasSize(60);
  }

  private void create(String topic, Map<Integer, List<Integer>> replicas) throws Exception {
    cluster.admin(1).createTopics(List.of(new NewTopic(topic, replicas))).all().get();
    fill(topic, replicas.size(), 10);
  }

  /// The records of a partition are a minute apart.
  private void fill(String topic, int partitions, int records) throws Exception {
    try (var producer =
        new KafkaProducer<>(
            Map.<String, Object>of("bootstrap.servers", cluster.bootstrap(1), "linger.ms", 200),
            new StringSerializer(),
            new StringSerializer())) {
      var sent =
          IntStream.range(0, partitions * records)
              .mapToObj(
                  i ->
                      producer.send(
                          new ProducerRecord<>(
                              topic,
                              i % partitions,
                              FIRST_MILLIS + i / partitions * 60_000L,
                              "k",
                              "v")))
              .toList();
      for (var each : sent) {
        each.get();
      }
    }
  }

  private int coordinator(int via, String group) throws Exception {
    return get(via, "/v1/groups/" + group).get("coordinator").asInt();
  }

  private List<String> metrics(int node) throws Exception {
    return send(node, "GET", "/metrics", "")
        .body()
        .lines()
        .filter(line -> line.startsWith("floe_group_") || line.startsWith("floe_offset_"))
        .toList();
  }

  private JsonNode get(int node, String target) throws Exception {
    return json(send(node, "GET", target, ""));
  }

  private static JsonNode json(HttpResponse<String> response) throws Exception {
    assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
    return JSON.readTree(response.body());
  }

  private HttpResponse<String> send(int node, String method, String target, String json)
      throws Exception {
    return http.send(
        HttpRequest.newBuilder(
                URI.create(
                    "http://" + cluster.node(node).awaitReady(Nodes.READY_LIMIT).http() + target))
            .timeout(Duration.ofMinutes(1))
            .header("Content-Type", "application/json")
            .method(method, HttpRequest.BodyPublishers.ofString(json))
            .build(),
        HttpResponse.BodyHandlers.ofString());
  }

  /// For each element, the values of these fields with spaces between them.
  private static List<String> rows(Iterable<JsonNode> elements, String... fields) {
    List<String> rows = new ArrayList<>();
    for (JsonNode element : elements) {
      rows.add(
          Arrays.stream(fields)
              .map(name -> element.get(name).asText())
              .collect(Collectors.joining(" ")));
    }
    return rows;
  }
}
