package io.floe.http.v1.admin;

import static io.floe.http.v1.admin.Calls.detail;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.floe.http.testing.Eventually;
import io.floe.http.testing.TestCluster;
import io.floe.model.metadata.FeatureLevel;
import org.junit.jupiter.api.Test;

/// What can be asked of the shared cluster. [OperatorActionsTest] changes one.
class ClusterRoutesTest {
  private final TestCluster cluster = TestCluster.shared();
  private final Calls api = new Calls(cluster.client(2));

  @Test
  void describesTheClusterAndItsNodes() {
    JsonNode summary = api.get("/v1/cluster");
    assertThat(summary.get("id").asText()).isEqualTo(cluster.node(1).log().metadata().clusterId());
    assertThat(summary.get("node").asInt()).isEqualTo(2);
    assertThat(summary.get("nodes").asInt()).isEqualTo(3);
    assertThat(api.get("/v1/nodes/3").at("/kafkaListeners/0/address").asText())
        .isEqualTo(String.valueOf(cluster.server(3).listeners().kafka()));
    Eventually.holds(
        () -> {
          assertThat(api.get("/v1/nodes").findValuesAsText("role"))
              .containsExactlyInAnyOrder("leader", "voter", "voter");
          assertThat(api.get("/v1/health").findValuesAsText("kind")).doesNotContain("NODE_DOWN");
          assertThat(api.get("/v1/features").findValuesAsText("highestLevel"))
              .hasSize(3)
              .containsOnly(Integer.toString(FeatureLevel.HIGHEST.number()));
        });
    api.send(404, "GET", "/v1/nodes/9");
  }

  @Test
  void aDryRunAppliesTheRulesOfTheQuorumAndOfTheMetadata() {
    api.send(201, "POST", "/v1/topics", "{'name': 'cluster-routes', 'assignment': [[1, 2, 3]]}");
    assertThat(detail(api.send(409, "DELETE", "/v1/nodes/1?dryRun=true")))
        .contains("drain the node first");
    assertThat(detail(api.send(409, "PUT", "/v1/nodes/1/voter?dryRun=true")))
        .isEqualTo("node 1 is already a voter");
    assertThat(detail(api.send(409, "POST", "/v1/features/finalize?dryRun=true", "{'level': 1}")))
        .contains("cannot be lowered");
    String partition = "/v1/topics/cluster-routes/partitions/0";
    assertThat(
            detail(
                api.send(
                    409, "POST", partition + "/force-seal?dryRun=true", "{'segment': 999999999}")))
        .endsWith(", not 999999999");
    assertThat(detail(api.send(409, "POST", partition + "/force-seal?dryRun=true")))
        .contains("nothing has to be given up");
    assertThat(
            detail(
                api.send(
                    409, "POST", partition + "/give-up?dryRun=true", "{'lostNodes': [1, 2, 3]}")))
        .contains("has a replica that is not lost");
  }

  @Test
  void anyNodeReportsAVerification() {
    api.send(201, "POST", "/v1/topics", "{'name': 'cluster-verify'}");
    api.send(404, "POST", "/v1/verifications", "{'topic': 'cluster-verfy'}");
    String status =
        api.send(202, "POST", "/v1/verifications", "{'topic': 'cluster-verify'}")
            .get("statusUrl")
            .asText();
    Eventually.holds(
        () ->
            assertThat(cluster.client(3).get(status).json(200).findValuesAsText("state"))
                .containsExactly("done", "done", "done"));
    api.send(404, "GET", status + "0");
  }
}
