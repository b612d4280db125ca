package io.floe.consensus.replication.core.lifecycle;

/// Detects a write or sync of one segment that does not return. The followers acknowledge without
/// the writer's disk, so nothing else would end the writer, and its readers would stop where the
/// disk did.
///
/// Units: nanoseconds of a monotonic clock. Thread-safety: none.
public final class DiskStallDetector {
  private final long timeoutNanos;
  private final long checkIntervalNanosMax;
  private final WriterRules rules;
  private long previousDurableEnd;
  private long previousCheckNanos;
  private long stalledNanos;

  /// Starts to watch a segment.
  ///
  /// @param checkIntervalNanosMax a longer gap between checks is a pause of the process, and counts
  ///   only this much
  public DiskStallDetector(
      long timeoutNanos, long checkIntervalNanosMax, WriterRules rules, long nowNanos) {
    this.timeoutNanos = timeoutNanos;
    this.checkIntervalNanosMax = checkIntervalNanosMax;
    this.rules = rules;
    previousCheckNanos = nowNanos;
  }

  /// Returns whether the disk has made no progress for longer than the timeout.
  ///
  /// @param isSuperseded whether the segment is being sealed; appends to a fenced replica never
  ///   become durable
  public boolean check(long nowNanos, long durableEnd, long endOffset, boolean isSuperseded) {
    long elapsedNanos = Math.min(nowNanos - previousCheckNanos, checkIntervalNanosMax);
    boolean isHealthy =
        isSuperseded || rules.isDiskProgressing(previousDurableEnd, durableEnd, endOffset);
    previousCheckNanos = nowNanos;
    previousDurableEnd = durableEnd;
    stalledNanos = isHealthy ? 0 : stalledNanos + elapsedNanos;
    return stalledNanos > timeoutNanos;
  }
}
