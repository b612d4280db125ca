package io.floe.actors.transaction;

import io.floe.api.metrics.Metric;
import io.floe.api.metrics.MetricSink;
import io.floe.api.metrics.MetricSource;
import io.floe.consensus.transaction.CoordinatorCounts;
import io.floe.consensus.transaction.TransactionOutcome;
import io.floe.model.metrics.DurationHistogram;
import java.util.concurrent.atomic.LongAdder;

/// The transactions that this node coordinates.
///
/// Thread-safety: any thread.
final class TransactionMetrics implements MetricSource {
  private final LongAdder commits = new LongAdder();
  private final LongAdder requestedAborts = new LongAdder();
  private final LongAdder timeouts = new LongAdder();
  private final LongAdder fencings = new LongAdder();
  private final DurationHistogram loads = new DurationHistogram();
  private volatile CoordinatorCounts counts = CoordinatorCounts.NONE;

  void decided(TransactionOutcome outcome) {
    LongAdder counter =
        switch (outcome) {
          case COMMITTED -> commits;
          case ABORTED -> requestedAborts;
          case TIMED_OUT -> timeouts;
          case FENCED -> fencings;
        };
    counter.increment();
  }

  void loaded(long nanos) {
    loads.record(nanos);
  }

  void counted(CoordinatorCounts latest) {
    counts = latest;
  }

  @Override
  public void collect(MetricSink sink) {
    CoordinatorCounts latest = counts;
    sink.value(Metric.TRANSACTIONAL_IDS, latest.ids());
    sink.value(Metric.TRANSACTIONS_OPEN, latest.open());
    sink.value(Metric.TRANSACTION_OLDEST_AGE_SECONDS, latest.oldestOpenMillis() / 1000.0);
    sink.value(Metric.TRANSACTION_MARKERS_PENDING, latest.pendingMarkers());
    sink.value(Metric.TRANSACTION_COMMITS_TOTAL, commits.doubleValue());
    sink.value(Metric.TRANSACTION_ABORTS_TOTAL, requestedAborts.doubleValue(), "producer");
    sink.value(Metric.TRANSACTION_ABORTS_TOTAL, timeouts.doubleValue(), "timeout");
    sink.value(Metric.TRANSACTION_ABORTS_TOTAL, fencings.doubleValue(), "fenced");
    sink.histogram(Metric.TRANSACTION_LOAD_DURATION_SECONDS, loads);
  }
}
