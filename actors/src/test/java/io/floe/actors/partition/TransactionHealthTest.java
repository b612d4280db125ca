package io.floe.actors.partition;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.floe.api.admin.ClusterHealth.Finding;
import io.floe.api.admin.ClusterHealth.Severity;
import io.floe.api.metrics.Metric;
import io.floe.api.metrics.MetricSink;
import io.floe.consensus.metadata.core.Decision;
import io.floe.consensus.metadata.core.MetadataCommand;
import io.floe.consensus.metadata.core.MetadataMachine;
import io.floe.consensus.replication.core.OpenTransaction;
import io.floe.model.NodeId;
import io.floe.model.PartitionId;
import io.floe.model.ProcessIncarnation;
import io.floe.model.StoreIncarnation;
import io.floe.model.TopicId;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.NodeRecord;
import io.floe.model.metrics.DurationHistogram;
import java.time.Duration;
import java.util.EnumMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class TransactionHealthTest {
  private static final TopicId TOPIC = new TopicId(new UUID(1, 1));

  private long nowNanos;
  private MetadataState metadata = MetadataState.EMPTY;
  private final PartitionTransactions transactions =
      new PartitionTransactions(ManualVerifier::new, () -> nowNanos);
  private final TransactionHealth health =
      new TransactionHealth(transactions, () -> metadata, Duration.ofMinutes(2));

  @BeforeEach
  void createTopic() {
    apply(new MetadataCommand.FoundCluster("c"));
    apply(
        new MetadataCommand.RegisterNode(
            new NodeRecord(
                new NodeId(1), new StoreIncarnation(1), new ProcessIncarnation(1), "h", 1, null)));
    apply(new MetadataCommand.CreateTopic(TOPIC, "orders", 4, 1, new TreeMap<>()));
  }

  private void apply(MetadataCommand command) {
    ((Decision.Accepted) MetadataMachine.decide(metadata, command))
        .events()
        .forEach(event -> metadata = MetadataMachine.apply(metadata, event));
  }

  private PartitionTransactions.Open report(int partition, long producerId, int ageSeconds) {
    var oldest = new OpenTransaction(producerId, 40, Duration.ofSeconds(ageSeconds).toNanos());
    var open = new PartitionTransactions.Open(2, oldest, 10L * partition);
    transactions.report(new PartitionId(TOPIC, partition), open);
    return open;
  }

  @Test
  void namesEachProducerThatHoldsReadersBackOldestFirst() {
    report(0, 6, 9);
    report(1, 7, 10);
    report(2, 8, 119);
    PartitionTransactions.Open oldest = report(3, 8, 120);
    assertThat(health.findings())
        .extracting(Finding::severity, Finding::kind, Finding::partitionCount)
        .containsExactly(
            tuple(Severity.WARN, "LONG_TRANSACTION", 2),
            tuple(Severity.INFO, "OPEN_TRANSACTION", 1));
    assertThat(health.findings().getFirst().what())
        .isEqualTo(
            "a transaction of producer 8 has been open for at least 120 s and holds read_committed"
                + " consumers at offset 40 of partition orders-3 and 1 more");

    transactions.withdraw(new PartitionId(TOPIC, 3), oldest);
    assertThat(health.findings()).extracting(Finding::severity).containsOnly(Severity.INFO);
  }

  @Test
  void reportsAnOrphanForAnHour() {
    transactions.orphanAborted(new PartitionId(TOPIC, 1), 7, 40);
    nowNanos = PartitionTransactions.ORPHAN_RETENTION.toNanos() - 1;
    assertThat(health.findings())
        .singleElement()
        .extracting(Finding::what)
        .asString()
        .contains("producer 7", "offset 40 of partition orders-1");
    nowNanos++;
    assertThat(health.findings()).isEmpty();
  }

  @Test
  void sumsTheOpenTransactionsAndReportsTheLargestAgeAndLag() {
    report(1, 7, 30);
    report(3, 8, 5);
    transactions.orphanAborted(new PartitionId(TOPIC, 1), 7, 40);
    Map<Metric, Double> values = new EnumMap<>(Metric.class);
    health.collect(
        new MetricSink() {
          @Override
          public void value(Metric metric, double value, String... labels) {
            values.put(metric, value);
          }

          @Override
          public void histogram(Metric metric, DurationHistogram histogram, String... labels) {}
        });
    assertThat(values)
        .isEqualTo(
            Map.of(
                Metric.PARTITION_OPEN_TRANSACTIONS, 4.0,
                Metric.PARTITION_TRANSACTION_AGE_SECONDS, 30.0,
                Metric.PARTITION_LAST_STABLE_OFFSET_LAG_RECORDS, 30.0,
                Metric.PARTITION_ORPHAN_TRANSACTIONS_TOTAL, 1.0));
  }
}
