package io.floe.model.share;

import java.util.ArrayDeque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The first offset that a share partition has not examined, and what the loaded state says about
/// the offsets from there on. It never rests on an offset that was finished before the load.
///
/// Thread-safety: none.
final class ScanPosition {
  private final ArrayDeque<ShareState.Range> loaded;
  private long offset;

  ScanPosition(long startOffset, List<ShareState.Range> stored) {
    loaded = new ArrayDeque<>(stored);
    moveTo(startOffset);
  }

  long offset() {
    return offset;
  }

  /// The loaded range that holds [#offset], if there is one.
  ShareState.@Nullable Range loadedRange() {
    ShareState.Range range = loaded.peek();
    return range != null && range.firstOffset() <= offset ? range : null;
  }

  /// Passes the record at [#offset].
  void next() {
    moveTo(offset + 1);
  }

  /// Passes the offsets below `target`, which have no record. It stops early at one that was loaded
  /// as archiving, because that still needs its dead letter.
  ///
  /// @param hadRecords whether all of them had one; otherwise only those that were delivered did
  /// @return how many unfinished records were passed
  long skipTo(long target, boolean hadRecords) {
    long unfinished = 0;
    while (offset < target) {
      ShareState.Range here = loadedRange();
      long end = target;
      if (here != null) {
        if (here.state() == RecordState.ARCHIVING) {
          break;
        }
        end = Math.min(end, here.lastOffset() + 1);
      } else if (!loaded.isEmpty()) {
        end = Math.min(end, loaded.getFirst().firstOffset());
      }
      unfinished += here != null || hadRecords ? end - offset : 0;
      moveTo(end);
    }
    return unfinished;
  }

  private void moveTo(long target) {
    offset = target;
    for (ShareState.Range range = loadedRange(); range != null; range = loadedRange()) {
      if (range.state() == RecordState.FINISHED) {
        offset = Math.max(offset, range.lastOffset() + 1);
      } else if (range.lastOffset() >= offset) {
        return;
      }
      loaded.remove();
    }
  }

  /// Adds what was loaded for the offsets from [#offset] on.
  void addLoadedTo(ShareState.Builder ranges) {
    for (ShareState.Range range : loaded) {
      long first = Math.max(offset, range.firstOffset());
      ranges.add(first, range.lastOffset(), range.state(), range.deliveryCount());
    }
  }
}
