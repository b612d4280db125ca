package io.floe.actors.partition;

import io.floe.api.admin.ClusterHealth.Finding;
import io.floe.api.admin.ClusterHealth.Severity;
import io.floe.api.admin.PartitionName;
import io.floe.api.health.FindingSource;
import io.floe.api.metrics.Metric;
import io.floe.api.metrics.MetricSink;
import io.floe.api.metrics.MetricSource;
import io.floe.consensus.replication.core.OpenTransaction;
import io.floe.model.PartitionId;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.TopicRecord;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/// The findings and metrics about transactions in the partitions that this node leads.
///
/// Thread-safety: any thread.
public final class TransactionHealth implements MetricSource, FindingSource {
  /// Younger transactions are not mentioned, unless the warning limit is lower.
  private static final Duration NOTICE_AGE = Duration.ofSeconds(10);

  /// Of open and of orphaned transactions each. The report must fit one small message.
  private static final int FINDINGS_MAX = 10;

  /// Named in one finding, for the same reason.
  private static final int PARTITIONS_MAX = 40;

  private final PartitionTransactions transactions;
  private final Supplier<MetadataState> metadata;
  private final Duration warningAge;

  private record Blocked(PartitionName partition, OpenTransaction by) {}

  public TransactionHealth(
      PartitionTransactions transactions, Supplier<MetadataState> metadata, Duration warningAge) {
    this.transactions = transactions;
    this.metadata = metadata;
    this.warningAge = warningAge;
  }

  /// One finding for each producer that holds readers back, oldest first, and one for each orphan.
  @Override
  public List<Finding> findings() {
    MetadataState state = metadata.get();
    List<Finding> findings = new ArrayList<>();
    blockedByProducer(state).values().stream()
        .limit(FINDINGS_MAX)
        .forEach(blocked -> findings.add(holdsReadersBack(blocked)));
    transactions.recentOrphans().reversed().stream()
        .filter(orphan -> state.topic(orphan.partition().topic()) != null)
        .limit(FINDINGS_MAX)
        .forEach(orphan -> findings.add(orphaned(name(state, orphan.partition()), orphan)));
    return findings;
  }

  private Map<Long, List<Blocked>> blockedByProducer(MetadataState state) {
    long ageNanosMin = Math.min(NOTICE_AGE.toNanos(), warningAge.toNanos());
    Map<Long, List<Blocked>> byProducer = new LinkedHashMap<>();
    transactions.open().entrySet().stream()
        .filter(open -> open.getValue().oldest().ageNanos() >= ageNanosMin)
        .filter(open -> state.topic(open.getKey().topic()) != null)
        .map(open -> new Blocked(name(state, open.getKey()), open.getValue().oldest()))
        .sorted(Comparator.comparingLong(blocked -> -blocked.by().ageNanos()))
        .forEach(
            blocked ->
                byProducer
                    .computeIfAbsent(blocked.by().producerId(), _ -> new ArrayList<>())
                    .add(blocked));
    return byProducer;
  }

  private Finding holdsReadersBack(List<Blocked> blocked) {
    Blocked first = blocked.getFirst();
    Duration age = Duration.ofNanos(first.by().ageNanos());
    boolean isLong = age.compareTo(warningAge) >= 0;
    String others = blocked.size() == 1 ? "" : " and " + (blocked.size() - 1) + " more";
    return new Finding(
        isLong ? Severity.WARN : Severity.INFO,
        isLong ? "LONG_TRANSACTION" : "OPEN_TRANSACTION",
        List.of(),
        blocked.size(),
        blocked.stream().map(Blocked::partition).limit(PARTITIONS_MAX).toList(),
        "a transaction of producer %d has been open for at least %d s and holds read_committed consumers at offset %d of partition %s%s"
            .formatted(
                first.by().producerId(),
                age.toSeconds(),
                first.by().firstOffset(),
                first.partition(),
                others),
        "find its transactional id with 'floe transaction list --state open'; it is aborted at its"
            + " timeout, or at once when a producer starts with the same id");
  }

  private static Finding orphaned(PartitionName partition, PartitionTransactions.Orphan orphan) {
    return new Finding(
        Severity.INFO,
        "ORPHAN_TRANSACTION",
        List.of(),
        1,
        List.of(partition),
        "a transaction of producer %d that its coordinator did not know was aborted from offset %d of partition %s"
            .formatted(orphan.producerId(), orphan.firstOffset(), partition),
        "this follows a loss of records, such as a forced seal; the transaction may be committed in"
            + " other partitions, so check the application's data");
  }

  private static PartitionName name(MetadataState state, PartitionId partition) {
    TopicRecord topic = state.topic(partition.topic());
    return new PartitionName(
        topic == null ? partition.topic().toString() : topic.name(), partition.index());
  }

  @Override
  public void collect(MetricSink sink) {
    double count = 0;
    double lagMax = 0;
    double ageSecondsMax = 0;
    for (PartitionTransactions.Open open : transactions.open().values()) {
      count += open.count();
      lagMax = Math.max(lagMax, (double) open.unstableOffsets());
      ageSecondsMax = Math.max(ageSecondsMax, open.oldest().ageNanos() / 1e9);
    }
    sink.value(Metric.PARTITION_OPEN_TRANSACTIONS, count);
    sink.value(Metric.PARTITION_TRANSACTION_AGE_SECONDS, ageSecondsMax);
    sink.value(Metric.PARTITION_LAST_STABLE_OFFSET_LAG_RECORDS, lagMax);
    sink.value(Metric.PARTITION_ORPHAN_TRANSACTIONS_TOTAL, (double) transactions.orphanCount());
  }
}
