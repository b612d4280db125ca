package io.floe.http.v1.admin;

import static io.floe.http.v1.admin.Calls.detail;
import static io.floe.http.v1.admin.Calls.json;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import com.fasterxml.jackson.databind.JsonNode;
import io.floe.adminclient.ClusterConnection;
import io.floe.adminclient.Profile;
import io.floe.adminclient.RemoteException;
import io.floe.api.admin.ClusterHealth;
import io.floe.api.admin.MetadataBackup;
import io.floe.api.admin.PartitionName;
import io.floe.api.admin.PlannedMove;
import io.floe.http.testing.Eventually;
import io.floe.http.testing.TestCluster;
import io.floe.model.NodeId;
import io.floe.model.SegmentId;
import io.floe.model.metadata.FeatureLevel;
import io.floe.model.metadata.MetadataLimits;
import io.floe.model.metadata.MetadataState;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;

/// Takes four nodes through their life. Each operation that Kafka's protocol carries as a config is
/// made both ways, by the CLI's client and by its route, and the effects are compared.
@Tag("full")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class OperatorActionsTest {
  private static final String LEVEL_1 = "floe.metadata.initial-feature-level = 1";
  private static final String FINALIZE = "{'level': " + FeatureLevel.HIGHEST.number() + "}";

  private static TestCluster cluster;
  private static ClusterConnection tunnel;
  private static Calls api;

  @BeforeAll
  static void start() {
    cluster = TestCluster.start(4, LEVEL_1);
    tunnel = connect(cluster);
    api = new Calls(cluster.client(1));
  }

  @AfterAll
  static void stop() {
    tunnel.close();
    cluster.close();
  }

  @AfterEach
  void deleteTopics() {
    metadata().topics().forEach(topic -> api.send(200, "DELETE", "/v1/topics/" + topic.name()));
  }

  @Test
  @Order(1)
  void finalizesTheUpgrade() {
    api.send(
        201, "POST", "/v1/topics", "{'name': 'table', 'configs': {'cleanup.policy': 'compact'}}");
    assertThat(api.get("/v1/topics/table/config").toString()).contains("compaction needs");
    assertThat(api.get("/v1/features").get("topicsToCompact"))
        .map(JsonNode::asText)
        .containsExactly("table");
    Eventually.holds(
        () -> assertThat(api.get("/v1/features").get("canFinalize").asBoolean()).isTrue());
    assertThat(api.get("/v1/features").get("changes"))
        .map(JsonNode::asText)
        .isEqualTo(tunnel.cluster().upgradeStatus().changes());
    assertThat(
            api.send(200, "POST", "/v1/features/finalize?dryRun=true", FINALIZE)
                .get("message")
                .asText())
        .endsWith("which starts to compact table");
    assertThat(tunnel.cluster().upgradeStatus().level()).isEqualTo(1);

    api.send(200, "POST", "/v1/features/finalize", FINALIZE);

    assertThat(api.get("/v1/features").get("finalized").asBoolean()).isTrue();
    assertThat(api.get("/v1/features").get("topicsToCompact")).isEmpty();
    assertThat(api.get("/v1/topics/table/config").toString()).doesNotContain("compaction needs");
    try (TestCluster twin =
            TestCluster.start(1, LEVEL_1 + "\nfloe.gateway.default-replication-factor = 2");
        ClusterConnection other = connect(twin)) {
      other.cluster().finalizeUpgrade(FeatureLevel.HIGHEST.number());
      assertThat(twin.node(1).log().metadata().featureLevel()).isEqualTo(metadata().featureLevel());
      assertThat(
              new Calls(twin.client(1))
                  .send(201, "POST", "/v1/topics", "{'name': 't'}")
                  .get("replicationFactor")
                  .asInt())
          .isEqualTo(2);
    }
  }

  @Test
  @Order(2)
  void changesFactorsAndAssignments() {
    for (String name : List.of("route", "tunnel")) {
      create(name, "[[1, 2], [2, 3]]");
    }
    api.send(
        200,
        "PATCH",
        "/v1/topics/route/assignment",
        "{'partitions': [{'partition': 0, 'replicas': []}]}");
    api.send(200, "PATCH", "/v1/topics/route/config", "{'replicationFactor': 3}");
    tunnel.topics().unassign("tunnel", List.of(0));
    tunnel.topics().alter("tunnel", 3, Map.of(), List.of());

    Eventually.holds(
        () -> {
          for (String name : List.of("route", "tunnel")) {
            assertThat(api.get("/v1/topics/" + name).get("replicationFactor").asInt()).isEqualTo(3);
            assertThat(api.get("/v1/topics/" + name + "/assignment").findValues("replicas"))
                .containsExactly(json("[]"), json("[2, 3]"));
            assertThat(api.lastSegment(name, 1).get("replicas")).hasSize(3);
          }
        });
    assertThat(tunnel.topics().describe("route").partitions().get(1).preferred().nodes())
        .containsExactly(new NodeId(2), new NodeId(3));
    MetadataBackup backup =
        MetadataBackup.decode(cluster.client(1).get("/v1/metadata/backup").response().body());
    assertThat(List.of(backup, tunnel.cluster().backupMetadata()))
        .map(MetadataBackup::clusterId, MetadataBackup::topics, MetadataBackup::partitions)
        .containsOnly(tuple(metadata().clusterId(), 2, 4));
  }

  @Test
  @Order(3)
  void movesLeadersAndReplicasAndVerifiesThem() {
    create("t", "[[1, 2], [1, 2]]");
    tunnel.topics().unassign("t", List.of(0, 1));
    api.produce("t", 0, System.currentTimeMillis());
    api.produce("t", 1, System.currentTimeMillis());

    api.send(202, "POST", "/v1/topics/t/partitions/0/move", "{'from': 2, 'to': 3}");
    tunnel.segments().move(new NodeId(1), move(1, 2, 3, PlannedMove.Reason.COPIES));
    awaitPlacement("1");
    api.send(202, "POST", "/v1/topics/t/partitions/0/move", "{'to': 3}");
    PlannedMove leader = move(1, 1, 3, PlannedMove.Reason.LEADERS);
    tunnel.segments().move(new NodeId(1), leader);
    awaitPlacement("3");
    assertThatThrownBy(() -> tunnel.segments().move(new NodeId(3), leader))
        .isInstanceOf(RemoteException.class);

    assertThat(api.get("/v1/topics/t/segments").get("items"))
        .map(
            each -> each.get("id").asLong(),
            each -> each.get("baseOffset").asLong(),
            each -> each.get("endOffset").asLong(-1))
        .isEqualTo(
            tunnel.segments().list("t").segments().stream()
                .map(each -> tuple(each.id().value(), each.baseOffset(), each.endOffset()))
                .toList());
    String status = api.send(202, "POST", "/v1/verifications").get("statusUrl").asText();
    tunnel.segments().verify(1, "tunnel", null);
    Eventually.holds(
        () -> {
          JsonNode byRoute = api.get(status);
          assertThat(byRoute.get("done").asBoolean()).isTrue();
          assertThat(byRoute.at("/nodes/0/checkedReplicas").asInt())
              .isEqualTo(2)
              .isEqualTo(tunnel.segments().verification(1, "tunnel").checked());
        });
  }

  @Test
  @Order(4)
  void rebalances() {
    create("t", "[[1, 2], [1, 3], [1, 4], [2, 3]]");
    tunnel.topics().unassign("t", List.of(0, 1, 2, 3));
    List<PlannedMove> plan = tunnel.segments().planRebalance();
    JsonNode planned = api.get("/v1/rebalance").get("items");
    assertThat(planned)
        .hasSize(2)
        .map(each -> each.get("segment").asLong(), each -> each.get("to").asInt())
        .isEqualTo(
            plan.stream().map(each -> tuple(each.segment().value(), each.to().value())).toList());
    assertThat(api.send(200, "POST", "/v1/rebalance?dryRun=true", "{'maxMoves': 1}").get("moves"))
        .containsExactly(planned.get(0));

    String status = api.send(202, "POST", "/v1/rebalance").get("statusUrl").asText();

    Eventually.holds(
        () ->
            assertThat(cluster.client(4).get(status).json(200).findValuesAsText("state"))
                .containsExactly("done", "made", "made"));
    assertThat(api.get("/v1/nodes").findValuesAsText("leaders")).containsOnly("1");
  }

  @Test
  @Order(5)
  void drainsNodes() {
    create("t", "[[3], [4]]");
    api.send(200, "PUT", "/v1/nodes/3/drain?dryRun=true");
    assertThat(metadata().takerCount()).isEqualTo(4);

    api.send(200, "PUT", "/v1/nodes/3/drain");
    tunnel.cluster().setDraining(4, true);
    Eventually.holds(
        () ->
            assertThat(api.get("/v1/nodes").findValuesAsText("drained"))
                .containsExactly("false", "false", "true", "true"));

    api.send(200, "DELETE", "/v1/nodes/4/drain?dryRun=true");
    assertThat(metadata().takerCount()).isEqualTo(2);
    api.send(200, "DELETE", "/v1/nodes/4/drain");
    tunnel.cluster().setDraining(3, false);
    Eventually.holds(
        () -> assertThat(api.get("/v1/nodes").findValuesAsText("draining")).containsOnly("false"));
  }

  @Test
  @Order(6)
  void promotesTheObserverAndMakesItTheLeader() {
    int observer = api.get("/v1/nodes").findValuesAsText("role").indexOf("observer") + 1;
    String node = "/v1/nodes/" + observer;
    assertThat(api.send(409, "PUT", node + "/leadership?dryRun=true"))
        .isEqualTo(api.send(409, "PUT", node + "/leadership"));
    api.send(200, "PUT", node + "/voter?dryRun=true");
    assertThat(api.get(node).get("role").asText()).isEqualTo("observer");

    // Refused until the observer has caught up.
    Eventually.holds(() -> api.send(200, "PUT", node + "/voter"));
    api.send(200, "PUT", node + "/leadership?dryRun=true");
    assertThat(api.get(node).get("role").asText()).isEqualTo("voter");
    api.send(200, "PUT", node + "/leadership");
    Eventually.holds(
        () -> assertThat(api.get("/v1/cluster").get("metadataLeader").asInt()).isEqualTo(observer));
  }

  @Test
  @Order(7)
  void givesUpALostNodeAndRemovesIt() {
    create("other", "[[1]]");
    api.send(201, "POST", "/v1/topics", "{'name': 't', 'assignment': [[4], [4]]}");
    for (int partition : List.of(0, 1)) {
      api.produce("t", partition, System.currentTimeMillis());
      api.send(202, "POST", "/v1/topics/t/partitions/" + partition + "/move", "{'to': 4}");
      Eventually.holds(
          () ->
              assertThat(api.lastSegment("t", partition).get("baseOffset").asLong()).isEqualTo(1));
      api.produce("t", partition, System.currentTimeMillis());
    }
    cluster.stop(4);
    Eventually.holds(
        () -> assertThat(api.get("/v1/losses?lostNodes=4").get("total").asInt()).isEqualTo(2));

    assertReportsShowTheStoppedNode();
    assertReassignmentCanBeCancelled();
    giveUpBothWays();
    forceSealBothWays();

    Eventually.holds(() -> api.send(200, "DELETE", "/v1/nodes/4?dryRun=true"));
    api.get("/v1/nodes/4");
    api.send(200, "DELETE", "/v1/nodes/4");
    Eventually.holds(
        () ->
            assertThat(api.get("/v1/nodes").findValuesAsText("id")).containsExactly("1", "2", "3"));
  }

  private static void assertReportsShowTheStoppedNode() {
    assertThat(api.get("/v1/nodes").findValuesAsText("live"))
        .containsExactly("true", "true", "true", "false");
    assertThat(api.lastSegment("t", 0).get("replicas"))
        .isEqualTo(json("[{'node': 4, 'status': 'down', 'lagging': false, 'sizeBytes': null}]"));
    Eventually.holds(
        () -> {
          JsonNode health = api.get("/v1/health");
          ClusterHealth expected = tunnel.cluster().health();
          assertThat(health.get("healthy").asBoolean()).isFalse();
          assertThat(health.findValuesAsText("kind")).contains("NODE_DOWN", "NOT_WRITABLE");
          assertThat(health.findValuesAsText("what"))
              .isEqualTo(expected.findings().stream().map(ClusterHealth.Finding::what).toList());
          assertThat(health.get("safeToStop"))
              .map(JsonNode::asInt)
              .isEqualTo(Values.ids(expected.safeToStop()));
        });
    Eventually.holds(
        () ->
            assertThat(detail(api.send(409, "PUT", "/v1/nodes/4/leadership?dryRun=true")))
                .isEqualTo("node 4 is not live"));
    String status = api.send(202, "POST", "/v1/verifications").get("statusUrl").asText();
    Eventually.holds(() -> assertThat(api.get(status).get("sound")).isEqualTo(json("false")));
    assertThat(api.get(status).at("/nodes/3/problem").asText()).isEqualTo("the node is down");
  }

  /// The target is down, so the reassignment cannot finish.
  private static void assertReassignmentCanBeCancelled() {
    String url = "/v1/topics/other/assignment";
    api.send(200, "PATCH", url, "{'partitions': [{'partition': 0, 'replicas': [4]}]}");
    api.send(200, "POST", url + "/cancel?dryRun=true");
    assertThat(api.get("/v1/reassignments").get("items"))
        .contains(json("{'topic': 'other', 'partition': 0, 'adding': [4], 'removing': [1]}"));
    api.send(200, "POST", url + "/cancel");
    assertThat(api.get(url).at("/items/0/replicas")).isEqualTo(json("[1]"));
  }

  private static void giveUpBothWays() {
    String url = "/v1/topics/t/partitions/0/give-up";
    JsonNode preview = api.send(200, "POST", url + "?dryRun=true", "{'lostNodes': [4]}");
    assertThat(preview.at("/offsets/0/fromOffset").asLong(-1)).isZero();
    long segment = preview.get("segment").asLong();
    assertConsentIsNeeded(url, "'lostNodes': [4], ", segment);

    JsonNode done =
        api.send(
            200, "POST", url, "{'lostNodes': [4], 'reason': 'burnt', 'segment': " + segment + "}");
    tunnel.segments().giveUp(1, new PartitionName("t", 1), Set.of(new NodeId(4)), "burnt");

    assertThat(done.get("offsets")).isEqualTo(preview.get("offsets"));
    assertThat(gaps(0))
        .isEqualTo(gaps(1))
        .containsExactly("0 to " + preview.at("/offsets/0/toOffset") + ": burnt");
  }

  private static void forceSealBothWays() {
    String url = "/v1/topics/t/partitions/0/force-seal";
    JsonNode open = api.lastSegment("t", 0);
    JsonNode preview = api.send(200, "POST", url + "?dryRun=true");
    assertThat(preview.get("offsets"))
        .isEqualTo(
            json(
                "[{'fromOffset': "
                    + open.get("baseOffset")
                    + ", 'toOffset': null, 'certain': true}]"));
    assertConsentIsNeeded(url, "", open.get("id").asLong());

    api.send(202, "POST", url, "{'reason': 'gone', 'segment': " + preview.get("segment") + "}");
    tunnel.segments().forceSeal(1, new PartitionName("t", 1), "gone");

    Eventually.holds(
        () ->
            assertThat(gaps(0)).hasSize(2).isEqualTo(gaps(1)).last().asString().endsWith(": gone"));
    Eventually.holds(
        () ->
            assertThat(api.produce("t", 0, System.currentTimeMillis()))
                .isGreaterThanOrEqualTo(MetadataLimits.FORCED_JUMP_MIN));
  }

  private static void assertConsentIsNeeded(String url, String fields, long segment) {
    List<String> before = gaps(0);
    assertThat(api.send(400, "POST", url, "{" + fields + "'reason': 'r'}").get("field").asText())
        .isEqualTo("segment");
    assertThat(
            api.send(400, "POST", url, "{" + fields + "'segment': " + segment + "}")
                .get("field")
                .asText())
        .isEqualTo("reason");
    for (String query : List.of("", "?dryRun=true")) {
      JsonNode problem =
          api.send(
              409,
              "POST",
              url + query,
              "{" + fields + "'reason': 'r', 'segment': " + (segment + 1) + "}");
      assertThat(problem.get("type").asText()).endsWith(":conflict");
    }
    assertThat(gaps(0)).isEqualTo(before);
  }

  private static List<String> gaps(int partition) {
    return api.get(Values.segmentsUrl("t", partition))
        .get("gaps")
        .valueStream()
        .map(
            gap ->
                gap.get("fromOffset")
                    + " to "
                    + gap.get("toOffset")
                    + ": "
                    + gap.get("reason").asText())
        .toList();
  }

  /// Both partitions are on nodes 1 and 3, as every node knows.
  private static void awaitPlacement(String writer) {
    Eventually.holds(
        () -> {
          for (int node : List.of(1, 3)) {
            for (int partition : List.of(0, 1)) {
              JsonNode last = new Calls(cluster.client(node)).lastSegment("t", partition);
              assertThat(last.get("writer").asText()).isEqualTo(writer);
              assertThat(last.findValuesAsText("node")).containsExactlyInAnyOrder("1", "3");
            }
          }
        });
  }

  private static PlannedMove move(int partition, int from, int to, PlannedMove.Reason reason) {
    SegmentId open = new SegmentId(api.lastSegment("t", partition).get("id").asLong());
    return new PlannedMove(
        new PartitionName("t", partition), open, new NodeId(from), new NodeId(to), reason);
  }

  private static void create(String name, String assignment) {
    api.send(
        201, "POST", "/v1/topics", "{'name': '" + name + "', 'assignment': " + assignment + "}");
  }

  private static ClusterConnection connect(TestCluster to) {
    return ClusterConnection.connect(
        String.valueOf(to.server(1).listeners().kafka()), Profile.NONE, Duration.ofMinutes(1));
  }

  private static MetadataState metadata() {
    return cluster.node(1).log().metadata();
  }
}
