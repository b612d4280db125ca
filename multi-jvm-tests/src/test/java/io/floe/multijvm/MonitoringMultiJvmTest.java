package io.floe.multijvm;

import static io.floe.multijvm.Eventually.eventually;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.typesafe.config.Config;
import io.floe.actors.node.HostPort;
import io.floe.cli.http.ApiClient;
import io.floe.cli.process.Launcher;
import io.floe.security.setup.ClusterSecrets;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/// The files of `config/monitoring`, with Prometheus's own programs.
@Tag("full")
final class MonitoringMultiJvmTest {
  private static final List<String> SETTINGS =
      List.of(
          "--http",
          "127.0.0.1:0",
          "--set=floe.metrics.refresh-interval=1s",
          "--set=floe.compaction.check-interval=1s");

  @TempDir Path directory;
  @RegisterExtension final Nodes nodes = new Nodes();

  @BeforeAll
  static void requirePrometheus() throws InterruptedException {
    Prometheus.assumeInstalled();
  }

  @Test
  void eachAlertFiresOnItsFaultAndOnNothingElse() throws Exception {
    Path cases =
        Launcher.home().resolve("multi-jvm-tests/src/test/resources/monitoring/alerts-test.yml");

    Prometheus.promtool("", "check", "config", Prometheus.SHIPPED + "/prometheus.yml").ok();
    Prometheus.promtool("", "check", "rules", Prometheus.SHIPPED + "/alerts.yml").ok();
    Prometheus.promtool("", "test", "rules", cases.toString()).ok();
  }

  @Test
  void everyPanelHasDataAndAKilledNodeFiresOneAlert() throws Exception {
    List<String> settings = withACertificate();
    try (Cluster cluster = new Cluster(nodes, directory, 3, _ -> settings)) {
      cluster.form(3);
      List<String> targets = new ArrayList<>();
      for (int id = 1; id <= 3; id++) {
        targets.add(cluster.node(id).awaitReady(Nodes.READY_LIMIT).http());
      }
      try (Prometheus prometheus = new Prometheus(directory, targets)) {
        runTrafficUntilEveryPanelHasData(cluster, prometheus);
        for (String target : targets) {
          byte[] scrape = new ApiClient(HostPort.parse(target)).bytes("/metrics");
          Prometheus.promtool(new String(scrape, UTF_8), "check", "metrics").ok();
        }
        eventually(
            () -> {
              assertThat(prometheus.query("cluster:floe_doctor_findings:max")).isNotEmpty();
              assertThat(prometheus.rules())
                  .allMatch(rule -> rule.get("health").asText().equals("ok"));
              assertThat(activeAlerts(prometheus)).isEmpty();
            });

        cluster.kill(3);

        eventually(
            () ->
                assertThat(activeAlerts(prometheus))
                    .containsExactly(
                        "FloeNodeDown firing: The node at "
                            + targets.get(2)
                            + " does not answer, or has not finished starting.",
                        "FloeUnderReplicated pending"));
      }
    }
  }

  /// TLS on the native listener, which this test does not use, gives the certificate panel its
  /// data.
  private List<String> withACertificate() {
    Config secured =
        ClusterSecrets.create().writeNode(directory.resolve("tls"), List.of("localhost"));
    List<String> settings = new ArrayList<>(SETTINGS);
    settings.add("--set=floe.native.security.tls=on");
    for (String key : List.of("floe.security.tls.certificate-file", "floe.security.tls.key-file")) {
      settings.add("--set=" + key + "=" + secured.getString(key));
    }
    return settings;
  }

  /// Leaves out slow syncs, which depend on what else this machine's disk is doing.
  private static List<String> activeAlerts(Prometheus prometheus) throws IOException {
    return prometheus.rules().stream()
        .filter(rule -> !rule.get("name").asText().equals("FloeSlowSyncs"))
        .flatMap(rule -> rule.path("alerts").valueStream())
        .map(
            alert -> {
              String state = alert.get("state").asText();
              String summary = ": " + alert.at("/annotations/summary").asText();
              String name = alert.at("/labels/alertname").asText();
              return name + " " + state + (state.equals("firing") ? summary : "");
            })
        .toList();
  }

  private static void runTrafficUntilEveryPanelHasData(Cluster cluster, Prometheus prometheus)
      throws Exception {
    // Small segments, so that there are seals, compaction passes and metadata changes.
    NewTopic topic =
        new NewTopic("orders", 3, (short) 3)
            .configs(Map.of("segment.bytes", "4096", "cleanup.policy", "compact"));
    cluster.admin(1).createTopics(List.of(topic)).all().get();
    String bootstrap = cluster.bootstrap(1);
    List<String> withoutData = panelQueries();
    try (var producer =
            new KafkaProducer<>(
                Map.of("bootstrap.servers", bootstrap),
                new StringSerializer(),
                new StringSerializer());
        var consumer =
            new KafkaConsumer<>(
                Map.of(
                    "bootstrap.servers",
                    bootstrap,
                    "group.id",
                    "billing",
                    "auto.commit.interval.ms",
                    500),
                new StringDeserializer(),
                new StringDeserializer());
        var worker =
            new KafkaShareConsumer<>(
                Map.of("bootstrap.servers", bootstrap, "group.id", "workers"),
                new StringDeserializer(),
                new StringDeserializer())) {
      consumer.subscribe(List.of("orders"));
      worker.subscribe(List.of("orders"));
      eventually(
          () -> {
            producer.send(new ProducerRecord<>("orders", "key", "x".repeat(2_000))).get();
            consumer.poll(Duration.ofMillis(100));
            worker.poll(Duration.ofMillis(100));
            while (!withoutData.isEmpty() && hasData(prometheus, withoutData.getFirst())) {
              withoutData.removeFirst();
            }
            assertThat(withoutData.stream().findFirst()).as("a query without data").isEmpty();
          });
    }
  }

  private static boolean hasData(Prometheus prometheus, String query) throws IOException {
    return prometheus.query(query).stream()
        .anyMatch(sample -> !sample.at("/value/1").asText().equals("NaN"));
  }

  /// With the values that Grafana gives the variables for the sample configuration.
  private static List<String> panelQueries() throws IOException {
    JsonNode dashboard =
        new ObjectMapper().readTree(Prometheus.SHIPPED.resolve("dashboard.json").toFile());
    List<String> queries = new ArrayList<>();
    for (String query : dashboard.findValuesAsText("expr")) {
      queries.add(
          query
              .replace("$job", "floe")
              .replace("$namespace", "")
              .replace("$cluster", "main")
              .replace("$instance", ".*")
              .replace("$__rate_interval", "1m"));
    }
    assertThat(queries).hasSizeGreaterThan(40);
    return queries;
  }
}
