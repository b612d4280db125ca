package io.floe.consensus.replication.core.repair;

/// How often to plan when nothing urgent happened: a plan looks at every segment, and some cluster
/// changes each second. A small one is planned at once, one with a million segments now and then.
///
/// Units: nanoseconds of a clock that does not go back. Thread-safety: none.
final class PlanPace {
  /// Of the time, at most one part of so many goes into such plans.
  private static final int PARTS = 20;

  /// Whatever made one plan slow may be over.
  private static final long REST_MAX_NANOS = 60_000_000_000L;

  private long endedNanos;
  private long restNanos;

  void planned(long beganNanos, long nowNanos) {
    endedNanos = nowNanos;
    restNanos = Math.min(REST_MAX_NANOS, PARTS * (nowNanos - beganNanos));
  }

  boolean isRested(long nowNanos) {
    return nowNanos - endedNanos >= restNanos;
  }
}
