package io.floe.actors.partition;

import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.SegmentRecord;
import io.floe.model.metadata.SegmentState;
import java.util.List;
import java.util.function.Predicate;
import org.pcollections.PVector;

/// Binary searches in a partition's chain of segments.
final class SegmentChain {
  private SegmentChain() {}

  /// The end offset of a sealed segment, or `committed` for an open one.
  static long endOf(SegmentRecord segment, long committed) {
    return segment.state() instanceof SegmentState.Sealed sealed ? sealed.endOffset() : committed;
  }

  /// The end of the sealed segments, which are committed as a whole.
  static long sealedEnd(PartitionRecord record) {
    return endOf(record.last(), record.last().baseOffset());
  }

  /// Whether a segment was sealed without a record.
  static boolean isEmpty(SegmentRecord segment) {
    return endOf(segment, -1) == segment.baseOffset();
  }

  /// The index of the first segment that is open or has a record at or after `offset`, or -1.
  static int firstEndingAfter(List<SegmentRecord> chain, long offset) {
    for (int index = indexOf(chain, offset); index < chain.size(); index++) {
      SegmentRecord segment = chain.get(index);
      if (endOf(segment, Long.MAX_VALUE) > offset && !isEmpty(segment)) {
        return index;
      }
    }
    return -1;
  }

  /// Returns `offset`, or the next segment's base offset if `offset` is in the gap of a forced
  /// seal. A reader that waited inside a gap would never be woken.
  static long afterGap(PVector<SegmentRecord> chain, long offset) {
    int index = indexOf(chain, offset);
    boolean isInGap =
        index + 1 < chain.size()
            && chain.get(index).state() instanceof SegmentState.Sealed sealed
            && offset >= sealed.endOffset();
    return isInGap ? chain.get(index + 1).baseOffset() : offset;
  }

  static SegmentRecord segmentOf(PVector<SegmentRecord> chain, long offset) {
    return chain.get(indexOf(chain, offset));
  }

  /// The last segment whose base offset is at most `offset`.
  private static int indexOf(List<SegmentRecord> chain, long offset) {
    return lastOf(chain, segment -> segment.baseOffset() <= offset);
  }

  /// The last index of the chain's prefix that matches, or 0 if no segment matches.
  static int lastOf(List<SegmentRecord> chain, Predicate<SegmentRecord> matches) {
    int low = 0;
    int high = chain.size() - 1;
    while (low < high) {
      int middle = (low + high + 1) >>> 1;
      if (matches.test(chain.get(middle))) {
        low = middle;
      } else {
        high = middle - 1;
      }
    }
    return low;
  }
}
