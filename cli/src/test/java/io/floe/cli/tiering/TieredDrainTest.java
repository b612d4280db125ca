package io.floe.cli.tiering;

import static io.floe.cli.tiering.TieredNode.FILLER;
import static io.floe.cli.tiering.TieredNode.eventually;
import static io.floe.cli.tiering.TieredNode.numbers;
import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import io.floe.api.Caller;
import io.floe.api.admin.Admin;
import io.floe.api.admin.AdminResult;
import io.floe.api.admin.ClusterChange;
import io.floe.api.admin.StoreUsage;
import io.floe.api.admin.TopicSpec;
import io.floe.api.metrics.Metric;
import io.floe.api.metrics.MetricSink;
import io.floe.model.NodeId;
import io.floe.model.SegmentId;
import io.floe.model.metadata.SegmentRecord;
import io.floe.model.metrics.DurationHistogram;
import java.nio.file.Path;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.LongAdder;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Drains of a node and of a disk that hold a tiered topic. An untiered topic shows that each drain
/// does copy what has a replica.
final class TieredDrainTest {
  private static final String TIERED = "tiered";
  private static final String LOCAL = "local";

  /// Each record fills a segment. So many form an archive.
  private static final int FIRST_RECORDS = 20;

  /// The later ones are too few for an archive, and stay in the chain as evicted segments.
  private static final int TIERED_RECORDS = FIRST_RECORDS + 4;

  private static final int LOCAL_RECORDS = 3;

  @TempDir Path store;

  @Test
  void drainingANodeCopiesNoEvictedSegment() throws Exception {
    try (TieredNode nodes = TieredNode.withPeer(store)) {
      NodeId drained = new NodeId(2);
      Set<SegmentId> evicted = fill(nodes, drained);
      Admin admin = nodes.node(1).admin();

      assertDone(admin.setDraining(Caller.NODE, drained, true, false));
      eventually("the drain", () -> nodes.findings().contains("DRAINED"));

      // The tiered topic's newest sealed segment is copied too, unless it is evicted first.
      assertThat(repairedBytes(nodes) / FILLER.length())
          .as("copied segments")
          .isBetween((long) LOCAL_RECORDS, LOCAL_RECORDS + 1L);
      assertThat(stored(nodes)).doesNotContainAnyElementsOf(evicted);
      assertDone(admin.changeCluster(Caller.NODE, ClusterChange.REMOVE_NODE, drained, true));
      assertEvictedAndReadable(nodes);
    }
  }

  @Test
  void drainingADiskCopiesNoEvictedSegment(@TempDir Path oldDisk, @TempDir Path newDisk)
      throws Exception {
    AtomicReference<Path> listed = new AtomicReference<>(oldDisk);
    try (TieredNode node =
        new TieredNode(
            store,
            1,
            (_, _) -> ConfigFactory.parseString("floe.store.dirs = [\"" + listed.get() + "\"]"))) {
      node.start(1);
      Set<SegmentId> evicted = fill(node, new NodeId(1));
      // A drain copies every sealed replica on its disk, whatever the metadata says.
      eventually("the deletion", () -> Collections.disjoint(stored(node), evicted));
      assertThat(disks(node)).anyMatch(disk -> disk.directory().startsWith(oldDisk));

      listed.set(newDisk);
      node.restart();
      eventually(
          "the drain",
          () -> disks(node).stream().noneMatch(disk -> disk.directory().startsWith(oldDisk)));

      assertThat(stored(node)).hasSizeGreaterThanOrEqualTo(LOCAL_RECORDS);
      assertThat(stored(node)).doesNotContainAnyElementsOf(evicted);
      assertEvictedAndReadable(node);
    }
  }

  /// Writes both topics on one node, and returns the ids of the segments that are then evicted.
  private static Set<SegmentId> fill(TieredNode nodes, NodeId holder) throws Exception {
    for (String topic : List.of(TIERED, LOCAL)) {
      Map<String, String> configs =
          Map.of(
              "remote.storage.enable", Boolean.toString(topic.equals(TIERED)),
              "segment.bytes", "1024",
              "retention.ms", "-1",
              "local.retention.bytes", "-1");
      TopicSpec spec = TopicSpec.of(topic, 1, 1, configs).withAssignment(List.of(List.of(holder)));
      assertDone(nodes.node(1).admin().createTopic(Caller.NODE, spec, false));
    }
    nodes.write(LOCAL, 0, LOCAL_RECORDS);
    nodes.write(TIERED, 0, FIRST_RECORDS);
    // An archive hides the ids of its segments.
    Set<SegmentId> ids = new HashSet<>(idsBelow(nodes, FIRST_RECORDS - 1));
    nodes.alter(TIERED, "local.retention.bytes", "0");
    nodes.awaitEvicted(TIERED);
    eventually("an archive", () -> nodes.partition(TIERED).chain().getFirst().isArchive());
    nodes.write(TIERED, FIRST_RECORDS, TIERED_RECORDS);
    nodes.awaitEvicted(TIERED);
    ids.addAll(idsBelow(nodes, TIERED_RECORDS - 1));
    return ids;
  }

  private static List<SegmentId> idsBelow(TieredNode nodes, long offset) {
    return nodes.partition(TIERED).chain().stream()
        .filter(segment -> segment.baseOffset() < offset)
        .map(SegmentRecord::id)
        .toList();
  }

  private static void assertEvictedAndReadable(TieredNode nodes) {
    assertThat(nodes.partition(TIERED).chain())
        .filteredOn(segment -> segment.baseOffset() < TIERED_RECORDS - 1)
        .hasSizeGreaterThan(TIERED_RECORDS - FIRST_RECORDS)
        .allMatch(SegmentRecord::isEvicted);
    assertThat(nodes.keys(TIERED)).isEqualTo(numbers(0, TIERED_RECORDS));
    assertThat(nodes.keys(LOCAL)).isEqualTo(numbers(0, LOCAL_RECORDS));
  }

  private static void assertDone(CompletionStage<AdminResult> change) {
    assertThat(change.toCompletableFuture().join()).isInstanceOf(AdminResult.Done.class);
  }

  private static List<StoreUsage> disks(TieredNode nodes) {
    return nodes.node(1).admin().storeUsage(Caller.NODE).toCompletableFuture().join();
  }

  /// The replicas on the disks of node 1.
  private static List<SegmentId> stored(TieredNode nodes) {
    return disks(nodes).stream().flatMap(disk -> disk.segmentBytes().keySet().stream()).toList();
  }

  private static long repairedBytes(TieredNode nodes) {
    LongAdder bytes = new LongAdder();
    MetricSink sink =
        new MetricSink() {
          @Override
          public void value(Metric metric, double value, String... labels) {
            if (metric == Metric.REPAIR_BYTES_TOTAL) {
              bytes.add((long) value);
            }
          }

          @Override
          public void histogram(Metric metric, DurationHistogram histogram, String... labels) {}
        };
    nodes.node(1).metrics().collect(sink);
    return bytes.sum();
  }
}
