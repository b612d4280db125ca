package io.floe.http.v1.admin;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.floe.api.metrics.Metric;
import io.floe.http.testing.Eventually;
import io.floe.http.testing.Scrape;
import io.floe.http.testing.TestCluster;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TieringRoutesTest {
  private static final String TOPIC =
      "{'name': 'tiered', 'configs': {'remote.storage.enable': 'true', 'local.retention.bytes': '0', 'retention.ms': '-1'}}";

  @Test
  void showsAndVerifiesWhatIsInTheStore(@TempDir Path store) {
    try (TestCluster cluster =
        TestCluster.startAlone(
            """
        floe.tiering { url = "file://%s", interval = 1s }
        floe.retention.check-interval = 200ms
        floe.metrics.refresh-interval = 250ms
        """
                .formatted(store))) {
      Calls api = new Calls(cluster.client(1));
      assertThat(api.send(200, "POST", "/v1/topics?dryRun", TOPIC).get("tiered").asBoolean())
          .isTrue();
      api.send(201, "POST", "/v1/topics", TOPIC);
      api.produce("tiered", 0, 1);
      Eventually.holds(
          () -> assertThat(api.get("/v1/tiering").get("remoteSegments").asInt()).isOne());
      api.produce("tiered", 0, 2);

      Eventually.holds(
          () ->
              assertThat(
                      api.get("/v1/topics/tiered/tiers").at("/items/0/localStartOffset").asLong())
                  .isOne());
      JsonNode overview = api.get("/v1/tiering");
      assertThat(overview.get("evictedBytes").asLong())
          .isPositive()
          .isLessThan(api.get("/v1/topics/tiered/tiers").get("remoteBytes").asLong());
      assertThat(overview.get("points")).isNotEmpty();
      assertThat(api.get("/v1/topics/tiered/segments?partition=0").findValuesAsText("tier"))
          .containsExactlyInAnyOrder("remote", "both", "local");

      String status = "/v1/tiering/verification";
      api.send(200, "POST", status + "?dryRun");
      api.send(404, "GET", status);
      api.send(202, "POST", status, "{'deep': true}");
      Eventually.holds(() -> assertThat(api.get(status).get("running").asBoolean()).isFalse());
      assertThat(api.get(status).get("objects").asInt()).isEqualTo(2);
      assertThat(api.get(status).get("damage")).isEmpty();

      Eventually.holds(
          () ->
              assertThat(Metric.values())
                  .filteredOn(Scrape::needsObjectStore)
                  .allMatch(Scrape.of(cluster)::has));

      String own = overview.get("clusterId").asText();
      assertThat(
              cluster.client(1).send("PUT", "/v1/tiering/retired/" + own).response().statusCode())
          .isBetween(400, 409);
      assertThat(
              cluster.client(1).send("DELETE", "/v1/tiering/pins/" + own).response().statusCode())
          .isBetween(400, 409);
    }
  }

  @Test
  void aClusterWithoutAStoreRefusesTieredTopics() {
    Calls api = new Calls(TestCluster.shared().client(1));

    assertThat(api.get("/v1/tiering").hasNonNull("url")).isFalse();
    assertThat(Calls.detail(api.send(400, "POST", "/v1/topics", TOPIC)))
        .contains("set floe.tiering.url");
  }
}
