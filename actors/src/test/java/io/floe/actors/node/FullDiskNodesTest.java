package io.floe.actors.node;

import static io.floe.actors.node.ThreeNodes.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.floe.model.PartitionId;
import io.floe.model.metadata.SegmentRecord;
import io.floe.storage.StoreSettings;
import io.floe.storage.engine.SegmentStores;
import io.floe.storage.engine.StorageIos;
import io.floe.testsupport.disk.FaultyIo;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Three nodes of which one disk is full: whoever has room goes on.
@Tag("full")
class FullDiskNodesTest {
  private static final String LARGE = "x".repeat(50_000);

  @TempDir Path dir;
  private final Map<Integer, FaultyIo> disks = new ConcurrentHashMap<>();
  private int sequence;

  private FloeNode.StoreOpener store(int node) {
    return settings -> {
      FaultyIo disk =
          FaultyIo.around(
              StorageIos.open(StoreSettings.Io.FILE_CHANNEL, 256), dir.resolve("attic" + node), 1);
      disks.put(node, disk);
      return SegmentStores.open(settings, disk);
    };
  }

  private FaultyIo disk(int node) {
    return Objects.requireNonNull(disks.get(node));
  }

  private static List<Integer> nodes(SegmentRecord segment) {
    return segment.replicas().stream().map(replica -> replica.node().value()).toList();
  }

  /// Some records find room in what a file has already got.
  private void appendUntil(
      ThreeNodes cluster, PartitionId partition, Predicate<SegmentRecord> isMoved)
      throws Exception {
    while (!isMoved.test(cluster.last(partition))) {
      cluster.append(partition, 7, sequence++, LARGE);
    }
  }

  @Test
  void aPartitionLeavesTheFullDiskOfItsFollowerAndThenThatOfItsWriter() throws Exception {
    try (ThreeNodes cluster = ThreeNodes.start(dir, "", this::store)) {
      PartitionId partition = cluster.create("t", 2, Map.of());
      appendUntil(cluster, partition, last -> sequence > 0);
      SegmentRecord first = cluster.last(partition);
      int follower = nodes(first).getLast();
      disk(follower).limitSpace(0);
      appendUntil(cluster, partition, last -> !nodes(last).contains(follower));
      SegmentRecord second = cluster.last(partition);
      assertThat(nodes(second)).hasSize(2);

      disk(follower).heal();
      int writer = second.writer().node().value();
      disk(writer).limitSpace(0);
      appendUntil(cluster, partition, last -> last.writer().node().value() != writer);
      cluster.append(partition, 7, sequence++, LARGE);
      assertThat(TestNode.recordsOf(eventually(() -> cluster.leader(partition)), 0))
          .hasSize(sequence);
      disk(writer).heal();
    }
  }
}
