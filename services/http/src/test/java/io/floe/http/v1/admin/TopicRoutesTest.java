package io.floe.http.v1.admin;

import static io.floe.http.v1.admin.Calls.detail;
import static io.floe.http.v1.admin.Calls.json;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.floe.http.testing.Client;
import io.floe.http.testing.Eventually;
import io.floe.http.testing.TestCluster;
import io.floe.model.metadata.TopicConfigs;
import io.floe.model.metadata.TopicRecord;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class TopicRoutesTest {
  private final TestCluster cluster = TestCluster.shared();
  private final Calls api = new Calls(cluster.client(1));

  @Test
  void createsATopicThatEveryNodeKnowsAndDeletesIt() {
    String body = "{\"name\": \"routes.Life\", \"configs\": {\"retention.ms\": \"60000\"}}";
    ObjectNode planned = (ObjectNode) api.send(200, "POST", "/v1/topics?dryRun=true", body);
    api.send(404, "GET", "/v1/topics/routes.Life");

    Client.Reply reply = cluster.client(2).send("POST", "/v1/topics", body);
    JsonNode created = reply.json(201);
    assertThat(planned)
        .isEqualTo(
            json(
                "{'name': 'routes.Life', 'id': null, 'internal': false, 'compacted': false, 'sparse': false, 'tiered': false, 'scheduled': false, 'keys': 'off', 'partitions': 1, 'replicationFactor': 3, 'replicas': 3, 'configs': {'retention.ms': '60000'},"
                    + " 'authorizedOperations': ['read', 'write', 'delete', 'alter', 'describe', 'describe_configs', 'alter_configs']}"));
    assertThat(created).isEqualTo(planned.put("id", topic("routes.Life").id().toString()));
    assertThat(api.get(reply.header("Location"))).isEqualTo(created);
    assertThat(api.get("/v1/topics?search=TES.li").get("items")).containsExactly(created);
    for (String query : List.of("", "?dryRun=true")) {
      assertThat(api.send(409, "POST", "/v1/topics" + query, body).get("type").asText())
          .endsWith(":topic-exists");
    }

    assertThat(
            api.send(200, "DELETE", "/v1/topics/routes.Life?dryRun=true").get("message").asText())
        .contains("would be deleted");
    api.get("/v1/topics/routes.Life");
    api.send(200, "DELETE", "/v1/topics/routes.Life");
    cluster.client(3).get("/v1/topics/routes.Life").json(404);
  }

  @Test
  void refusesATopicInADryRunAsInTheRealCall() {
    Map.of(
            "{'name': 'a b'}", "name",
            "{'name': '__consumer_offsets'}", "name",
            "{'name': 'routes-bad', 'configs': {'retention.msx': '1'}}", "configs",
            "{'name': 'routes-bad', 'assignment': [[1, 9]]}", "assignment",
            "{'name': 'routes-bad', 'assignment': [[1, 2], [1]]}", "assignment",
            "{'name': 'routes-bad', 'assignment': [[1]], 'partitions': 1}", "assignment",
            "{'name': 'routes-bad', 'assignment': []}", "assignment")
        .forEach(
            (body, field) -> {
              JsonNode problem = api.send(400, "POST", "/v1/topics?dryRun=true", body);
              assertThat(problem.path("field").asText()).as(body).isEqualTo(field);
              assertThat(api.send(400, "POST", "/v1/topics", body)).isEqualTo(problem);
            });
  }

  @Test
  void changesSettingsAllOrNone() {
    api.send(
        201, "POST", "/v1/topics", "{'name': 'routes-config', 'configs': {'segment.ms': '5'}}");
    String url = "/v1/topics/routes-config/config";
    JsonNode before = api.get(url);
    assertThat(setting(before, "segment.ms").get("note").asText()).isEqualTo("raised to 1000");
    String change =
        "{'configs': {'retention.ms': '7', 'segment.ms': null}, 'replicationFactor': 2, 'version': "
            + before.get("version")
            + "}";

    api.send(200, "PATCH", url + "?dryRun=true", change);
    api.send(400, "PATCH", url, "{'configs': {'retention.ms': '7', 'segment.bytes': 'x'}}");
    api.send(400, "PATCH", url, "{}");
    assertThat(detail(api.send(400, "PATCH", url, "{'configs': {'segmnt.ms': null}}")))
        .contains("segment.ms");
    assertThat(api.get(url)).isEqualTo(before);

    api.send(200, "PATCH", url, change);
    JsonNode after = api.get(url);
    assertThat(after.get("replicationFactor").asInt()).isEqualTo(2);
    assertThat(List.of(setting(after, "retention.ms"), setting(after, "segment.ms")))
        .map(each -> each.get("value").asText(), each -> each.get("set").asBoolean())
        .containsExactly(tuple("7", true), tuple(TopicConfigs.SEGMENT_MS.defaultValue(), false));
    api.send(409, "PATCH", url, change);
  }

  @Test
  void previewsAndChangesTopicDefaults() {
    api.send(201, "POST", "/v1/topics", "{'name': 'routes-inherits'}");
    api.send(
        201, "POST", "/v1/topics", "{'name': 'routes-own', 'configs': {'retention.ms': '-1'}}");
    String url = "/v1/topic-defaults";
    JsonNode affected =
        api.send(200, "PATCH", url + "?dryRun=true", "{'configs': {'retention.ms': '1000'}}")
            .get("affectedTopics");
    assertThat(affected)
        .contains(
            json("{'topic': 'routes-inherits', 'effects': ['retention.ms: 604800000 -> 1000']}"));
    assertThat(affected.findValuesAsText("topic"))
        .doesNotContain("routes-own", "__consumer_offsets");
    assertThat(setting(api.get(url), "retention.ms").get("source").asText()).isEqualTo("built_in");
    assertThat(detail(api.send(400, "PATCH", url, "{'configs': {'segmnt.ms': null}}")))
        .contains("segment.ms");
    api.send(400, "PATCH", url, "{'configs': {'retention.ms': '" + "9".repeat(70_000) + "'}}");

    // Other tests share the cluster, and this setting does not disturb them.
    api.send(
        200,
        "PATCH",
        url,
        "{'configs': {'compression.gzip.level': '2" + " ".repeat(70_000) + "'}}");
    JsonNode onAnotherNode = cluster.client(3).get("/v1/topics/routes-own/config").json(200);
    JsonNode level = setting(onAnotherNode, "compression.gzip.level");
    assertThat(List.of("value", "defaultValue", "source", "set"))
        .map(field -> level.get(field).asText())
        .containsExactly("2", "2", "cluster", "false");
    api.send(200, "PATCH", url, "{'configs': {'compression.gzip.level': null}}");
    assertThat(setting(api.get(url), "compression.gzip.level").get("value").asText())
        .isEqualTo("-1");
  }

  @Test
  void addsPartitionsAndChangesTheirAssignment() {
    api.send(201, "POST", "/v1/topics", "{'name': 'routes-grow', 'assignment': [[2, 3]]}");
    String url = "/v1/topics/routes-grow";
    String more = "{'total': 2, 'assignment': [[3, 1]]}";
    String automatic = "{'partitions': [{'partition': 0, 'replicas': []}]}";
    api.send(200, "POST", url + "/partitions?dryRun=true", more);
    api.send(200, "PATCH", url + "/assignment?dryRun=true", automatic);
    api.send(200, "POST", url + "/leader-election?dryRun=true");
    api.send(400, "POST", url + "/partitions", "{'total': 1}");
    api.send(
        400,
        "PATCH",
        url + "/assignment",
        "{'partitions': [{'partition': 0, 'replicas': []}, {'partition': 0, 'replicas': []}]}");
    api.send(409, "POST", url + "/assignment/cancel");
    assertThat(api.get(url + "/assignment").get("items"))
        .isEqualTo(json("[{'partition': 0, 'replicas': [2, 3], 'reassigning': false}]"));

    api.send(200, "POST", url + "/partitions", more);
    api.send(200, "PATCH", url + "/assignment", automatic);
    assertThat(api.get(url + "/assignment").findValues("replicas"))
        .containsExactly(json("[]"), json("[3, 1]"));
    assertThat(detail(api.send(409, "POST", url + "/leader-election", "{'partitions': [0, 1]}")))
        .startsWith("routes-grow-0 has no preferred leader");
  }

  @Test
  void movesALeaderThroughAnyNodeAndListsTheSegments() {
    api.send(201, "POST", "/v1/topics", "{'name': 'routes-move', 'assignment': [[2, 3]]}");
    Eventually.holds(
        () -> assertThat(api.lastSegment("routes-move", 0).get("sizeBytes")).hasToString("0"));
    api.produce("routes-move", 0, System.currentTimeMillis() - 1);
    long timestamp = System.currentTimeMillis();
    api.produce("routes-move", 0, timestamp);
    Eventually.holds(
        () ->
            assertThat(api.lastSegment("routes-move", 0).get("maxTimestamp").asLong())
                .isEqualTo(timestamp));
    JsonNode open = api.lastSegment("routes-move", 0);
    String url = "/v1/topics/routes-move/partitions/0/move";
    Map.of(
            "{'to': 9}", "node 9 is not registered",
            "{'from': 1, 'to': 3}", "node 1 has no replica",
            "{'from': 2, 'to': 3}", "node 3 already has a replica",
            "{'from': 2, 'to': 1}", "no replica can move from node 2",
            "{'to': 3, 'segment': 999999999}", "the open segment is " + open.get("id"))
        .forEach(
            (body, why) -> {
              assertThat(detail(api.send(409, "POST", url + "?dryRun=true", body))).startsWith(why);
              assertThat(detail(api.send(409, "POST", url, body))).startsWith(why);
            });
    api.send(200, "POST", url + "?dryRun=true", "{'to': 1}");

    String status =
        api.send(202, "POST", url, "{'to': 3, 'segment': " + open.get("id") + "}")
            .get("statusUrl")
            .asText();
    Eventually.holds(
        () -> {
          JsonNode sealed = api.get("/v1/topics/routes-move/segments").at("/items/0");
          assertThat(sealed.get("endOffset").asLong()).isEqualTo(2);
          assertThat(sealed.get("maxTimestamp").asLong()).isEqualTo(timestamp);
          assertThat(sealed.get("replicas").findValues("sizeBytes"))
              .hasSize(2)
              .allMatch(size -> size.asLong() > 100);
          // The preferred leader may have taken over again, but not from node 1.
          assertThat(api.get(status).findValuesAsText("writer"))
              .isSubsetOf("2", "3")
              .hasSizeGreaterThan(1);
        });
  }

  private TopicRecord topic(String name) {
    return cluster.node(1).log().metadata().topic(name);
  }

  private static JsonNode setting(JsonNode config, String name) {
    return config
        .get("configs")
        .valueStream()
        .filter(each -> each.get("name").asText().equals(name))
        .findAny()
        .orElseThrow();
  }
}
