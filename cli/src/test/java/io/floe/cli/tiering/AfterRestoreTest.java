package io.floe.cli.tiering;

import static io.floe.cli.tiering.TieredNode.eventually;
import static io.floe.cli.tiering.TieredNode.numbers;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.fasterxml.jackson.databind.JsonNode;
import com.typesafe.config.ConfigFactory;
import io.floe.adminclient.ClusterConnection;
import io.floe.adminclient.GroupDescription;
import io.floe.api.Caller;
import io.floe.api.admin.CompactionReport;
import io.floe.api.group.GroupAdmin;
import io.floe.api.group.OffsetChange;
import io.floe.api.group.OffsetReset;
import io.floe.cli.RoutedCluster;
import io.floe.cli.http.ApiClient;
import io.floe.cli.output.StandardOutput;
import io.floe.cli.topic.TopicDescribeCommand;
import io.floe.http.HttpServer;
import io.floe.http.v1.admin.TieringOverview;
import io.floe.model.metadata.RecoveryReport;
import io.floe.server.Server;
import java.io.ByteArrayOutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Applications continue on a node that is restored from a secured one, whose marker has expired.
/// The producers have already written to it.
final class AfterRestoreTest {
  private static final TopicPartition ORDERS = new TopicPartition("orders", 0);
  private static final TopicPartition CLICKS = new TopicPartition("clicks", 0);
  private static final String OPEN =
      """
      floe.http.listen = "127.0.0.1:0"
      floe.groups.kafka {
        "group.share.heartbeat.interval.ms" = 100
        "group.share.min.heartbeat.interval.ms" = 100
      }
      """;
  private static final String SECURED =
      OPEN + "floe.security.authorization { mode = enforce, super-users = [\"User:ANONYMOUS\"] }";

  @TempDir static Path store;

  private static String clusterId;
  private static RecoveryReport report;
  private static String openStart;
  private static TieredNode restored;

  @BeforeAll
  static void restore() throws Exception {
    AtomicReference<String> settings = new AtomicReference<>(SECURED);
    try (TieredNode original = node(settings)) {
      original.start(1);
      fill(original);
      clusterId = original.metadata().clusterId();
      assertThat(original.findings()).contains("TIERING_PAUSED");
    }
    Files.delete(store.resolve("clusters").resolve(clusterId));
    restored = node(settings);
    report = TieredNode.restore(store, restored.dataDir(1), clusterId, false, false);
    settings.set(OPEN);
    Throwable refusal = catchThrowable(() -> restored.start(1));
    if (refusal != null) {
      openStart = refusal + ": " + refusal.getCause();
      settings.set(SECURED);
      restored.start(1);
    }
    restored.write("orders", 4, 6);
    restored.write("clicks", 3, 5);
  }

  private static TieredNode node(AtomicReference<String> settings) {
    return new TieredNode(store, 1, (_, _) -> ConfigFactory.parseString(settings.get()));
  }

  private static void fill(TieredNode node) throws Exception {
    node.create("orders");
    node.create("clicks", "remote.storage.enable", "false");
    node.create("ledger", "remote.log.copy.disable", "true", "local.retention.bytes", "-2");
    node.write("orders", 0, 1);
    // One poll gets a whole batch, so job 1 cannot use up its deliveries before job 2 arrives.
    node.writeBatch("orders", 1, 3);
    node.write("clicks", 0, 3);
    try (Admin admin = node.admin()) {
      admin
          .alterConsumerGroupOffsets(
              "billing",
              Map.of(
                  ORDERS,
                  new OffsetAndMetadata(3),
                  CLICKS,
                  new OffsetAndMetadata(3, Optional.of(1), "note")))
          .all()
          .get();
      admin.alterShareGroupOffsets("workers", Map.of(ORDERS, 1L)).all().get();
      admin.alterShareGroupOffsets("counters", Map.of(CLICKS, 3L)).all().get();
    }
    // Job 1 is released, job 2 is finished, and job 3 is never delivered.
    try (KafkaShareConsumer<String, String> worker = worker(node, "workers", "orders")) {
      List<ConsumerRecord<String, String>> jobs = new ArrayList<>();
      eventually(
          "jobs 1 and 2",
          () -> {
            worker.poll(Duration.ofMillis(50)).forEach(jobs::add);
            return !jobs.isEmpty();
          });
      assertThat(jobs).extracting(ConsumerRecord::key).containsExactly("1", "2");
      worker.acknowledge(jobs.getFirst(), AcknowledgeType.RELEASE);
      worker.acknowledge(jobs.getLast(), AcknowledgeType.ACCEPT);
      assertThat(worker.commitSync().values()).allMatch(Optional::isEmpty);
    }
    node.write("orders", 3, 4);
    node.awaitPoint();
  }

  @AfterAll
  static void stop() {
    if (restored != null) {
      restored.close();
    }
  }

  private static KafkaShareConsumer<String, String> worker(
      TieredNode node, String group, String topic) {
    KafkaShareConsumer<String, String> worker =
        new KafkaShareConsumer<>(
            Map.of(
                "bootstrap.servers",
                node.bootstrap(),
                "group.id",
                group,
                "share.acknowledgement.mode",
                "explicit",
                "fetch.max.wait.ms",
                50),
            new StringDeserializer(),
            new StringDeserializer());
    worker.subscribe(List.of(topic));
    return worker;
  }

  private static List<String> work(String group, String topic, int count) {
    List<String> keys = new ArrayList<>();
    try (KafkaShareConsumer<String, String> worker = worker(restored, group, topic)) {
      eventually(
          "the jobs of " + group,
          () -> {
            for (ConsumerRecord<String, String> job : worker.poll(Duration.ofMillis(50))) {
              keys.add(job.key());
              worker.acknowledge(job);
            }
            return keys.size() >= count;
          });
    }
    return keys;
  }

  @Test
  void theReportSaysWhatIsMissingAndUnchecked() {
    assertThat(String.join("\n", report.warnings()))
        .contains(
            "not uploaded before that was set: ledger.",
            "start empty: clicks.",
            "lost the marker object clusters/" + clusterId,
            "checked only by name and size",
            "The cluster was secured")
        .doesNotContain("share groups");
  }

  @Test
  void theNodeStartsOpenOnlyWithTheOption(@TempDir Path other) throws Exception {
    assertThat(openStart).contains("has no security settings");

    assertThat(TieredNode.restore(store, other, clusterId, false, true).warnings())
        .anyMatch(warning -> warning.contains("Because of --allow-open"));
    assertThat(restored.dataDir(1).resolve("security-required")).exists();
    assertThat(other.resolve("security-required")).doesNotExist();
  }

  @Test
  void theOriginalIsFoundWithoutItsMarker(@TempDir Path other) {
    restored.awaitPoint();
    assertThatThrownBy(() -> TieredNode.restore(store, other, null, true, false))
        .hasMessageContainingAll("choose with --cluster-id", clusterId);
    assertThatThrownBy(() -> TieredNode.restore(store, other, "../x", true, false))
        .hasMessageContaining("has no restore point of the cluster");
  }

  @Test
  void aGroupsOffsetInAnUntieredTopicIsTheNewLogStart() throws Exception {
    try (Admin admin = restored.admin()) {
      assertThat(admin.listConsumerGroupOffsets("billing").partitionsToOffsetAndMetadata().get())
          .containsEntry(
              CLICKS, new OffsetAndMetadata(restored.partition("clicks").logStartOffset(), "note"));
    }
  }

  @Test
  void aConsumerThatKeepsItsOwnOffsetsSkipsNothing() {
    try (KafkaConsumer<String, String> consumer = restored.consumer("clicks")) {
      consumer.seek(CLICKS, new OffsetAndMetadata(3, Optional.of(1), ""));
      List<String> keys = new ArrayList<>();
      eventually(
          "the new records",
          () -> {
            consumer.poll(Duration.ofMillis(50)).forEach(record -> keys.add(record.key()));
            return keys.size() >= 2;
          });
      assertThat(keys).isEqualTo(numbers(3, 5));
    }
  }

  @Test
  void lagAndShiftsCountRecords() {
    try (ClusterConnection cluster = ClusterConnection.connect(restored.bootstrap())) {
      assertThat(cluster.groups().describe("billing").progress())
          .extracting(GroupDescription.Progress::lagRecords)
          .containsExactly(2L, 3L);
      ByteArrayOutputStream text = new ByteArrayOutputStream();
      try (StandardOutput out = new StandardOutput(text)) {
        TopicDescribeCommand.writeText(
            out,
            cluster.topics().describe("orders"),
            CompactionReport.NONE,
            cluster.segments().gaps("orders"));
      }
      assertThat(text.toString(UTF_8)).containsPattern(" 10000000000006 +6\n");
    }
    GroupAdmin groups = restored.node(1).groups().admin();
    var lags =
        groups.describe(Caller.NODE, "billing").toCompletableFuture().join().summary().lagByTopic();
    assertThat(lags.get("orders").records()).isEqualTo(3);

    OffsetReset shift = new OffsetReset("orders", 0, new OffsetReset.Shift(2));
    assertThat(
            groups
                .resetOffsets(Caller.NODE, "billing", List.of(shift), true)
                .toCompletableFuture()
                .join())
        .extracting(OffsetChange::lagRecordsAfter)
        .containsExactly(1L);
  }

  @Test
  void routesCountRecordsAndNameWhatPointsLack() throws Exception {
    Server server = restored.server(1);
    try (HttpServer http = RoutedCluster.listen(1, server, server.restartSettings().config());
        ApiClient api = new ApiClient(http.address())) {
      String partition = "/v1/topics/orders/partitions/0";
      assertThat(api.get(partition).get("records").asLong()).isEqualTo(6);
      assertThat(api.get(partition + "/records?last=3").get("items").findValuesAsText("key"))
          .isEqualTo(numbers(3, 6));
      assertThat(api.get(partition + "/records?limit=1").get("remainingRecords").asLong())
          .isEqualTo(5);
      JsonNode deletion =
          api.send("DELETE", partition + "/records?before=latest&dryRun=true", null);
      assertThat(deletion.get("deletedRecords").asLong()).isEqualTo(6);

      assertThat(TieringStatusCommand.text(api.read(api.get("/v1/tiering"), TieringOverview.class)))
          .contains(
              "topics      2, and 1 untiered, whose records are in no restore point",
              "paused      ledger (newer records are in no restore point)");
    }
  }

  @Test
  void shareGroupsGetTheirUnfinishedJobsAndTheNewOnes() throws Exception {
    assertThat(work("workers", "orders", 4)).containsExactlyInAnyOrder("1", "3", "4", "5");
    assertThat(work("counters", "clicks", 2)).containsExactlyInAnyOrder("3", "4");
    try (Admin admin = restored.admin()) {
      admin.alterShareGroupOffsets("workers", Map.of(ORDERS, 0L)).all().get();
    }
  }
}
