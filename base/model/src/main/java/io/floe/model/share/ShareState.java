package io.floe.model.share;

import io.floe.model.metadata.OffsetGaps;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The stored state of a share partition. All offsets below `startOffset` are finished. An offset
/// from there on that is in no range is available, and no delivery of it has failed.
///
/// Each state of one partition only adds to the earlier ones: the start offset and delivery counts
/// rise, and a record goes from available to archiving to finished. The coordinator merges states
/// by this order, so a write may be repeated or arrive late.
///
/// @param ranges ascending and disjoint
public record ShareState(long startOffset, List<Range> ranges) {
  public ShareState {
    ranges = List.copyOf(ranges);
  }

  /// Consecutive offsets in one state. Both are inclusive.
  ///
  /// @param state `AVAILABLE`, `ARCHIVING` or `FINISHED`; locks and delays are not stored
  /// @param deliveryCount the deliveries that have ended; 0 for finished offsets
  public record Range(long firstOffset, long lastOffset, RecordState state, int deliveryCount) {}

  /// What must be stored of a share partition now.
  static ShareState of(ShareWindow window, ScanPosition scan, ShareRules rules) {
    int slot = 0;
    while (slot < window.size() && rules.mayPass(window.state(slot))) {
      slot++;
    }
    long start = slot < window.size() ? window.offset(slot) : scan.offset();
    Builder ranges = new Builder();
    long next = start;
    for (; slot < window.size(); slot++) {
      RecordState state = window.state(slot);
      if (state == RecordState.FINISHED) {
        continue;
      }
      long offset = window.offset(slot);
      ranges.add(next, offset - 1, RecordState.FINISHED, 0);
      next = offset + 1;
      int ended = window.deliveries(slot) - (state == RecordState.ACQUIRED ? 1 : 0);
      if (state == RecordState.ARCHIVING) {
        ranges.add(offset, offset, RecordState.ARCHIVING, ended);
      } else if (ended > 0) {
        ranges.add(offset, offset, RecordState.AVAILABLE, ended);
      }
    }
    ranges.add(next, scan.offset() - 1, RecordState.FINISHED, 0);
    scan.addLoadedTo(ranges);
    return ranges.build(start);
  }

  /// The finished offsets from the start offset on, without those in gaps. The coordinator stores
  /// this count in 32 bits, so a larger one is capped, and the lag is then too high.
  public int finishedCount(OffsetGaps gaps) {
    long count = 0;
    for (Range range : ranges) {
      if (range.state == RecordState.FINISHED) {
        count += gaps.count(range.firstOffset, range.lastOffset + 1);
      }
    }
    return (int) Math.min(count, Integer.MAX_VALUE);
  }

  /// Collects ascending ranges, and merges neighbours.
  static final class Builder {
    private final List<Range> ranges = new ArrayList<>();
    private long first;
    private long last;
    private @Nullable RecordState state;
    private int deliveryCount;

    /// An empty range is ignored.
    void add(long firstOffset, long lastOffset, RecordState newState, int newDeliveryCount) {
      if (lastOffset < firstOffset) {
        return;
      }
      if (newState != state || newDeliveryCount != deliveryCount || firstOffset != last + 1) {
        flush();
        first = firstOffset;
        state = newState;
        deliveryCount = newDeliveryCount;
      }
      last = lastOffset;
    }

    private void flush() {
      if (state != null) {
        ranges.add(new Range(first, last, state, deliveryCount));
        state = null;
      }
    }

    ShareState build(long startOffset) {
      flush();
      return new ShareState(startOffset, ranges);
    }
  }
}
