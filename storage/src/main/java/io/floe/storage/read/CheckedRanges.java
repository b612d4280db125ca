package io.floe.storage.read;

import java.util.ArrayList;
import java.util.List;

/// The parts of a file that were compared with their checksums recently. Later readers of these
/// parts skip the comparison.
///
/// Units: file positions, and nanoseconds of a monotonic clock. Thread-safety: none.
final class CheckedRanges {
  /// After this long a part is compared again.
  static final long FRESH_NANOS = 600_000_000_000L;

  /// Each reader at another position needs one. Beyond this, the least recently extended one goes.
  static final int RANGES_MAX = 64;

  /// @param sinceNanos when its oldest part was compared
  private record Range(long from, long to, long sinceNanos) {
    boolean isFresh(long nowNanos) {
      return nowNanos - sinceNanos < FRESH_NANOS;
    }
  }

  /// No two touch. The most recently extended one is last.
  private final List<Range> ranges = new ArrayList<>(2);

  void add(long from, long to, long nowNanos) {
    Range merged = new Range(from, to, nowNanos);
    for (int i = ranges.size() - 1; i >= 0; i--) {
      Range each = ranges.get(i);
      if (!each.isFresh(nowNanos)) {
        ranges.remove(i);
      } else if (each.from <= to && from <= each.to) {
        ranges.remove(i);
        merged =
            new Range(
                Math.min(merged.from, each.from),
                Math.max(merged.to, each.to),
                each.sinceNanos - merged.sinceNanos < 0 ? each.sinceNanos : merged.sinceNanos);
      }
    }
    if (ranges.size() == RANGES_MAX) {
      ranges.removeFirst();
    }
    ranges.add(merged);
  }

  boolean covers(long from, long to, long nowNanos) {
    for (Range each : ranges) {
      if (each.from <= from && to <= each.to) {
        return each.isFresh(nowNanos);
      }
    }
    return false;
  }
}
