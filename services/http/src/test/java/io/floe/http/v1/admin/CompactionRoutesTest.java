package io.floe.http.v1.admin;

import static io.floe.http.v1.admin.Calls.detail;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.floe.api.metrics.Metric;
import io.floe.http.testing.Eventually;
import io.floe.http.testing.Scrape;
import io.floe.http.testing.TestCluster;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class CompactionRoutesTest {
  /// Only a request starts a pass.
  private static final String CONFIGS =
      "'configs': {'cleanup.policy': 'compact', 'min.cleanable.dirty.ratio': '1'}";

  private static String create(Calls api, String name) {
    api.send(
        201, "POST", "/v1/topics", "{'name': '%s', 'partitions': 2, %s}".formatted(name, CONFIGS));
    String topic = "/v1/topics/" + name;
    String record = "{'key': 'k', 'value': 'v', 'partition': 1}";
    api.send(200, "POST", topic + "/records", "{'records': [%s, %s]}".formatted(record, record));
    return topic;
  }

  private static JsonNode await(Calls api, JsonNode started, String state) {
    String url = started.get("statusUrl").asText();
    Eventually.holds(() -> assertThat(api.get(url).get("request").asText()).isEqualTo(state));
    return api.get(url);
  }

  @Test
  void aRequestCompactsItsPartitionsAndShowsInTheStatusTheSegmentsAndTheMetrics() {
    TestCluster cluster = TestCluster.shared();
    Calls api = new Calls(cluster.client(1));
    String topic = create(api, "compaction-run");
    assertThat(api.get(topic).get("compacted").asBoolean()).isTrue();
    api.send(200, "POST", topic + "/compaction?dryRun");
    assertThat(api.get(topic).get("sparse").asBoolean()).isFalse();

    JsonNode status =
        await(api, api.send(202, "POST", topic + "/compaction", "{'partitions': [1]}"), "ended");

    assertThat(status.get("total").asInt()).isOne();
    assertThat(status.at("/items/0/cleanOffset").asLong()).isEqualTo(2);
    JsonNode pass = status.at("/items/0/lastPass");
    assertThat(pass.get("bytesAfter").asLong())
        .isPositive()
        .isLessThan(pass.get("bytesBefore").asLong());
    assertThat(status.get("lastPassAt")).isEqualTo(pass.get("finishedAt"));
    assertThat(api.get(topic + "/compaction?request=1").get("request").asText())
        .isNotEqualTo("ended");
    Eventually.holds(
        () -> {
          assertThat(api.get(topic).get("sparse").asBoolean()).isTrue();
          assertThat(api.get(topic + "/segments?partition=1").findValuesAsText("rewritten"))
              .containsExactly("true", "false");
          Scrape scrape = Scrape.of(cluster);
          assertThat(
                  scrape.sum(
                      Metric.TOPIC_COMPACTION_LAST_PASS_TIMESTAMP_SECONDS,
                      "topic",
                      "compaction-run"))
              .isEqualTo(pass.get("finishedAt").asLong() / 1e3);
          assertThat(scrape.sum(Metric.COMPACTION_READ_BYTES_TOTAL)).isPositive();
          assertThat(scrape.sum(Metric.COMPACTION_WRITTEN_BYTES_TOTAL)).isPositive();
          assertThat(scrape.sum(Metric.COMPACTION_RECLAIMED_BYTES_TOTAL)).isPositive();
        });
  }

  @Test
  void refusesOtherTopicsAndPartitionsThatDoNotExist() {
    Calls api = new Calls(TestCluster.shared().client(1));
    api.send(201, "POST", "/v1/topics", "{'name': 'compaction-plain'}");
    String path = "/v1/topics/compaction-plain/compaction";

    assertThat(api.get(path).get("compacted").asBoolean()).isFalse();
    assertThat(detail(api.send(409, "POST", path))).contains("cleanup.policy is delete");
    api.send(404, "POST", path, "{'partitions': [1]}");
    api.send(400, "POST", path, "{'partitions': []}");
    api.send(404, "GET", path + "?partitions=0,1");
    api.send(400, "GET", path + "?partitions=0,");
  }

  @Test
  @Tag("full")
  void aBlockedPassShowsInTheStatusTheFindingsAndTheMetrics() {
    try (TestCluster cluster = TestCluster.start(1, "floe.compaction.disk-reserve = 1 EiB")) {
      Calls api = new Calls(cluster.client(1));
      String topic = create(api, "t");

      JsonNode status = await(api, api.send(202, "POST", topic + "/compaction"), "failed");

      assertThat(status.at("/items/1/problem").asText()).contains("disk space");
      assertThat(status.get("dirtyRatio").asDouble()).isOne();
      Eventually.holds(
          () -> {
            JsonNode health = api.get("/v1/health");
            assertThat(health.get("healthy").asBoolean()).isFalse();
            assertThat(health.toString()).contains("COMPACTION_BLOCKED", "t-1", "disk-reserve");
            Scrape scrape = Scrape.of(cluster);
            assertThat(scrape.sum(Metric.COMPACTION_PARTITIONS, "state", "blocked")).isOne();
            assertThat(scrape.sum(Metric.COMPACTION_PASSES_TOTAL, "result", "failed")).isPositive();
            assertThat(scrape.sum(Metric.TOPIC_COMPACTION_DIRTY_RATIO, "topic", "t")).isOne();
          });
    }
  }
}
