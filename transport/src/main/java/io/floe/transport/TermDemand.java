package io.floe.transport;

import java.util.concurrent.TimeUnit;

/// Derives the term length of a lane from its throughput and round-trip time. A term should hold
/// what the lane sends in eight round trips, and in at least 60 ms.
///
/// Thread-safety: none.
final class TermDemand {
  static final long PERIOD_NANOS = TimeUnit.SECONDS.toNanos(1);

  /// How long a lane must have used less than an eighth of its term before it shrinks.
  static final long QUIET_NANOS = TimeUnit.SECONDS.toNanos(10);

  private static final long HORIZON_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(60);
  private static final int ROUND_TRIPS = 8;
  private static final int STEP = 4;

  private final int termBytes;
  private long periodStartNanos;
  private long periodStartPosition;
  private long busyNanos;

  /// @param position of the publication, in bytes
  TermDemand(int termBytes, long position, long nowNanos) {
    this.termBytes = termBytes;
    this.periodStartNanos = nowNanos;
    this.periodStartPosition = position;
    this.busyNanos = nowNanos;
  }

  /// The term length that the lane should have, before any limits.
  ///
  /// @param roundTripNanos negative if it is not known
  long wantedBytes(long position, long roundTripNanos, long nowNanos) {
    long horizonNanos = Math.clamp(ROUND_TRIPS * roundTripNanos, HORIZON_NANOS_MIN, PERIOD_NANOS);
    long elapsedNanos = nowNanos - periodStartNanos;
    // A period that is not over counts as a whole one, so a short burst changes nothing.
    double demand =
        (double) (position - periodStartPosition)
            * horizonNanos
            / Math.max(PERIOD_NANOS, elapsedNanos);
    if (demand >= termBytes / (2.0 * STEP)) {
      busyNanos = nowNanos;
    }
    if (elapsedNanos >= PERIOD_NANOS) {
      periodStartNanos = nowNanos;
      periodStartPosition = position;
    }
    if (demand >= termBytes) {
      return (long) termBytes * STEP;
    }
    return nowNanos - busyNanos >= QUIET_NANOS ? termBytes / STEP : termBytes;
  }
}
