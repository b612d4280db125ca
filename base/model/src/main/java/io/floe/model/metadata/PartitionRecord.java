package io.floe.model.metadata;

import io.floe.model.SegmentId;
import org.jspecify.annotations.Nullable;
import org.pcollections.PVector;
import org.pcollections.TreePVector;

/// A partition: its chain of segments, in offset order, dense but for the gaps that operators
/// forced. Only the last segment may be not sealed.
///
/// @param logStartOffset first offset that is kept; may lie inside a segment, which goes when it
///   lies wholly below
/// @param chain never empty
/// @param gaps possible losses by forced seals, and segments that were given up, in offset order;
///   most often empty
/// @param producersAtStart producer table at the base of the first segment, at most, when the
///   segment that had it went before another one was sure to have it; most often null
/// @param assignment the nodes that a user chose for it, if any
public record PartitionRecord(
    int index,
    long logStartOffset,
    PVector<SegmentRecord> chain,
    PVector<ForcedGap> gaps,
    @Nullable StoredProducers producersAtStart,
    ReplicaAssignment assignment,
    CompactionState compaction) {
  public PartitionRecord {
    if (chain.isEmpty()) {
      throw new IllegalArgumentException("partition " + index + " has no segment");
    }
  }

  /// Without gaps, placed automatically, and never compacted.
  public PartitionRecord(int index, long logStartOffset, PVector<SegmentRecord> chain) {
    this(
        index,
        logStartOffset,
        chain,
        TreePVector.empty(),
        null,
        ReplicaAssignment.AUTOMATIC,
        CompactionState.NONE);
  }

  public PartitionRecord withChain(PVector<SegmentRecord> other) {
    return new PartitionRecord(
        index, logStartOffset, other, gaps, producersAtStart, assignment, compaction);
  }

  public PartitionRecord withAssignment(ReplicaAssignment other) {
    return new PartitionRecord(
        index, logStartOffset, chain, gaps, producersAtStart, other, compaction);
  }

  public PartitionRecord withCompaction(CompactionState other) {
    return new PartitionRecord(
        index, logStartOffset, chain, gaps, producersAtStart, assignment, other);
  }

  /// The last segment: the open one, or the one that is being sealed.
  public SegmentRecord last() {
    return chain.get(chain.size() - 1);
  }

  /// Where a segment stands in the chain, or -1. O(log n) until the partition is compacted, and
  /// then O(n), because a rewritten segment has a higher id than the segments after it.
  public int indexOf(SegmentId id) {
    if (compaction.generation() == 0) {
      return binarySearch(id);
    }
    int index = chain.size() - 1;
    if (chain.get(index).id().equals(id)) {
      return index;
    }
    int found = binarySearch(id);
    if (found >= 0) {
      return found;
    }
    while (index >= 0 && !chain.get(index).id().equals(id)) {
      index--;
    }
    return index;
  }

  private int binarySearch(SegmentId id) {
    int low = 0;
    int high = chain.size() - 1;
    while (low <= high) {
      int middle = (low + high) >>> 1;
      int order = chain.get(middle).id().compareTo(id);
      if (order == 0) {
        return middle;
      }
      if (order < 0) {
        low = middle + 1;
      } else {
        high = middle - 1;
      }
    }
    return -1;
  }

  /// The entry in which a read from an offset begins. O(log n).
  public SegmentRecord entryAt(long offset) {
    int low = 0;
    int high = chain.size() - 1;
    while (low < high) {
      int middle = (low + high + 1) >>> 1;
      if (chain.get(middle).baseOffset() <= offset) {
        low = middle;
      } else {
        high = middle - 1;
      }
    }
    SegmentRecord segment = chain.get(low);
    return segment.isSealed() && offset >= segment.sealed().endOffset()
        ? chain.get(low + 1)
        : segment;
  }

  /// Where the log goes on from an offset at which a segment ends: the offset itself, or the end of
  /// the gap that an operator forced there.
  public long afterGaps(long endOffset) {
    long offset = endOffset;
    for (ForcedGap gap : gaps) {
      if (gap.fromOffset() <= offset && offset < gap.toOffset()) {
        offset = gap.toOffset();
      }
    }
    return offset;
  }
}
