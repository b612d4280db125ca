package io.floe.model.share;

import java.util.List;

/// Consecutive records that one member has locked. Both offsets are inclusive.
///
/// @param deliveryCount including this delivery
public record AcquiredRange(long firstOffset, long lastOffset, int deliveryCount) {
  public int recordCount() {
    return (int) (lastOffset - firstOffset + 1);
  }

  /// Adds a range behind the others, and merges it with the last one if it continues that.
  static void append(List<AcquiredRange> ranges, long first, long last, int deliveryCount) {
    int index = ranges.size() - 1;
    AcquiredRange previous = index < 0 ? null : ranges.get(index);
    if (previous != null
        && previous.lastOffset + 1 == first
        && previous.deliveryCount == deliveryCount) {
      ranges.set(index, new AcquiredRange(previous.firstOffset, last, deliveryCount));
    } else {
      ranges.add(new AcquiredRange(first, last, deliveryCount));
    }
  }
}
