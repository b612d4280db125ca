package io.floe.compatibility;

import static io.floe.compatibility.Fixture.line;
import static org.assertj.core.api.Assertions.assertThat;

import io.floe.adminclient.ClusterConnection;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Records that the first release stored are compacted once the upgrade is finalized, and not
/// before. They have every codec, repeated and null keys, and tombstones.
@Tag("full")
final class CompactionUpgradeTest {
  private static final TopicPartition ORDERS = new TopicPartition("orders", 0);

  @TempDir private Path directory;

  @Test
  void compactsOnlyAfterAFinalizationThatListsTheTopics() throws Exception {
    Release first =
        Release.all().stream()
            .filter(each -> each.toString().equals("f4bb073f"))
            .findAny()
            .orElseThrow();
    List<String> stored =
        Fixture.unpack(first.file(RecordRelease.ONE_NODE), directory).stream()
            .filter(line -> line.startsWith(line("record", ORDERS, "")))
            .toList();
    List<String> start = new ArrayList<>(List.of("start", "--cluster", "127.0.0.1:0"));
    start.addAll(List.of("--kafka", "127.0.0.1:0"));
    start.addAll(List.of("--data-dir", directory.resolve("node-1").toString()));
    start.addAll(List.of("--set", "floe.compaction.check-interval=100ms"));
    try (FloeProcess node = FloeProcess.floe(start)) {
      String broker = node.awaitReady().path("kafka").asText();
      try (KafkaClients kafka = new KafkaClients(broker);
          ClusterConnection connection = ClusterConnection.connect(broker)) {
        kafka.alter(KafkaClients.topic("orders"), OpType.SET, "min.cleanable.dirty.ratio", "0");
        kafka.alter(KafkaClients.topic("orders"), OpType.SET, "cleanup.policy", "compact");
        assertThat(FloeProcess.run(List.of("cluster", "upgrade", "status", "-b", broker)))
            .endsWith("finalizing starts to compact these topics:", "  empty", "  orders");
        try (FloeProcess unconfirmed =
            FloeProcess.floe(List.of("cluster", "upgrade", "finalize", "-b", broker))) {
          assertThat(unconfirmed.awaitExit()).isOne();
          assertThat(unconfirmed.errors())
              .contains("from topic empty.", "from topic orders.", "nothing was changed")
              .doesNotContain("from topic payments", "from topic __consumer_offsets");
        }
        assertThat(connection.topics().describe("orders").whyNotCompacted())
            .contains("needs feature level 5");
        assertThat(CompactionContents.read(kafka, ORDERS)).isEqualTo(stored);

        assertThat(
                FloeProcess.run(
                    List.of("cluster", "upgrade", "finalize", "--yes", "--json", "-b", broker)))
            .singleElement()
            .asString()
            .contains("\"topicsToCompact\":[\"empty\",\"orders\"]");

        List<String> survivors = survivors(stored);
        assertThat(survivors).hasSizeLessThan(stored.size());
        CompactionContents.await(kafka, ORDERS, survivors);
        assertThat(connection.topics().describe("orders").whyNotCompacted()).isNull();
        assertThat(connection.topics().describe("__consumer_offsets").whyNotCompacted())
            .contains("internal");
        assertThat(node.errors()).contains("will start to compact these topics", "empty,orders");
      }
    }
  }

  /// The latest record of each key, and every record without a key.
  private static List<String> survivors(List<String> records) {
    Map<String, String> latest = new HashMap<>();
    records.forEach(record -> latest.put(keyOf(record), record));
    return records.stream()
        .filter(record -> keyOf(record).equals("null") || record.equals(latest.get(keyOf(record))))
        .toList();
  }

  private static String keyOf(String record) {
    return record.split(" ", -1)[4];
  }
}
