package io.floe.actors.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.floe.model.PartitionId;
import io.floe.storage.format.StoreMeta;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Nodes that are started with an older copy of a directory.
class OlderCopyNodesTest {
  @TempDir Path dir;

  private FloeNode start(String disk) throws NodeStartException {
    String dirs = "floe.store.dirs = [\"%s\"]".formatted(dir.resolve(disk));
    return FloeNode.start(TestNode.settings(dir.resolve("data"), dirs));
  }

  private static long append(FloeNode node, String value) throws Exception {
    return TestNode.acked(TestNode.append(TestNode.partition(node, "t", 0), value));
  }

  @Test
  void aNodeRefusesAnOlderDiskUntilARecoveryHasSkippedItsLostOffsets() throws Exception {
    try (FloeNode node = start("small")) {
      Path meta = dir.resolve("data/store/store.meta");
      assertThat(StoreMeta.decode(Files.readAllBytes(meta), meta).others())
          .as("the disk is in use before the first segment is placed")
          .hasSize(1);
      TestNode.createTopic(node, "t", 1, Map.of());
      append(node, "first");
    }
    DurableFiles.copyContents(dir.resolve("small"), dir.resolve("large"));
    try (FloeNode node = start("large")) {
      assertThat(append(node, "second")).isEqualTo(1);
    }

    assertThatThrownBy(() -> start("small"))
        .isInstanceOf(NodeStartException.class)
        .hasMessageStartingWith(dir.resolve("small/store") + " is older than");

    DurableFiles.deleteContents(dir.resolve("large"));
    DurableFiles.copyContents(dir.resolve("small"), dir.resolve("large"));
    var request =
        new ClusterRecovery.Request(
            List.of(dir.resolve("data")), null, List.of(), null, null, "disk lost", true, false);
    try (ClusterRecovery recovery = ClusterRecovery.prepare(request, _ -> {})) {
      recovery.apply(Map.of());
    }
    try (FloeNode node = start("large")) {
      assertThat(append(node, "third")).isGreaterThan(1);
      assertThat(TestNode.recordsOf(TestNode.partition(node, "t", 0), 0).values())
          .containsExactly("first", "third");
    }
  }

  @Test
  @Tag("full")
  void aClusterRefusesAnOlderCopyOfAWholeNode() throws Exception {
    try (ThreeNodes cluster = ThreeNodes.start(dir, "")) {
      cluster.awaitFormed();
      PartitionId partition = cluster.createReplicated("t", 3, Map.of());
      cluster.stop(3);
      DurableFiles.copyContents(cluster.dataDir(3), dir.resolve("older"));
      cluster.restart(3, "");
      cluster.append(partition, 1, 0, "only in the current copy");
      cluster.stop(3);
      Files.move(cluster.dataDir(3), dir.resolve("current"));

      // The leader that saw the current copy's log, and then one that did not.
      for (int attempt = 0; attempt < 2; attempt++) {
        DurableFiles.copyContents(dir.resolve("older"), cluster.dataDir(3));
        assertThatThrownBy(() -> cluster.restart(3, "floe.node.start-timeout = 40 s"))
            .hasMessageContaining("is an older copy");
        DurableFiles.deleteContents(cluster.dataDir(3));
        cluster.stopAll();
        cluster.startTogether(List.of(1, 2), "");
      }

      DurableFiles.copyContents(dir.resolve("current"), cluster.dataDir(3));
      cluster.restart(3, "");
    }
  }
}
