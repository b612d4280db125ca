package io.floe.http.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.api.Caller;
import io.floe.api.group.GroupHeartbeat;
import io.floe.api.group.ShareGroups;
import io.floe.api.metrics.Metric;
import io.floe.api.share.ShareSession;
import io.floe.http.testing.Client;
import io.floe.http.testing.Eventually;
import io.floe.http.testing.Scrape;
import io.floe.http.testing.TestCluster;
import io.floe.model.metadata.FeatureLevel;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class CatalogueTest {
  @Test
  void theReferencePageListsEveryMetricWithItsTypeAndLabels() throws IOException {
    List<List<String>> documented =
        Files.readAllLines(Path.of(System.getProperty("floe.root"), "docs/reference/metrics.md"))
            .stream()
            .filter(line -> line.startsWith("| `floe_"))
            .map(
                line ->
                    Arrays.stream(line.split("\\|", -1))
                        .skip(1)
                        .limit(3)
                        .map(String::strip)
                        .toList())
            .toList();
    assertThat(documented)
        .containsExactlyInAnyOrderElementsOf(
            Arrays.stream(Metric.values()).map(CatalogueTest::row).toList());
  }

  @Test
  void aBusyClusterReportsEveryMetric() throws Exception {
    TestCluster cluster = TestCluster.shared();
    Traffic traffic = Traffic.create(cluster, "metrics-all", 1, Map.of());
    traffic.produce(2, 10);
    Client api = cluster.client(1);
    String topic = "/v1/topics/metrics-compacted";
    api.send(
            "POST",
            "/v1/topics",
            "{\"name\": \"metrics-compacted\", \"configs\": {\"cleanup.policy\": \"compact\"}}")
        .json(201);
    api.send("POST", topic + "/records", "{\"records\": [{\"key\": \"k\", \"value\": \"v\"}]}")
        .json(200);
    api.send("POST", topic + "/compaction").json(202);
    api.send(
            "POST",
            "/v1/topics",
            "{\"name\": \"metrics-due\", \"configs\": {\"floe.keys\": \"indexed\"}}")
        .json(201);
    api.send(
            "POST",
            "/v1/topics",
            "{\"name\": \"metrics-later\", \"configs\": {\"floe.schedule.target\": \"metrics-due\"}}")
        .json(201);
    for (String delay : List.of("0s", "1h")) {
      api.send(
              "POST",
              "/v1/topics/metrics-later/records",
              "{\"records\": [{\"value\": \"v\", \"headers\": [{\"key\": \"floe.deliver.after\", \"value\": \"%s\"}]}]}"
                  .formatted(delay))
          .json(200);
    }
    try (var consumer = traffic.consumer(Map.of("group.id", "metrics-all"))) {
      Traffic.read(consumer, 2);
      consumer.commitSync();
    }
    ShareGroups shares = cluster.node(1).groups().shareGroups();
    GroupHeartbeat join = GroupHeartbeat.join("metrics-queue", "m", List.of("metrics-all"), 0);
    Eventually.holds(
        () ->
            assertThat(shares.heartbeat(Caller.NODE, join))
                .succeedsWithin(Duration.ofSeconds(20))
                .matches(member -> !member.assignment().isEmpty()));
    ShareSession worker = shares.open(Caller.NODE, "metrics-queue", "m");
    worker.await(traffic.partition(0), () -> {}).close();

    Eventually.holds(
        () -> {
          Scrape scrape = Scrape.of(cluster);
          // This cluster has no TLS, and no object store: TieringRoutesTest has those metrics.
          assertThat(Metric.values())
              .filteredOn(metric -> !Scrape.needsObjectStore(metric) && !Scrape.needsMirror(metric))
              .filteredOn(metric -> !Scrape.needsTable(metric))
              .filteredOn(metric -> !scrape.has(metric))
              .containsExactly(Metric.CERTIFICATE_EXPIRY_TIMESTAMP_SECONDS);
        });
    worker.close();
    Scrape node = Scrape.of(cluster.client(1));
    assertThat(node.sum(Metric.FEATURE_LEVEL)).isEqualTo(FeatureLevel.HIGHEST.number());
    assertThat(node.sum(Metric.DISK_FREE_BYTES))
        .isPositive()
        .isLessThan(node.sum(Metric.DISK_SIZE_BYTES));
    assertThat(node.sum(Metric.BUILD_INFO, "io", cluster.server(1).node().ioName())).isOne();
  }

  private static List<String> row(Metric metric) {
    return List.of(
        "`" + metric.exposedName() + "`",
        metric.type().name().toLowerCase(Locale.ROOT),
        metric.labels().stream().map(label -> "`" + label + "`").collect(Collectors.joining(", ")));
  }
}
