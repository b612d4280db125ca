package io.floe.storage.write;

/// How much longer one kind of disk operation takes than the fastest of its kind did.
///
/// The fastest shows what the device needs when it has nothing else to do. The rest of a duration
/// is spent behind other writes, or at the limit of a rented volume.
///
/// Thread-safety: none.
final class QueueingDelay {
  /// A shorter mean delay may be the wait for a processor, and is not worth another route.
  private static final long MEAN_NANOS_MIN = 2_000_000;

  private long fastestNanos = Long.MAX_VALUE;
  private long totalNanos;
  private int count;

  void record(long durationNanos) {
    fastestNanos = Math.min(fastestNanos, durationNanos);
    totalNanos += durationNanos;
    count++;
  }

  /// Ends a period, and returns whether its operations queued for at least half of it.
  boolean endPeriod(long periodNanos) {
    long delayNanos = totalNanos - count * fastestNanos;
    boolean isQueued = delayNanos >= Math.max(periodNanos / 2, count * MEAN_NANOS_MIN);
    totalNanos = 0;
    count = 0;
    return isQueued;
  }
}
