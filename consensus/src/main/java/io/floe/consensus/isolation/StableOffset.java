package io.floe.consensus.isolation;

import io.floe.model.batch.BatchInfo;
import java.util.ArrayDeque;

/// The last stable offset within a partition's open segment: the first offset of the oldest
/// transaction without a committed marker, or else the high watermark. It never falls (I23).
///
/// A leader shows it each batch when the offset is assigned, and a follower when the batch arrives.
/// Either does so before its high watermark passes the batch.
///
/// Thread-safety: none.
public final class StableOffset {
  private final OutcomeList list;

  /// Ended transactions whose markers are not known to be committed. First offsets and markers both
  /// ascend: a transaction is dropped when an older one ends after it.
  private final ArrayDeque<Outcome> uncommitted = new ArrayDeque<>();

  private long highWatermark;

  /// @param atBase the list with which the segment begins; belongs to this object from now on
  public StableOffset(OutcomeList atBase) {
    list = atBase;
    highWatermark = atBase.baseOffset();
  }

  /// Takes the segment's next batch. Plain batches may be left out.
  public void replay(BatchInfo batch, long offset) {
    Outcome ended = list.replay(batch, offset);
    if (ended != null) {
      while (!uncommitted.isEmpty() && uncommitted.getLast().firstOffset() > ended.firstOffset()) {
        uncommitted.removeLast();
      }
      uncommitted.add(ended);
    }
  }

  /// The last stable offset, given that everything below `committed` is committed. It may be below
  /// the log start offset.
  public long advance(long committed) {
    highWatermark = Math.max(highWatermark, committed);
    while (!uncommitted.isEmpty()
        && list.rules().isFinal(uncommitted.getFirst().lastOffset(), highWatermark)) {
      uncommitted.removeFirst();
    }
    long undecided = uncommitted.isEmpty() ? Long.MAX_VALUE : uncommitted.getFirst().firstOffset();
    return Math.min(highWatermark, Math.min(undecided, list.firstOpenOffset()));
  }

  /// The segment's list so far. It includes uncommitted markers, but no transaction of theirs
  /// begins below the last stable offset.
  public OutcomeList list() {
    return list;
  }
}
