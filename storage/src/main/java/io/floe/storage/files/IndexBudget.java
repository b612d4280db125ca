package io.floe.storage.files;

import io.floe.storage.format.SparseIndex;
import io.floe.storage.write.SegmentTail;
import java.util.Collection;

/// Thins the indexes of open segments when together they exceed a budget. Otherwise each segment
/// that is never idle would take up to 256 KiB of heap with the default settings.
///
/// Thread-safety: the files thread.
public final class IndexBudget implements MaintenanceThread.Duty {
  /// 16 MiB of heap, or 8 GiB of open segments with the default interval.
  static final int ENTRIES_MAX = 1 << 19;

  private static final long CHECK_NANOS = 1_000_000_000L;

  /// An index is thinned again once it has this many entries more than a thinned one, or a quarter.
  private static final int SLACK_ENTRIES = 16;

  private final Collection<SegmentTail> tails;
  private long checkedNanos = System.nanoTime();

  public IndexBudget(Collection<SegmentTail> tails) {
    this.tails = tails;
  }

  @Override
  public void poll() {
    long now = System.nanoTime();
    if (now - checkedNanos < CHECK_NANOS) {
      return;
    }
    checkedNanos = now;
    long entries = 0;
    for (SegmentTail tail : tails) {
      entries += tail.index().size();
    }
    if (entries > ENTRIES_MAX) {
      for (SegmentTail tail : tails) {
        long thinned = tail.stored().view().endPosition() / SparseIndex.IDLE_INTERVAL_BYTES;
        if (tail.index().size() > thinned + Math.max(SLACK_ENTRIES, thinned / 4)) {
          tail.stored().thinIndex();
        }
      }
    }
  }
}
