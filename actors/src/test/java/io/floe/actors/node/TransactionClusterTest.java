package io.floe.actors.node;

import static io.floe.actors.node.TestTransactions.await;
import static io.floe.actors.node.TestTransactions.awaitState;
import static io.floe.actors.node.TestTransactions.describe;
import static io.floe.actors.node.TestTransactions.end;
import static io.floe.actors.node.TestTransactions.init;
import static io.floe.actors.node.TestTransactions.kinds;
import static io.floe.actors.node.TestTransactions.retried;
import static io.floe.actors.node.TestTransactions.write;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.floe.api.Caller;
import io.floe.api.metrics.Metric;
import io.floe.api.transaction.OffsetsParticipant;
import io.floe.api.transaction.Transactions;
import io.floe.model.PartitionId;
import io.floe.model.batch.BatchKind;
import io.floe.model.metadata.TopicNames;
import io.floe.model.transaction.Marker;
import io.floe.model.transaction.ProducerIdentity;
import io.floe.model.transaction.TransactionDescription;
import io.floe.model.transaction.TransactionState;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Transaction coordinators on three nodes.
@Tag("full")
class TransactionClusterTest {
  private static final String CONFIG = "floe.transactions.partitions = 3";
  private static final int LONG_TIMEOUT = 900_000;

  @TempDir static Path dir;
  private static ThreeNodes cluster;

  @BeforeAll
  static void start() throws IOException {
    cluster = ThreeNodes.start(dir, CONFIG);
    cluster.awaitFormed();
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  @Test
  void transactionOverAllNodesIsDrivenFromANodeThatIsNotItsCoordinator() throws Exception {
    List<PartitionId> partitions =
        List.of(
            cluster.create("a", 3, Map.of()),
            cluster.create("b", 3, Map.of()),
            cluster.create("c", 3, Map.of()));
    FloeNode other = cluster.node(ThreeNodes.othersThan(coordinatorOf("spread")).getFirst());
    ProducerIdentity producer = init(other, "spread", LONG_TIMEOUT);
    for (boolean isCommit : new boolean[] {true, false}) {
      for (PartitionId partition : partitions) {
        write(() -> cluster.leader(partition), "spread", producer, "v");
      }
      assertThat(describe(other, "spread").partitions())
          .containsExactlyInAnyOrderElementsOf(partitions);
      producer = end(other, "spread", producer, isCommit);
    }
    awaitState(other, "spread", TransactionState.COMPLETE_ABORT);
    for (PartitionId partition : partitions) {
      assertThat(kinds(ThreeNodes.eventually(() -> cluster.leader(partition))))
          .containsSubsequence(
              BatchKind.TRANSACTIONAL, BatchKind.COMMIT, BatchKind.TRANSACTIONAL, BatchKind.ABORT);
    }
    assertThatThrownBy(
            () ->
                other
                    .log()
                    .transactions()
                    .local()
                    .initProducer(Caller.NODE, "spread", 1, null)
                    .toCompletableFuture()
                    .join())
        .hasMessageContaining("not the coordinator");
  }

  @Test
  void listCollectsEveryPageOfEveryNode() {
    List<String> ids =
        IntStream.range(1_000, 2_000).mapToObj(i -> "listed-" + i + "x".repeat(1_000)).toList();
    Transactions transactions = cluster.any().log().transactions();
    retried(
        () ->
            CompletableFuture.allOf(
                ids.stream()
                    .map(
                        id ->
                            transactions
                                .initProducer(Caller.NODE, id, 1, null)
                                .toCompletableFuture())
                    .toArray(CompletableFuture<?>[]::new)));
    assertThat(listed(transactions)).isEqualTo(ids);
    await(
        () ->
            cluster.nodes.values().stream()
                    .mapToInt(node -> listed(node.log().transactions().local()).size())
                    .sum()
                == ids.size());
  }

  @Test
  void newCoordinatorCompletesAPreparedTransactionAndKeepsAnOngoingOne() throws Exception {
    PartitionId data = cluster.create("failover", 3, Map.of());
    HeldOffsets offsets = new HeldOffsets(cluster.create(TopicNames.GROUP_OFFSETS, 3, Map.of()));
    cluster.nodes.values().forEach(node -> node.log().transactions().provideOffsets(offsets));
    // Two ids with the same hash share a coordinator.
    String prepared = "Aa";
    String ongoing = "BB";
    int first = coordinatorOf(prepared);
    FloeNode survivor = cluster.node(ThreeNodes.othersThan(first).getFirst());
    ProducerIdentity decided = init(survivor, prepared, LONG_TIMEOUT);
    ProducerIdentity undecided = init(survivor, ongoing, LONG_TIMEOUT);
    write(() -> cluster.leader(data), prepared, decided, "v");
    write(() -> cluster.leader(data), ongoing, undecided, "v");
    retried(() -> survivor.log().transactions().addGroup(Caller.NODE, prepared, decided, 0, "g"));
    ProducerIdentity next = end(survivor, prepared, decided, true);
    await(() -> !offsets.offered.isEmpty());
    await(() -> NodeMetrics.sum(cluster.nodes.values(), Metric.TRANSACTION_MARKERS_PENDING) == 1);

    cluster.stop(first);
    try {
      Marker before = offsets.offered.getFirst();
      await(() -> offsets.offered.getLast().coordinatorEpoch() > before.coordinatorEpoch());
      Marker after = offsets.offered.getLast();
      assertThat(after)
          .isEqualTo(new Marker(next, before.number(), true, after.coordinatorEpoch()));
      assertThat(describe(survivor, prepared).state()).isEqualTo(TransactionState.PREPARE_COMMIT);
      assertThat(end(survivor, prepared, decided, true)).isEqualTo(next);
      offsets.isAccepting = true;
      awaitState(survivor, prepared, TransactionState.COMPLETE_COMMIT);
      end(survivor, ongoing, undecided, false);
      awaitState(survivor, ongoing, TransactionState.COMPLETE_ABORT);
      assertThat(kinds(ThreeNodes.eventually(() -> cluster.leader(data))))
          .contains(BatchKind.COMMIT, BatchKind.ABORT);
    } finally {
      cluster.restart(first, CONFIG);
      cluster.awaitFormed();
    }
  }

  private static List<String> listed(Transactions transactions) {
    return retried(() -> transactions.list(Caller.NODE)).stream()
        .map(TransactionDescription::transactionalId)
        .filter(id -> id.startsWith("listed-"))
        .toList();
  }

  private static int coordinatorOf(String id) {
    return retried(() -> cluster.any().log().transactions().findCoordinator(Caller.NODE, id))
        .value();
  }

  /// A group coordinator that fails every marker until the test lets it accept them.
  private static final class HeldOffsets implements OffsetsParticipant {
    final List<Marker> offered = new CopyOnWriteArrayList<>();
    volatile boolean isAccepting;
    private final PartitionId partition;

    HeldOffsets(PartitionId partition) {
      this.partition = partition;
    }

    @Override
    public CompletionStage<PartitionId> partitionOf(String groupId) {
      return CompletableFuture.completedFuture(partition);
    }

    @Override
    public CompletionStage<Void> writeMarker(PartitionId to, Marker marker) {
      offered.add(marker);
      return isAccepting
          ? CompletableFuture.completedFuture(null)
          : CompletableFuture.failedFuture(new IOException("held"));
    }
  }
}
