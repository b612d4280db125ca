package io.floe.actors.node;

import static io.floe.actors.node.ThreeNodes.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.floe.api.Caller;
import io.floe.api.admin.StoreUsage;
import io.floe.api.metrics.Metric;
import io.floe.model.PartitionId;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Nodes with `floe.store.dirs`.
class SeveralDisksNodesTest {
  private static final String QUICK = "floe.metrics.refresh-interval = 50 ms\n";

  @TempDir Path dir;

  private String dirs(String... names) {
    return Stream.of(names)
        .map(name -> "\"" + dir.resolve(name) + "\"")
        .collect(Collectors.joining(",", QUICK + "floe.store.dirs = [", "]"));
  }

  private static List<StoreUsage> usage(FloeNode node) {
    return node.log().admin().storeUsage(Caller.ANONYMOUS).toCompletableFuture().join();
  }

  private FloeNode start(String config) throws NodeStartException {
    return FloeNode.start(TestNode.settings(dir.resolve("data"), config));
  }

  @Test
  void aNodeUsesEachDiskAndDoesNotStartWithoutOne() throws Exception {
    try (FloeNode node = start(dirs("data", "b"))) {
      eventually(() -> usage(node).getLast().isCordoned() ? null : node);
      TestNode.createTopic(node, "t", 4, Map.of());
      for (int i = 0; i < 4; i++) {
        TestNode.acked(TestNode.append(TestNode.partition(node, "t", i), "record " + i));
      }

      assertThat(usage(node))
          .extracting(StoreUsage::directory)
          .containsExactly(dir.resolve("data/store"), dir.resolve("b/store"));
      assertThat(usage(node)).allSatisfy(disk -> assertThat(disk.segmentBytes()).isNotEmpty());
      node.log().metrics().startRefreshing();
      eventually(() -> NodeMetrics.sum(node, Metric.STORE_DIR_REPLICAS) == 4 ? node : null);
      assertThat(NodeMetrics.sum(node, Metric.DISK_SIZE_BYTES))
          .as("a file system counts once")
          .isEqualTo(NodeMetrics.sum(node, Metric.STORE_DIR_SIZE_BYTES) / 2);
    }
    try (StoppedStore store = new StoppedStore(dir.resolve("data/store"))) {
      assertThat(store.list(true, _ -> {}).replicas()).hasSize(4);
    }

    Files.move(dir.resolve("b"), dir.resolve("moved"));
    assertThatThrownBy(() -> start(dirs("data", "b")))
        .isInstanceOf(NodeStartException.class)
        .hasMessageContaining("the disk that was at " + dir.resolve("b/store") + " is missing");

    try (FloeNode node = start(dirs("data", "moved"))) {
      for (int i = 0; i < 4; i++) {
        assertThat(TestNode.recordsOf(TestNode.partition(node, "t", i), 0).values())
            .containsExactly("record " + i);
      }
    }
  }

  @Test
  @Tag("full")
  void aFollowerEmptiesADiskThatHasTheOpenSegmentsOfIdlePartitions() throws Exception {
    try (ThreeNodes cluster = ThreeNodes.start(dir, QUICK)) {
      cluster.awaitFormed();
      cluster.stop(3);
      cluster.restart(3, dirs("b"));
      List<PartitionId> partitions = new ArrayList<>();
      for (int i = 0; i < 4; i++) {
        partitions.add(cluster.createReplicated("t" + i, 3, Map.of()));
        cluster.append(partitions.get(i), 1, 0, "record " + i);
      }
      eventually(
          () -> usage(cluster.node(3)).getLast().segmentBytes().size() >= 4 ? cluster : null);

      cluster.stop(3);
      cluster.restart(3, QUICK);
      eventually(() -> usage(cluster.node(3)).size() == 1 ? cluster : null);

      for (PartitionId partition : partitions) {
        var segment = cluster.firstSealed(partition, 3).id();
        eventually(() -> cluster.areEqual(1, 3, segment) ? segment : null);
      }
    }
  }

  @Test
  void refusesAListThatCannotWork() {
    Map.of(
            dirs("a", "a/."),
            "twice",
            dirs("a", "a/store/inner"),
            "into each other",
            dirs("data/store"),
            "into each other",
            "floe.store.dirs = [\" \"]",
            "has an empty entry",
            dirs(Stream.iterate(0, i -> i + 1).limit(65).map(i -> "d" + i).toArray(String[]::new)),
            "at most 64")
        .forEach(
            (config, mistake) ->
                assertThat(
                        NodeSettingsCheck.mistakes(TestNode.settings(dir.resolve("data"), config)))
                    .singleElement()
                    .asString()
                    .contains("floe.store.dirs", mistake));
  }
}
