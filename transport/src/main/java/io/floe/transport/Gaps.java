package io.floe.transport;

import java.util.Arrays;
import java.util.concurrent.TimeUnit;

/// Measures how long a peer has been asking for the same bytes of each publication. A receiver that
/// is only slow asks for nothing, so a lasting gap means that retransmissions do not arrive.
///
/// Units: nanoseconds of a monotonic clock. Thread-safety: [#onNak] the driver's thread; the rest
/// any thread.
final class Gaps {
  /// A longer time between two NAKs is a pause of one end or a full link, and counts only this
  /// much.
  static final long STEP_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(100);

  /// A gap without a NAK for this long has been filled.
  static final long FILLED_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  private static final class Gap {
    int publication;
    int term;
    int termOffset;
    long nakNanos;
    long ageNanos;
  }

  /// A lane has two publications while it is resized.
  private final Gap[] gaps = new Gap[2 * Lane.COUNT];

  Gaps(long nowNanos) {
    Arrays.setAll(gaps, _ -> new Gap());
    for (Gap gap : gaps) {
      gap.nakNanos = nowNanos;
    }
  }

  /// A NAK that is answered with the start of its gap. Returns the age of the gap.
  synchronized long onNak(int publication, int term, int termOffset, long nowNanos) {
    Gap gap = slot(publication);
    boolean isSame =
        gap.publication == publication && gap.term == term && gap.termOffset == termOffset;
    gap.ageNanos = isSame ? gap.ageNanos + Math.min(nowNanos - gap.nakNanos, STEP_NANOS_MAX) : 0;
    gap.publication = publication;
    gap.term = term;
    gap.termOffset = termOffset;
    gap.nakNanos = nowNanos;
    return gap.ageNanos;
  }

  /// The age of a publication's gap; 0 if it has none.
  synchronized long ageNanos(int publication, long nowNanos) {
    Gap gap = slot(publication);
    return gap.publication == publication && nowNanos - gap.nakNanos < FILLED_NANOS
        ? gap.ageNanos
        : 0;
  }

  /// The publication's slot, or else the one that has been unused longest.
  private Gap slot(int publication) {
    Gap oldest = gaps[0];
    for (Gap gap : gaps) {
      if (gap.publication == publication) {
        return gap;
      }
      oldest = gap.nakNanos - oldest.nakNanos < 0 ? gap : oldest;
    }
    return oldest;
  }
}
