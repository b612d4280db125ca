package io.floe.http.v1.records;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/// Offsets that a read passed without returning their records.
///
/// @param toOffset exclusive
record Skipped(int partition, long fromOffset, long toOffset, String reason, String detail) {
  static final String GAP = "gap";
  static final String DAMAGED = "damaged";
  static final String DELETED = "deleted";
  static final String LOST = "lost";

  /// The ranges of one partition that a read has passed if it continues at `nextOffset`, in order
  /// and with adjacent ones joined.
  static List<Skipped> before(long nextOffset, List<Skipped> ranges) {
    List<Skipped> joined = new ArrayList<>();
    for (Skipped range :
        ranges.stream().sorted(Comparator.comparingLong(Skipped::fromOffset)).toList()) {
      // Lost offsets are above the high watermark, to which the read has returned.
      if (range.fromOffset >= nextOffset && !range.reason.equals(LOST)) {
        continue;
      }
      Skipped last = joined.isEmpty() ? null : joined.getLast();
      if (last != null && last.toOffset == range.fromOffset && last.reason.equals(range.reason)) {
        joined.set(
            joined.size() - 1,
            new Skipped(last.partition, last.fromOffset, range.toOffset, last.reason, last.detail));
      } else {
        joined.add(range);
      }
    }
    return joined;
  }
}
