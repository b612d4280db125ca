package io.floe.actors.metrics;

import io.floe.api.metrics.Metric;
import io.floe.api.metrics.MetricSink;
import io.floe.api.metrics.MetricSource;
import io.floe.model.metrics.DurationHistogram;

/// This node's part in the metadata quorum.
///
/// Thread-safety: the metadata actor updates it, and any thread reads it.
public final class QuorumMetrics implements MetricSource {
  private final DurationHistogram commitDurations = new DurationHistogram();
  private volatile boolean isLeader;
  private volatile long term;
  private volatile long appliedIndex;

  public void update(boolean isLeader, long term, long appliedIndex) {
    this.isLeader = isLeader;
    this.term = term;
    this.appliedIndex = appliedIndex;
  }

  /// A proposal of this node was applied here.
  public void committed(long durationNanos) {
    commitDurations.record(durationNanos);
  }

  @Override
  public void collect(MetricSink sink) {
    sink.value(Metric.METADATA_IS_LEADER, isLeader ? 1 : 0);
    sink.value(Metric.METADATA_TERM, (double) term);
    sink.value(Metric.METADATA_APPLIED_INDEX, (double) appliedIndex);
    sink.histogram(Metric.METADATA_COMMIT_DURATION_SECONDS, commitDurations);
  }
}
