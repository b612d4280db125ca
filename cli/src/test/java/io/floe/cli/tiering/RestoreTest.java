package io.floe.cli.tiering;

import static io.floe.cli.tiering.TieredNode.eventually;
import static io.floe.cli.tiering.TieredNode.numbers;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.floe.actors.node.ClusterRecovery;
import io.floe.actors.node.RecoveryException;
import io.floe.api.Caller;
import io.floe.api.admin.AdminResult;
import io.floe.api.admin.TieringAdmin;
import io.floe.model.FileTrees;
import io.floe.model.PartitionId;
import io.floe.model.TopicId;
import io.floe.model.keys.KeyPage;
import io.floe.model.keys.KeyQuery;
import io.floe.model.keys.Versions;
import io.floe.model.metadata.RecoveryReport;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.LongStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Restores and recoveries of one node, whose records are mostly in the object store.
final class RestoreTest {
  private static final TopicPartition ORDERS = new TopicPartition("orders", 0);

  @TempDir Path store;

  private RecoveryReport restore(TieredNode into, String clusterId, boolean isDryRun)
      throws RecoveryException {
    return TieredNode.restore(store, into.dataDir(1), clusterId, isDryRun, false);
  }

  private static TieringAdmin adminOf(TieredNode node) {
    return node.node(1).admin().tiering();
  }

  @Test
  void aDrillHasEverythingAndKeepsItWhenTheOriginalDeletesIt() throws Exception {
    try (TieredNode original = new TieredNode(store);
        TieredNode drill = new TieredNode(store)) {
      assertThatThrownBy(() -> restore(drill, null, true))
          .hasMessageContaining("has no restore point");
      original.start(1);
      original.create("orders");
      original.create("scratch", "remote.storage.enable", "false");
      original.write("orders", 0, 25);
      original.write("scratch", 0, 2);
      OffsetAndMetadata offset = new OffsetAndMetadata(7, "note");
      try (Admin admin = original.admin()) {
        admin.alterConsumerGroupOffsets("billing", Map.of(ORDERS, offset)).all().get();
      }
      original.awaitEvicted("orders");
      original.awaitPoint();
      String originalId = original.metadata().clusterId();
      TopicId topic = original.metadata().topic("orders").id();

      RecoveryReport report = restore(drill, null, true);
      assertThat(drill.dataDir(1)).doesNotExist();
      assertThat(report.partitions())
          .extracting(RecoveryReport.Partition::keptRecords)
          .containsExactly(25L, 0L);
      assertThat(report.warnings()).anyMatch(warning -> warning.contains("start empty: scratch"));
      // Two points are kept, so the chosen one could expire during the restore.
      original.stop(1);
      String drillId = restore(drill, null, false).clusterId();
      original.start(1);
      drill.start(1);

      try (Admin admin = drill.admin()) {
        assertThat(admin.listConsumerGroupOffsets("billing").partitionsToOffsetAndMetadata().get())
            .isEqualTo(Map.of(ORDERS, offset));
      }
      drill.write("orders", 25, 50);
      try (Admin admin = original.admin()) {
        admin.deleteTopics(List.of("orders")).all().get();
      }
      long sweep = original.metadata().tiering().sweep();
      eventually("four sweeps", () -> original.metadata().tiering().sweep() > sweep + 4);
      drill.awaitEvicted("orders");
      eventually(
          "an archive across the gap",
          () -> drill.partition("orders").chain().getFirst().sealed().endOffset() > 1L << 40);
      assertThat(drill.keys("orders")).isEqualTo(numbers(0, 50));
      assertThat(drill.verify(true).damaged()).isZero();
      assertThatThrownBy(() -> restore(drill, originalId, true))
          .hasMessageContaining("needs a new one");
      assertThat(adminOf(original).status(Caller.NODE).toCompletableFuture().join().pins())
          .containsExactly(drillId);
      assertThat(
              adminOf(original)
                  .unpin(Caller.NODE, drillId, false)
                  .toCompletableFuture()
                  .join()
                  .toString())
          .contains("may be running");
      assertThat(
              adminOf(drill)
                  .retire(Caller.NODE, originalId, false)
                  .toCompletableFuture()
                  .join()
                  .toString())
          .contains("may be running");

      drill.stop(1);
      try (TieredNode third = new TieredNode(store)) {
        assertThatThrownBy(() -> restore(third, null, true))
            .hasMessageContainingAll("--cluster-id", originalId, drillId);
        Path marker = store.resolve("clusters").resolve(drillId);
        Path moved = Files.move(marker, store.resolve("moved"));
        assertThatThrownBy(() -> restore(third, null, true))
            .as("the original is not taken for the only cluster")
            .hasMessageContainingAll("--cluster-id", originalId, drillId);
        Files.move(moved, marker);
      }
      // Spares the wait until the drill counts as dead.
      FileTrees.delete(store.resolve(drillId).resolve("points"));
      assertThat(adminOf(original).retire(Caller.NODE, drillId, false).toCompletableFuture().join())
          .isEqualTo(AdminResult.DONE);
      eventually("the sweep of both clusters' objects", () -> original.objects(topic).isEmpty());
    }
  }

  private static void sendVersion(TieredNode node, int version) throws Exception {
    try (KafkaProducer<String, String> producer = node.producer(Map.of())) {
      ProducerRecord<String, String> record = new ProducerRecord<>("ledger", "k", "x".repeat(400));
      record.headers().add(Versions.VERSION, Integer.toString(version).getBytes(UTF_8));
      producer.send(record).get();
    }
  }

  @Test
  void aRestoredVersionedTopicContinuesItsEvictedHistories() throws Exception {
    try (TieredNode original = new TieredNode(store);
        TieredNode restored = new TieredNode(store)) {
      original.start(1);
      original.create("ledger", "floe.keys", "versioned");
      for (int version = 1; version <= 8; version++) {
        sendVersion(original, version);
      }
      original.awaitEvicted("ledger");
      assertThatThrownBy(
              () ->
                  original.alter(
                      "ledger",
                      "remote.storage.enable",
                      "false",
                      "remote.log.delete.on.disable",
                      "true"))
          .hasMessageContaining("it must stay tiered");
      original.awaitPoint();
      original.stop(1);
      restore(restored, null, false);
      restored.start(1);

      PartitionId id = new PartitionId(restored.metadata().topic("ledger").id(), 0);
      Function<KeyQuery, KeyPage> read =
          query ->
              restored.node(1).log().readKey(Caller.NODE, id, query).toCompletableFuture().join();
      assertThatThrownBy(() -> sendVersion(restored, 1)).hasMessageContaining("is at version 8");
      assertThat(read.apply(KeyQuery.latest(new byte[1])).nextOffset())
          .as("the end, before the restore's gap")
          .isEqualTo(8);
      sendVersion(restored, 9);
      assertThat(
              read.apply(KeyQuery.history("k".getBytes(UTF_8), 0, 0, 100))
                  .map((record, _) -> Versions.of(record)))
          .isEqualTo(LongStream.rangeClosed(1, 9).boxed().toList());
    }
  }

  @Test
  void aRecoveryKeepsEvictedSegments() throws Exception {
    try (TieredNode node = new TieredNode(store)) {
      node.start(1);
      node.create("orders");
      node.write("orders", 0, 6);
      node.awaitEvicted("orders");
      node.awaitPoint();
      node.stop(1);
      FileTrees.delete(node.dataDir(1).resolve("metadata"));
      FileTrees.delete(node.dataDir(1).resolve("metadata-snapshots"));

      try (ClusterRecovery recovery =
          ClusterRecovery.prepare(
              new ClusterRecovery.Request(
                  List.of(node.dataDir(1)),
                  null,
                  List.of(),
                  null,
                  null,
                  "lost",
                  true,
                  false,
                  TieredNode.tiering(store),
                  false),
              _ -> {})) {
        recovery.apply(Map.of());
      }
      node.start(1);

      assertThat(node.keys("orders")).isEqualTo(numbers(0, 6));
      assertThat(node.offset("orders", OffsetSpec.earliestLocal())).isEqualTo(5);
      node.awaitPoint();
      assertThat(
              store
                  .resolve(node.metadata().tiering().ancestors().first())
                  .resolve("pins")
                  .resolve(node.metadata().clusterId()))
          .exists();
      FileTrees.delete(
          store.resolve(node.metadata().tiering().ancestors().first()).resolve("pins"));
      assertThat(node.verify(false).otherDamage()).singleElement().asString().contains("pin");
    }
  }
}
