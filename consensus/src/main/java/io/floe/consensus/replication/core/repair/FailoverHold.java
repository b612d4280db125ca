package io.floe.consensus.replication.core.repair;

import io.floe.consensus.metadata.core.MetadataEvent;

/// Keeps new repairs and rolls waiting during a large failover. Producers wait for the seals and
/// for the segments that follow them, and those need the same cores and disks.
///
/// Units: nanoseconds of a clock that does not go back. Thread-safety: none.
final class FailoverHold {
  /// The fewest seals in one entry that start a hold.
  private static final int SEALS_MIN = 32;

  /// After the last entry of seals, until clients have reached the new leaders.
  private static final long QUIET_NANOS = 3_000_000_000L;

  /// From the first entry on. Repairs then run for as long again, whatever fails meanwhile.
  private static final long HOLD_NANOS_MAX = 10_000_000_000L;

  private long sinceNanos;
  private long untilNanos;

  FailoverHold(long nowNanos) {
    sinceNanos = nowNanos - 2 * HOLD_NANOS_MAX;
    untilNanos = nowNanos;
  }

  void applied(MetadataEvent event, long nowNanos) {
    if (event instanceof MetadataEvent.SegmentSealsBegun seals
        && seals.begun().size() >= SEALS_MIN) {
      if (nowNanos - sinceNanos >= 2 * HOLD_NANOS_MAX) {
        sinceNanos = nowNanos;
      }
      extend(nowNanos);
    } else if (event instanceof MetadataEvent.SegmentsSealedAndOpened seals
        && seals.applied().size() >= SEALS_MIN
        && isHolding(nowNanos)) {
      extend(nowNanos);
    }
  }

  private void extend(long nowNanos) {
    untilNanos = sinceNanos + Math.min(nowNanos - sinceNanos + QUIET_NANOS, HOLD_NANOS_MAX);
  }

  boolean isHolding(long nowNanos) {
    return nowNanos - untilNanos < 0;
  }
}
