package io.floe.http.v1.groups;

import static io.floe.http.v1.groups.GroupFixture.assertProblem;
import static io.floe.http.v1.groups.GroupFixture.encode;
import static io.floe.http.v1.groups.GroupFixture.rows;
import static io.floe.http.v1.groups.GroupFixture.timestamp;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.floe.api.metrics.Metric;
import io.floe.http.testing.Client;
import io.floe.http.testing.Eventually;
import io.floe.http.testing.Scrape;
import io.floe.http.testing.TestCluster;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class GroupRoutesTest {
  /// Partition 1 starts at offset 4; all three end at 10.
  private static final String TOPIC = "groups-orders";

  /// One partition, which no consumer reads.
  private static final String OTHER = "groups-other";

  private static GroupFixture fixture;
  private static Client client;

  @BeforeAll
  static void createTopics() throws Exception {
    fixture = new GroupFixture(TestCluster.shared());
    client = fixture.cluster.client(1);
    fixture.topic(TOPIC, 3);
    fixture.topic(OTHER, 1);
    fixture
        .kafka
        .deleteRecords(Map.of(new TopicPartition(TOPIC, 1), RecordsToDelete.beforeOffset(4)))
        .all()
        .get();
    fixture.commit("groups-first", OTHER, 10);
    Eventually.holds(
        () -> {
          for (int node : fixture.cluster.running()) {
            JsonNode page =
                fixture.cluster.client(node).get("/v1/groups?search=groups-first").json(200);
            assertThat(page.get("complete").asBoolean()).isTrue();
            assertThat(page.get("total").asInt()).isOne();
          }
        });
  }

  @AfterAll
  static void close() {
    fixture.close();
  }

  @Test
  void countsLagFromTheCommitOrElseFromTheLogStart() throws Exception {
    fixture.commit("lagging", TOPIC, 7, 2);
    fixture.commit("lagging", OTHER, 99);
    Client node = fixture.otherThanCoordinator("lagging");

    Eventually.holds(
        () -> {
          long before = System.currentTimeMillis();
          JsonNode items = node.get("/v1/groups/lagging/offsets").json(200).get("items");
          JsonNode group = node.get("/v1/groups/lagging").json(200);

          assertThat(
                  rows(
                      items,
                      "topic",
                      "partition",
                      "committedOffset",
                      "startOffset",
                      "endOffset",
                      "lagRecords"))
              .containsExactly(
                  TOPIC + " 0 7 0 10 3",
                  TOPIC + " 1 2 4 10 6",
                  TOPIC + " 2 null 0 10 10",
                  OTHER + " 0 99 0 10 0");
          assertAge(items.get(0), 7, before);
          assertAge(items.get(1), 4, before);
          assertAge(items.get(2), 0, before);
          assertThat(items.get(3).get("lagSeconds").asText()).isEqualTo("0.0");
          assertThat(rows(group.get("topics"), "topic", "partitionCount", "lagRecords"))
              .containsExactly(TOPIC + " 3 19", OTHER + " 1 0");
          assertThat(group.get("lagRecords").asLong()).isEqualTo(19);
          assertAge(group, 0, before);
        });

    JsonNode first = node.get("/v1/groups/lagging/offsets?limit=2&topic=" + TOPIC).json(200);
    String next = "&after=" + encode(first.get("next").asText());
    JsonNode second = node.get("/v1/groups/lagging/offsets?topic=" + TOPIC + next).json(200);
    assertThat(first.get("total").asInt()).isEqualTo(3);
    assertThat(rows(first.get("items"), "partition")).containsExactly("0", "1");
    assertThat(rows(second.get("items"), "partition")).containsExactly("2");
  }

  private static void assertAge(JsonNode row, long offset, long beforeMillis) {
    assertThat(Math.round(row.get("lagSeconds").asDouble() * 1000))
        .isBetween(
            beforeMillis - timestamp(offset), System.currentTimeMillis() - timestamp(offset));
  }

  @ParameterizedTest
  @ValueSource(strings = {"classic", "consumer"})
  void showsMembersAndRefusesChangesThatWouldDisturbThem(String protocol) throws Exception {
    String id = "active-" + protocol;
    String path = "/v1/groups/" + id;
    fixture.commit(id, OTHER, 3);
    Client node = fixture.otherThanCoordinator(id);
    Scrape before = Scrape.of(fixture.cluster);
    try (var consumer = fixture.member(id, protocol, TOPIC)) {
      String member = consumer.groupMetadata().memberId();
      Eventually.holds(
          () -> {
            JsonNode group = node.get(path).json(200);
            assertThat(rows(group.get("members"), "id", "clientId"))
                .containsExactly(member + " reader-" + id);
            assertThat(group.get("type").asText()).isEqualTo(protocol);
            assertThat(group.get("state").asText()).isEqualTo("Stable");
            assertThat(group.at("/members/0/assignment").toString())
                .isEqualTo("[{\"topic\":\"" + TOPIC + "\",\"partitions\":[0,1,2]}]");
            assertThat(
                    rows(
                        node.get(path + "/offsets").json(200).get("items"),
                        "lagRecords",
                        "memberId"))
                .containsExactly("10 " + member, "6 " + member, "10 " + member, "7 null");
            assertThat(Scrape.of(fixture.cluster).sum(Metric.GROUP_MEMBERS, "group", id)).isOne();
          });
      consumer.commitSync(Map.of(new TopicPartition(TOPIC, 0), new OffsetAndMetadata(5)));

      for (String dryRun : List.of("dryRun=true", "dryRun=false")) {
        assertProblem(
            node.send("POST", path + "/offsets/reset?" + dryRun, "{\"to\":\"latest\"}"),
            409,
            "group-has-members");
        assertProblem(node.send("DELETE", path + "?" + dryRun), 409, "group-has-members");
        assertProblem(
            node.send("DELETE", path + "/offsets?topic=" + TOPIC + "&" + dryRun),
            409,
            "group-has-members");
        node.send("DELETE", path + "/offsets?topic=" + OTHER + "&" + dryRun).json(200);
      }
    }

    assertThat(fixture.committed(id)).isEqualTo(Map.of(TOPIC + "-0", 5L));
    Eventually.holds(
        () -> {
          Scrape after = Scrape.of(fixture.cluster);
          for (Metric counter :
              List.of(Metric.GROUP_REBALANCES_TOTAL, Metric.OFFSET_COMMITS_TOTAL)) {
            assertThat(after.sum(counter)).isGreaterThan(before.sum(counter));
          }
        });
  }

  @Test
  void resetsToEachKindOfTargetWithinTheLog() throws Exception {
    fixture.commit("moved", TOPIC, 7, 5);

    assertThat(preview("\"to\":\"earliest\"")).containsExactly("7 0", "5 4", "null 0");
    assertThat(preview("\"to\":\"latest\"")).containsExactly("7 10", "5 10", "null 10");
    assertThat(preview("\"to\":\"offset\",\"offset\":2")).containsExactly("7 2", "5 4", "null 2");
    assertThat(preview("\"to\":\"offset\",\"offset\":11"))
        .containsExactly("7 10", "5 10", "null 10");
    assertThat(preview("\"to\":\"shift\",\"shift\":-3")).containsExactly("7 4", "5 4");
    assertThat(preview("\"to\":\"shift\",\"shift\":" + Long.MAX_VALUE))
        .containsExactly("7 10", "5 10");
    assertThat(preview("\"to\":\"timestamp\",\"timestamp\":" + (timestamp(2) + 1)))
        .containsExactly("7 3", "5 4", "null 3");
    assertThat(preview("\"to\":\"timestamp\",\"timestamp\":" + timestamp(50)))
        .containsExactly("7 10", "5 10", "null 10");
    assertThat(
            preview(
                "\"to\":\"latest\",\"topics\":[{\"topic\":\"" + TOPIC + "\",\"partitions\":[1]}]"))
        .containsExactly("5 10");
    assertThat(fixture.committed("moved")).isEqualTo(Map.of(TOPIC + "-0", 7L, TOPIC + "-1", 5L));

    JsonNode done =
        reset(
                "moved",
                "",
                """
                "offsets":[{"topic":"$","partition":0,"offset":1},{"topic":"$","partition":2,"offset":50}]
                """)
            .json(200);

    assertThat(
            rows(done.get("offsets"), "partition", "after", "lagRecordsBefore", "lagRecordsAfter"))
        .containsExactly("0 1 3 9", "2 10 10 0");
    assertThat(fixture.committed("moved"))
        .isEqualTo(Map.of(TOPIC + "-0", 1L, TOPIC + "-1", 5L, TOPIC + "-2", 10L));
  }

  private static List<String> preview(String fields) {
    return rows(reset("moved", "&dryRun=true", fields).json(200).get("offsets"), "before", "after");
  }

  /// @param fields of the body, with `$` for the topic
  private static Client.Reply reset(String group, String query, String fields) {
    return fixture
        .otherThanCoordinator(group)
        .send(
            "POST",
            "/v1/groups/-/offsets/reset?id=" + encode(group) + query,
            "{" + fields.replace("$", TOPIC) + "}");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          400 | to is required           | "topics":[{"topic":"$"}]
          400 | to must be earliest      | "to":"start"
          400 | timestamp is required    | "to":"timestamp"
          400 | shift needs              | "to":"latest","shift":1
          400 | topics must not be empty | "to":"latest","topics":[]
          400 | partitions must not be   | "to":"latest","topics":[{"topic":"$","partitions":[]}]
          400 | to cannot be combined    | "to":"latest","offsets":[]
          400 | offsets[0].offset must   | "offsets":[{"topic":"$","partition":0,"offset":-1}]
          400 | is selected twice        | "to":"latest","topics":[{"topic":"$"},{"topic":"$"}]
          404 | there is no topic        | "to":"latest","topics":[{"topic":"$"},{"topic":""}]
          404 | has no partition 3       | "to":"latest","topics":[{"topic":"$","partitions":[0,3]}]
          404 | there is no group        | "to":"latest"
          409 | no committed offset      | "to":"shift","shift":1,"topics":[{"topic":"$"}]
          """)
  void refusesAWrongResetAndCreatesNoGroup(int status, String detail, String fields) {
    assertThat(reset("refused", "", fields).json(status).get("detail").asText()).contains(detail);
    assertProblem(client.get("/v1/groups/refused"), 404, "unknown-group");
  }

  @Test
  void refusesWrongParameters() {
    for (String query : List.of("sort=lag", "state=stable", "sort=lagRecords&after=x", "limit=0")) {
      assertProblem(client.get("/v1/groups?" + query), 400, "invalid-field");
    }
    assertProblem(client.get("/v1/groups?topic=groups-none"), 404, "unknown-topic");
    assertProblem(client.get("/v1/groups/a?id=b"), 400, "invalid-field");
    assertProblem(client.send("DELETE", "/v1/groups/groups-first/offsets"), 400, "invalid-field");
    String latest = "\"to\":\"latest\",\"topics\":[{\"topic\":\"$\"}]";
    assertProblem(reset("", "", latest), 400, "invalid-request");
    assertProblem(reset("floe.walrus", "&dryRun=true", latest), 400, "invalid-request");
  }

  @Test
  void deletesOffsetsAndGroupsUnlessItIsADryRun() throws Exception {
    String path = "/v1/groups/deleted";
    String second = path + "/offsets?partition=1&topic=" + TOPIC;
    fixture.commit("deleted", TOPIC, 1, 6);
    Client node = fixture.otherThanCoordinator("deleted");

    assertThat(
            rows(
                node.send("DELETE", second + "&dryRun").json(200).get("offsets"),
                "before",
                "after"))
        .containsExactly("6 null");
    assertThat(rows(node.send("DELETE", path + "?dryRun").json(200).get("offsets"), "before"))
        .containsExactly("1", "6");
    assertThat(fixture.committed("deleted")).hasSize(2);

    node.send("DELETE", second).json(200);
    assertThat(fixture.committed("deleted")).isEqualTo(Map.of(TOPIC + "-0", 1L));
    assertProblem(node.send("DELETE", second + "&dryRun"), 409, "no-committed-offset");
    assertThat(ids("search=deleted&topic=" + TOPIC)).containsExactly("deleted");

    node.send("DELETE", path).json(200);
    assertThat(ids("search=deleted&topic=" + TOPIC)).isEmpty();
    assertThat(fixture.committed("deleted")).isEmpty();
    assertProblem(node.send("DELETE", path + "?dryRun"), 404, "unknown-group");
  }

  @Test
  void listsTheWorstGroupsFirstAcrossCoordinators() throws Exception {
    // Consecutive hash codes, and so different partitions of the offsets topic.
    fixture.commit("Ranked-a", TOPIC, 9, 9, 9);
    fixture.commit("Ranked-b", TOPIC, 5, 5, 5);
    fixture.commit("Ranked-c", TOPIC, 1, 10, 10);
    fixture.commit("Ranked-d", TOPIC, 9, 9, 9);
    fixture.commit("Ranked-d", OTHER, 3);
    String search = "search=rANKED-";

    Eventually.holds(
        () -> {
          assertThat(ids(search + "&sort=lagSeconds"))
              .containsExactly("Ranked-c", "Ranked-d", "Ranked-b", "Ranked-a");
          assertThat(ids(search + "&sort=lagRecords"))
              .containsExactly("Ranked-b", "Ranked-d", "Ranked-c", "Ranked-a");
          assertThat(ids(search + "&sort=lagRecords&topic=" + TOPIC))
              .containsExactly("Ranked-b", "Ranked-c", "Ranked-a", "Ranked-d");
          assertThat(ids(search)).containsExactly("Ranked-a", "Ranked-b", "Ranked-c", "Ranked-d");
          assertThat(ids(search + "&state=Stable")).isEmpty();
          JsonNode page = client.get("/v1/groups?" + search + "&topic=" + OTHER).json(200);
          assertThat(
                  rows(page.get("items"), "id", "state", "memberCount", "topicCount", "lagRecords"))
              .containsExactly("Ranked-d Empty 0 2 7");
        });
  }

  /// Reads pages of one group each.
  private static List<String> ids(String query) {
    List<String> ids = new ArrayList<>();
    JsonNode page = completePage(query);
    while (true) {
      ids.addAll(rows(page.get("items"), "id"));
      if (page.get("next").isNull()) {
        assertThat(page.get("total").asInt()).isEqualTo(ids.size());
        return ids;
      }
      page = completePage(query + "&after=" + encode(page.get("next").asText()));
    }
  }

  private static JsonNode completePage(String query) {
    AtomicReference<JsonNode> page = new AtomicReference<>();
    Eventually.holds(
        () -> {
          page.set(client.get("/v1/groups?limit=1&" + query).json(200));
          assertThat(page.get().get("complete").asBoolean()).isTrue();
        });
    return page.get();
  }

  @Test
  void takesAnyTextAsAnId() throws Exception {
    fixture.topic("groups-odd", 1);
    List<String> addressable =
        List.of(
            "", "-", ".", "..", "a/b c+d%2F?#&\\", "<b>\"\n\u0000", "größe😀", "x".repeat(3_000));
    List<String> all = new ArrayList<>(addressable);
    all.addAll(List.of("é".repeat(16_000) + "1", "é".repeat(16_000) + "2"));
    for (String id : all) {
      fixture.commit(id, "groups-odd", 1);
    }

    Eventually.holds(
        () -> assertThat(ids("topic=groups-odd")).containsExactlyInAnyOrderElementsOf(all));
    assertThat(client.get("/v1/groups/" + encode(all.get(4))).json(200).get("id").asText())
        .isEqualTo(all.get(4));
    for (String id : addressable) {
      JsonNode deleted = client.send("DELETE", "/v1/groups/-?id=" + encode(id)).json(200);
      assertThat(deleted.get("group").asText()).isEqualTo(id);
    }
    assertThat(ids("topic=groups-odd")).hasSize(2);
    fixture.kafka.deleteConsumerGroups(all.subList(addressable.size(), all.size())).all().get();
  }

  @Test
  void onlyTheCoordinatorReportsLagAndOnlyWhileTheGroupAndTopicExist() throws Exception {
    fixture.topic("groups-brief", 1);
    fixture.commit("measured", "groups-brief", 6);
    fixture.commit("measured", OTHER, 10);
    String[] brief = {"group", "measured", "topic", "groups-brief"};
    String[] other = {"group", "measured", "topic", OTHER};
    long before = System.currentTimeMillis();

    Eventually.holds(
        () -> {
          Scrape scrape = Scrape.of(fixture.cluster);
          assertThat(scrape.samples(Metric.GROUP_LAG_RECORDS, brief))
              .extracting(Scrape.Sample::value)
              .containsExactly(4.0);
          assertThat(Math.round(scrape.sum(Metric.GROUP_LAG_SECONDS, brief) * 1000))
              .isBetween(before - timestamp(6), System.currentTimeMillis() - timestamp(6));
          assertThat(scrape.samples(Metric.GROUP_LAG_SECONDS, other))
              .extracting(Scrape.Sample::value)
              .containsExactly(0.0);
        });
    assertThat(
            Scrape.of(fixture.cluster).sum(Metric.TOPIC_OUT_BYTES_TOTAL, "topic", "groups-brief"))
        .isZero();

    fixture.kafka.deleteTopics(List.of("groups-brief")).all().get();
    Eventually.holds(
        () ->
            assertThat(Scrape.of(fixture.cluster).has(Metric.GROUP_LAG_RECORDS, brief)).isFalse());
    fixture.kafka.deleteConsumerGroups(List.of("measured")).all().get();
    Eventually.holds(
        () -> {
          Scrape scrape = Scrape.of(fixture.cluster);
          assertThat(scrape.has(Metric.GROUP_LAG_RECORDS, other)).isFalse();
          assertThat(scrape.has(Metric.GROUP_MEMBERS, "group", "measured")).isFalse();
        });
  }
}
