package io.floe.actors.node;

import static io.floe.actors.node.TestTransactions.assertRefused;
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
import io.floe.api.limits.Limit;
import io.floe.api.log.PartitionLog;
import io.floe.api.metrics.Metric;
import io.floe.api.transaction.Transactions;
import io.floe.model.PartitionId;
import io.floe.model.TopicId;
import io.floe.model.batch.BatchKind;
import io.floe.model.metadata.TopicRecord;
import io.floe.model.transaction.ProducerIdentity;
import io.floe.model.transaction.TransactionDescription;
import io.floe.model.transaction.TransactionError;
import io.floe.model.transaction.TransactionState;
import io.floe.storage.inspect.SegmentInspection;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The transaction coordinator of a single node.
@Tag("full")
class TransactionNodeTest {
  private static final String ONE_COORDINATOR = "floe.transactions.partitions = 1\n";
  private static final PartitionId STATE = new PartitionId(TopicId.TRANSACTION_STATE, 0);
  private static final int LONG_TIMEOUT = 900_000;

  @TempDir Path dir;
  private FloeNode node;

  @AfterEach
  void stop() {
    if (node != null) {
      node.close();
    }
  }

  @Test
  void transactionsContinueOrTimeOutAfterARestart() throws Exception {
    start("");
    TestNode.createTopic(node, "t", 2, Map.of());
    ProducerIdentity patient = init(node, "patient", LONG_TIMEOUT);
    write(() -> partition(0), "patient", patient, "a");
    ProducerIdentity lost = init(node, "lost", 3_000);
    write(() -> partition(1), "lost", lost, "b");

    start("");
    awaitState(node, "lost", TransactionState.COMPLETE_ABORT);
    assertThat(kinds(partition(1))).startsWith(BatchKind.TRANSACTIONAL, BatchKind.ABORT);
    assertRefused(
        () -> transactions().end(Caller.NODE, "lost", lost, 0, true, true),
        TransactionError.PRODUCER_FENCED,
        "timeout of 3000 ms");
    end(node, "patient", patient, true);
    awaitState(node, "patient", TransactionState.COMPLETE_COMMIT);
    assertThat(kinds(partition(0))).startsWith(BatchKind.TRANSACTIONAL, BatchKind.COMMIT);
  }

  @Test
  void logStaysShortAfterManyTransactions() throws Exception {
    start("floe.transactions.checkpoint-bytes = 4 KiB");
    TestNode.createTopic(node, "t", 1, Map.of());
    ProducerIdentity idle = init(node, "idle", LONG_TIMEOUT);
    ProducerIdentity producer = init(node, "busy", LONG_TIMEOUT);
    for (int i = 0; i < 200; i++) {
      write(() -> partition(0), "busy", producer, "v");
      producer = end(node, "busy", producer, true);
    }
    awaitState(node, "busy", TransactionState.COMPLETE_COMMIT);
    PartitionLog state = node.log().log().partition(Caller.NODE, STATE);
    assertThat(state.highWatermark()).isGreaterThan(400);
    await(() -> state.highWatermark() - state.logStartOffset() < 50);
    assertThat(NodeMetrics.sum(node, Metric.TRANSACTION_LOAD_DURATION_SECONDS)).isOne();

    start("");
    assertThat(describe(node, "idle").producer()).isEqualTo(idle);
    assertThat(describe(node, "busy").producer()).isEqualTo(producer);
  }

  @Test
  void metricsCountEachOutcomeAndADeletedTopicNeedsNoMarker() throws Exception {
    start("");
    TopicRecord topic = TestNode.createTopic(node, "t", 1, Map.of());
    Set<PartitionId> partitions = Set.of(new PartitionId(topic.id(), 0));
    Map<String, ProducerIdentity> producers = new HashMap<>();
    for (String id : List.of("commits", "aborts", "fenced", "late")) {
      producers.put(id, init(node, id, id.equals("late") ? 1 : LONG_TIMEOUT));
      retried(
          () -> transactions().addPartitions(Caller.NODE, id, producers.get(id), 0, partitions));
    }
    awaitMetric(Metric.TRANSACTION_ABORTS_TOTAL, 1, "timeout");
    awaitMetric(Metric.TRANSACTIONAL_IDS, 4);
    awaitMetric(Metric.TRANSACTIONS_OPEN, 3);
    await(() -> NodeMetrics.sum(node, Metric.TRANSACTION_OLDEST_AGE_SECONDS) > 0);
    end(node, "aborts", producers.get("aborts"), false);
    init(node, "fenced", LONG_TIMEOUT);
    node.log().admin().deleteTopic(Caller.NODE, topic.id(), false).toCompletableFuture().get();
    end(node, "commits", producers.get("commits"), true);

    awaitMetric(Metric.TRANSACTIONS_OPEN, 0);
    awaitMetric(Metric.TRANSACTION_COMMITS_TOTAL, 1);
    awaitMetric(Metric.TRANSACTION_ABORTS_TOTAL, 1, "producer");
    awaitMetric(Metric.TRANSACTION_ABORTS_TOTAL, 1, "fenced");
    awaitMetric(Metric.TRANSACTION_LOAD_DURATION_SECONDS, 1);
  }

  @Test
  @Tag("full")
  void reportsTheLimitsOfIdsAndOfWaitingRequests() throws Exception {
    start("floe.transactions { max-ids = 1, max-waiting-requests = 1 }");
    PartitionId partition = new PartitionId(TestNode.createTopic(node, "t", 1, Map.of()).id(), 0);
    ProducerIdentity a = init(node, "a", 600_000);
    retried(() -> transactions().addPartitions(Caller.NODE, "a", a, 0, Set.of(partition)));

    for (Limit limit : List.of(Limit.TRANSACTIONAL_IDS, Limit.WAITING_TRANSACTION_REQUESTS)) {
      await(
          () -> {
            var _ = transactions().initProducer(Caller.NODE, "b", 600_000, null);
            for (int i = 0; i < 10; i++) {
              var _ = transactions().addPartitions(Caller.NODE, "a", a, 0, Set.of(partition));
            }
            return node.log().log().refusals().findings().stream()
                .anyMatch(finding -> finding.what().startsWith(limit.title()));
          });
    }
  }

  @Test
  void limitsComeFromTheSettings() throws Exception {
    start(
        "floe.transactions { max-timeout = 10 m, max-ids = 2, max-id-size = 5, max-partitions = 1, max-open = 1 }");
    TopicId topic = TestNode.createTopic(node, "t", 2, Map.of()).id();
    PartitionId first = new PartitionId(topic, 0);
    ProducerIdentity a = init(node, "a", 600_000);
    ProducerIdentity b = init(node, "b", 600_000);
    assertRefused(
        () -> transactions().initProducer(Caller.NODE, "a", 600_001, null),
        TransactionError.INVALID_TRANSACTION_TIMEOUT,
        "600000 ms");
    assertRefused(
        () -> transactions().initProducer(Caller.NODE, "abcdef", 1, null),
        TransactionError.INVALID_REQUEST,
        "6 bytes");
    assertRefused(
        () -> transactions().describe(Caller.NODE, "x".repeat(70_000)),
        TransactionError.INVALID_REQUEST,
        "70000 bytes");
    assertRefused(
        () ->
            transactions()
                .addPartitions(Caller.NODE, "a", a, 0, Set.of(first, new PartitionId(topic, 1))),
        TransactionError.POLICY_VIOLATION,
        "limit is 1");
    assertRefused(
        () -> transactions().addPartitions(Caller.NODE, "a", a, 0, Set.of(STATE)),
        TransactionError.INVALID_REQUEST,
        "internal topic");
    retried(() -> transactions().addPartitions(Caller.NODE, "a", a, 0, Set.of(first)));
    assertThatThrownBy(
            () ->
                transactions()
                    .addPartitions(Caller.NODE, "b", b, 0, Set.of(first))
                    .toCompletableFuture()
                    .join())
        .hasMessageContaining("limit of 1 open transactions");
    assertThat(node.log().log().refusals().findings())
        .map(finding -> finding.what().split(" ", -1)[2].replace("floe.transactions.", ""))
        .containsExactly("max-timeout", "max-id-size", "max-open", "max-partitions");
    init(node, "c", 600_000);
    assertRefused(
        () -> transactions().addPartitions(Caller.NODE, "b", b, 0, Set.of(first)),
        TransactionError.INVALID_PRODUCER_ID_MAPPING,
        "evicted");

    start("floe.transactions.id-expiration = 100 ms");
    await(() -> retried(() -> transactions().list(Caller.NODE)).size() == 1);
    assertThat(describe(node, "a").state()).isEqualTo(TransactionState.ONGOING);
  }

  @Test
  void nothingIsStoredBelowFeatureLevelFour() throws Exception {
    start("floe.metadata.initial-feature-level = 3");
    assertRefused(
        () -> transactions().findCoordinator(Caller.NODE, "a"),
        TransactionError.UNSUPPORTED_VERSION,
        "feature level 4");
    assertRefused(
        () -> transactions().initProducer(Caller.NODE, "a", 1, null),
        TransactionError.UNSUPPORTED_VERSION,
        "feature level 4");
    assertThat(retried(() -> transactions().list(Caller.NODE))).isEmpty();
    assertThat(retried(() -> transactions().describe(Caller.NODE, "a"))).isEmpty();
    assertThat(node.log().log().metadata().topics()).isEmpty();
  }

  @Test
  void damagedLogAnswersNothingUntilAnOperatorSkipsTheDamage() throws Exception {
    start("");
    init(node, "damaged", LONG_TIMEOUT);
    ProducerIdentity intact = init(node, "intact", LONG_TIMEOUT);
    start("");
    node.close();
    for (Path file : SegmentInspection.find(dir.resolve("store"))) {
      try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
        if (channel.size() > 0) {
          channel.write(ByteBuffer.wrap(new byte[] {'!'}), 80);
        }
      }
    }

    start("");
    await(
        () ->
            transactions()
                .verifier()
                .resolve(intact.id(), STATE)
                .handle(
                    (resolution, failure) -> {
                      assertThat(resolution).isNull();
                      return failure.getMessage().contains("floe.transactions.skip-damage = true");
                    })
                .toCompletableFuture()
                .join());

    start("floe.transactions.skip-damage = true");
    await(() -> node.log().log().partition(Caller.NODE, STATE).logStartOffset() > 0);
    start("");
    assertThat(retried(() -> transactions().list(Caller.NODE)))
        .extracting(TransactionDescription::producer)
        .containsExactly(intact);
  }

  private void start(String config) throws NodeStartException {
    stop();
    node = FloeNode.start(TestNode.settings(dir, ONE_COORDINATOR + config));
  }

  private Transactions transactions() {
    return node.log().transactions();
  }

  private PartitionLog partition(int index) {
    return TestNode.partition(node, "t", index);
  }

  private void awaitMetric(Metric metric, double value, String... labels) {
    await(() -> NodeMetrics.sum(node, metric, labels) == value);
  }
}
