package io.floe.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.floe.actors.log.LogService;
import io.floe.api.Caller;
import io.floe.api.admin.Admin;
import io.floe.api.admin.TopicSpec;
import io.floe.api.admin.TrimResult;
import io.floe.api.log.AppendResult;
import io.floe.api.log.PartitionLog;
import io.floe.api.metrics.Metric;
import io.floe.api.transaction.TransactionalWrite;
import io.floe.api.transaction.Transactions;
import io.floe.http.testing.Eventually;
import io.floe.http.testing.Scrape;
import io.floe.http.testing.TestCluster;
import io.floe.model.PartitionId;
import io.floe.model.TopicId;
import io.floe.model.batch.BatchBuilder;
import io.floe.model.batch.BatchInfo;
import io.floe.model.batch.Compression;
import io.floe.model.transaction.ProducerIdentity;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Transactions that hold readers back, on a real node that restarts.
@Tag("full")
class TransactionFindingsTest {
  private final TestCluster cluster =
      TestCluster.start(1, "floe.partition.transaction-warning = 1 ms");
  private final TopicSpec topic = TopicSpec.of("orders", 1, 1, Map.of());
  private final PartitionId id = new PartitionId(topic.id(), 0);

  @AfterEach
  void stop() {
    cluster.close();
  }

  @Test
  void aLongTransactionIsReportedAcrossARestartUntilItCommits() {
    ProducerIdentity producer = open();
    String finding = "producer " + producer.id() + " has been open for at least";
    Eventually.holds(() -> assertThat(health().toString()).contains(finding, "orders-0 on node 1"));
    assertThat(health().get("healthy").asBoolean()).isFalse();
    Scrape scrape = Scrape.of(cluster.client(1));
    assertThat(scrape.sum(Metric.PARTITION_OPEN_TRANSACTIONS)).isOne();

    restart();
    assertThat(await(partition().exactLastStableOffset())).isZero();
    Eventually.holds(() -> assertThat(health().toString()).contains(finding));

    Eventually.holds(
        () ->
            assertThat(
                    node()
                        .transactions()
                        .end(Caller.NODE, "id", producer, Transactions.NO_CONNECTION, true, true))
                .succeedsWithin(30, TimeUnit.SECONDS));
    Eventually.holds(() -> assertThat(partition().lastStableOffset()).isGreaterThanOrEqualTo(2));
    Eventually.holds(() -> assertThat(health().toString()).doesNotContain("TRANSACTION"));
  }

  @Test
  void aCommittedReadOfAnIdlePartitionAbortsATransactionThatItsCoordinatorHasLost() {
    ProducerIdentity producer = open();
    Map<PartitionId, Long> everything = new HashMap<>();
    for (var each : node().log().metadata().topic(TopicId.TRANSACTION_STATE).partitions()) {
      everything.put(
          new PartitionId(TopicId.TRANSACTION_STATE, each.index()), Admin.HIGH_WATERMARK);
    }
    assertThat(await(node().admin().deleteRecords(Caller.NODE, everything)).values())
        .hasOnlyElementsOfType(TrimResult.Trimmed.class);

    restart();
    Eventually.holds(() -> assertThat(partition().lastStableOffset()).isEqualTo(2));
    Eventually.holds(
        () ->
            assertThat(health().toString())
                .contains("ORPHAN_TRANSACTION", "producer " + producer.id())
                .doesNotContain("LONG_TRANSACTION"));
    assertThat(Scrape.of(cluster.client(1)).sum(Metric.PARTITION_ORPHAN_TRANSACTIONS_TOTAL))
        .isOne();
  }

  /// Writes one record at offset 0, and leaves its transaction open.
  private ProducerIdentity open() {
    await(node().admin().createTopic(Caller.NODE, topic, false));
    AtomicReference<ProducerIdentity> initialized = new AtomicReference<>();
    // The coordinator may still be loading.
    Eventually.holds(
        () ->
            assertThat(
                    node()
                        .transactions()
                        .initProducer(Caller.NODE, "id", 600_000, null)
                        .thenAccept(initialized::set))
                .succeedsWithin(30, TimeUnit.SECONDS));
    ProducerIdentity producer = initialized.get();
    ByteBuffer batch =
        new BatchBuilder(Compression.NONE, 1 << 10)
            .producer(producer.id(), producer.epoch(), 0)
            .transactional()
            .append(System.currentTimeMillis(), null, ByteBuffer.allocate(1))
            .build();
    CompletableFuture<AppendResult> result = new CompletableFuture<>();
    partition()
        .appendTransactional(
            batch,
            BatchInfo.of(batch, 0),
            new TransactionalWrite("id", true),
            0,
            () -> {},
            result::complete);
    assertThat(await(result)).isEqualTo(new AppendResult.Acked(0, 0, false));
    return producer;
  }

  private void restart() {
    cluster.stop(1);
    cluster.start(1);
  }

  private LogService node() {
    return cluster.node(1);
  }

  private PartitionLog partition() {
    Eventually.holds(() -> assertThat(node().log().partition(Caller.NODE, id)).isNotNull());
    return node().log().partition(Caller.NODE, id);
  }

  private JsonNode health() {
    return cluster.client(1).get("/v1/health").json(200);
  }

  private static <T> T await(CompletionStage<T> stage) {
    return stage.toCompletableFuture().orTimeout(60, TimeUnit.SECONDS).join();
  }
}
