package io.floe.actors.metrics;

import io.floe.api.metrics.Metric;
import io.floe.api.metrics.MetricSink;
import io.floe.api.metrics.MetricSource;
import io.floe.model.metrics.DurationHistogram;
import java.util.concurrent.atomic.LongAdder;

/// The seals, repairs and verifications of this node.
///
/// Thread-safety: any thread.
public final class ReplicationMetrics implements MetricSource {
  /// Why a segment was sealed.
  public enum SealCause {
    /// Its writer rolled it: for its size or age, or to move a leader or replica.
    ROLL,
    /// Its writer or too many of its replicas failed.
    FAILURE,
    /// This node found it open when it started, and sealed it alone.
    RESTART,
    /// An operator forced the seal.
    FORCED
  }

  private final EnumCounters<SealCause> seals = new EnumCounters<>(SealCause.class);
  private final DurationHistogram sealDurations = new DurationHistogram();
  private final LongAdder repairBytes = new LongAdder();
  private final LongAdder damagedReplicas = new LongAdder();

  public void sealed(SealCause cause, long durationNanos) {
    seals.add(cause, 1);
    sealDurations.record(durationNanos);
  }

  /// Counts the seals of the startup recovery, which have no duration of their own.
  public void sealedAtStart(int segments) {
    seals.add(SealCause.RESTART, segments);
  }

  public void copiedForRepair(int sizeBytes) {
    repairBytes.add(sizeBytes);
  }

  public void failedVerification() {
    damagedReplicas.increment();
  }

  @Override
  public void collect(MetricSink sink) {
    seals.report(Metric.SEALS_TOTAL, sink);
    sink.histogram(Metric.SEAL_DURATION_SECONDS, sealDurations);
    sink.value(Metric.REPAIR_BYTES_TOTAL, repairBytes.doubleValue());
    sink.value(Metric.SCRUB_DAMAGED_TOTAL, damagedReplicas.doubleValue());
  }
}
