package io.floe.actors.node;

import static io.floe.actors.node.ThreeNodes.eventually;
import static io.floe.actors.node.ThreeNodes.othersThan;
import static org.assertj.core.api.Assertions.assertThat;

import io.floe.api.Caller;
import io.floe.api.admin.AdminResult;
import io.floe.api.admin.TopicSpec;
import io.floe.api.log.AppendResult;
import io.floe.api.log.PartitionLog;
import io.floe.api.metrics.Metric;
import io.floe.model.PartitionId;
import io.floe.model.metadata.SegmentRecord;
import io.floe.storage.ReplicaStatus;
import io.floe.storage.SegmentStore;
import io.floe.storage.engine.SegmentStores;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A cluster acknowledges a write when two of its three nodes have synced it, and no sooner.
///
/// Each test holds the syncs of two nodes, sees that the write stays unanswered, releases one of
/// the two, and sees the answer. No assertion depends on elapsed time.
class QuorumSyncTest {
  /// A busy machine must not replace the writer while a test watches it.
  private static final String CONFIG = "floe.replication.peer-timeout = 60 s";

  private static final Map<Integer, SegmentStore> STORES = new ConcurrentHashMap<>();

  @TempDir static Path dir;
  private static SimulatedDisks disks;
  private static ThreeNodes cluster;

  private final String marker = UUID.randomUUID().toString();

  @BeforeAll
  static void start() throws IOException {
    disks = new SimulatedDisks(dir);
    cluster =
        ThreeNodes.start(
            dir,
            CONFIG,
            node ->
                settings -> {
                  SegmentStore store = SegmentStores.open(settings);
                  STORES.put(node, store);
                  return store;
                });
    cluster.awaitFormed();
  }

  @AfterEach
  void releaseSyncs() {
    disks.releaseSyncs();
  }

  @AfterAll
  static void stop() {
    disks.close();
    cluster.close();
  }

  @Test
  void appendSyncedOnlyByTheWriterIsNotAcknowledged() throws Exception {
    PartitionId partition = replicatedPartition();
    assertAppendNeedsASecondSync(partition, writerOf(partition));
  }

  @Test
  void appendSyncedOnlyByOneFollowerIsNotAcknowledged() throws Exception {
    PartitionId partition = replicatedPartition();
    assertAppendNeedsASecondSync(partition, othersThan(writerOf(partition)).getFirst());
  }

  @Test
  void metadataChangeSyncedOnlyByTheLeaderIsNotCommitted() throws Exception {
    assertMetadataChangeNeedsASecondSync(metadataLeader());
  }

  @Test
  void metadataChangeSyncedOnlyByOneFollowerIsNotCommitted() throws Exception {
    assertMetadataChangeNeedsASecondSync(othersThan(metadataLeader()).getFirst());
  }

  private void assertAppendNeedsASecondSync(PartitionId partition, int syncing) throws Exception {
    PartitionLog log = eventually(() -> cluster.leader(partition));
    SegmentRecord segment = cluster.last(partition);
    long offset = log.highWatermark();
    List<Integer> held = holdOthersThan(syncing);

    CompletableFuture<AppendResult> result = TestNode.append(log, marker + marker);
    awaitHeld(held);
    awaitSynced(syncing, segment, offset + 1);
    ThreeNodes.exchangeWithFollowers(log);

    assertThat(result).as("synced only on node " + syncing).isNotDone();
    assertThat(log.highWatermark()).isEqualTo(offset);
    FloeNode released = cluster.node(held.getFirst());
    double syncs = NodeMetrics.sum(released, Metric.STORE_SYNC_DURATION_SECONDS);
    assertThat(NodeMetrics.sum(released, Metric.STORE_INFLIGHT_BYTES)).isPositive();

    disks.of(held.getFirst()).syncs().release();
    assertThat(TestNode.acked(result)).isEqualTo(offset);
    eventually(
        () -> NodeMetrics.sum(released, Metric.STORE_SYNC_DURATION_SECONDS) > syncs ? log : null);
    eventually(() -> NodeMetrics.sum(released, Metric.STORE_INFLIGHT_BYTES) == 0 ? log : null);
  }

  private void assertMetadataChangeNeedsASecondSync(int syncing) throws Exception {
    String topic = marker + marker;
    List<Integer> held = holdOthersThan(syncing);

    CompletableFuture<AdminResult> result =
        cluster
            .node(syncing)
            .log()
            .admin()
            .createTopic(Caller.ANONYMOUS, TopicSpec.of(topic, 1, 3, Map.of()), false)
            .toCompletableFuture();
    awaitHeld(held);
    cluster.exchangeWithMetadataLeader();

    assertThat(result).as("synced only on node " + syncing).isNotDone();
    assertThat(cluster.nodes.values())
        .allSatisfy(node -> assertThat(node.log().log().metadata().topic(topic)).isNull());

    disks.of(held.getFirst()).syncs().release();
    assertThat(result.get(60, TimeUnit.SECONDS)).isInstanceOf(AdminResult.Done.class);
  }

  /// A partition whose first record is synced on all three nodes.
  private static PartitionId replicatedPartition() throws Exception {
    PartitionId partition = cluster.createReplicated("t" + UUID.randomUUID(), 3, Map.of());
    cluster.append(partition, 7, 0, "first");
    for (int node = 1; node <= 3; node++) {
      awaitSynced(node, cluster.last(partition), 1);
    }
    return partition;
  }

  private List<Integer> holdOthersThan(int syncing) {
    List<Integer> held = othersThan(syncing);
    held.forEach(node -> disks.of(node).syncs().holdAfterWriteOf(marker));
    return held;
  }

  private static void awaitHeld(List<Integer> nodes) throws Exception {
    for (int node : nodes) {
      disks.of(node).syncs().awaitHeld();
    }
  }

  private static void awaitSynced(int node, SegmentRecord segment, long endOffset) {
    SegmentStore store = Objects.requireNonNull(STORES.get(node));
    eventually(
        () -> {
          ReplicaStatus status = store.status(segment.id());
          return status != null && status.durableEnd() >= endOffset ? status : null;
        });
  }

  private static int writerOf(PartitionId partition) {
    return cluster.last(partition).writer().node().value();
  }

  private static int metadataLeader() {
    return eventually(
            () ->
                cluster
                    .any()
                    .log()
                    .admin()
                    .cluster(Caller.ANONYMOUS)
                    .toCompletableFuture()
                    .join()
                    .leader())
        .value();
  }
}
