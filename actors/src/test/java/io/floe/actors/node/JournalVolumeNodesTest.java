package io.floe.actors.node;

import static io.floe.actors.node.ThreeNodes.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.floe.api.metrics.Metric;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Nodes with `floe.store.journal-dir`.
class JournalVolumeNodesTest {
  @TempDir Path dir;

  private NodeSettings settings(String journals) {
    return TestNode.settings(
        dir.resolve("data"),
        "floe.metrics.refresh-interval = 50 ms\nfloe.store.journal-dir = \"%s\""
            .formatted(dir.resolve(journals)));
  }

  private static long append(FloeNode node, String value) throws Exception {
    return TestNode.acked(TestNode.append(TestNode.partition(node, "t", 0), value));
  }

  private ClusterRecovery prepareRecovery() throws Exception {
    return ClusterRecovery.prepare(
        new ClusterRecovery.Request(
            List.of(dir.resolve("data")), null, List.of(), null, null, "journal lost", true, false),
        _ -> {});
  }

  @Test
  void aNodeWithoutItsJournalStartsOnlyOnceARecoveryHasSkippedTheLostOffsets() throws Exception {
    try (FloeNode node = FloeNode.start(settings("wal"))) {
      TestNode.createTopic(node, "t", 1, Map.of());
      append(node, "first");
      node.log().metrics().startRefreshing();
      eventually(() -> NodeMetrics.sum(node, Metric.DISK_SIZE_BYTES) > 0 ? node : null);
      assertThat(NodeMetrics.sum(node, Metric.STORE_DIR_SIZE_BYTES))
          .as("the journal's directory is reported too")
          .isEqualTo(2 * NodeMetrics.sum(node, Metric.DISK_SIZE_BYTES));
    }
    assertThat(dir.resolve("data/store/tail-0.journal")).doesNotExist();
    DurableFiles.deleteContents(dir.resolve("wal"));
    Path link = dir.resolve("data/store/journal.link");

    assertThatThrownBy(() -> FloeNode.start(settings("wal")))
        .isInstanceOf(NodeStartException.class)
        .hasMessageContainingAll("is missing", "delete " + link);
    assertThatThrownBy(this::prepareRecovery).hasMessageContaining("delete " + link);

    Files.delete(link);
    prepareRecovery().close();
    assertThatThrownBy(() -> FloeNode.start(settings("wal")))
        .as("after a dry run")
        .hasMessageContaining("run 'floe cluster recover'");
    try (ClusterRecovery recovery = prepareRecovery()) {
      recovery.apply(Map.of());
    }

    try (FloeNode node = FloeNode.start(settings("wal"))) {
      assertThat(append(node, "second")).isGreaterThan(1);
      assertThat(TestNode.recordsOf(TestNode.partition(node, "t", 0), 0).values())
          .containsExactly("first", "second");
    }
  }

  @Test
  void refusesADirectoryAmongTheNodesOwnFiles() {
    for (String journals : List.of("data/store", "data/store/segments/wal", "data/metadata")) {
      assertThat(NodeSettingsCheck.mistakes(settings(journals)))
          .singleElement()
          .asString()
          .contains("floe.store.journal-dir", journals, "must be outside");
    }
  }
}
