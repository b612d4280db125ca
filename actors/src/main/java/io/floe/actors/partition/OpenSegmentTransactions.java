package io.floe.actors.partition;

import io.floe.consensus.isolation.AbortSearch;
import io.floe.consensus.isolation.OutcomeList;
import io.floe.consensus.isolation.StableOffset;
import io.floe.model.SegmentId;
import io.floe.model.batch.BatchInfo;
import io.floe.model.metadata.PartitionRecord;
import org.jspecify.annotations.Nullable;

/// The transactions in a partition's open segment, and the last stable offset that follows from
/// them.
///
/// A writer on this node shows each batch as it assigns its offset. Without one, [StableOffsets]
/// loads the transactions that are open at the base and replays the replica's batches, but only
/// when someone reads and only as far as the replica may hold transactional batches. Until then the
/// last stable offset stays where it was.
///
/// Thread-safety: any thread. A caller reads the high watermark before the call, so that it lies
/// within the chain that is known here.
final class OpenSegmentTransactions {
  private PartitionRecord record;

  /// Null until the transactions at the base are known.
  private @Nullable StableOffset stable;

  private boolean isWrittenHere;

  /// The offset after the last batch that was replayed or is known to be plain.
  private long replayedEnd;

  private long transactionalEnd;
  private long recoveredEnd;
  private long lastStableOffset;

  /// The list of the segment that was written here last, for readers that come before its footer.
  private @Nullable Sealed previous;

  private record Sealed(SegmentId segment, OutcomeList list) {}

  /// What is needed to bring the last stable offset up to date.
  ///
  /// @param replayFrom where to replay from, or -1 if the transactions at the base must be loaded
  record Work(PartitionRecord record, long replayFrom) {}

  OpenSegmentTransactions(PartitionRecord record) {
    this.record = record;
  }

  synchronized PartitionRecord record() {
    return record;
  }

  synchronized void chainChanged(PartitionRecord changed) {
    SegmentId before = record.last().id();
    boolean isSame = hasSameEnd(changed);
    record = changed;
    if (isSame) {
      return;
    }
    OutcomeList written = isWrittenHere && stable != null ? stable.list() : null;
    stable = null;
    previous = null;
    isWrittenHere = false;
    transactionalEnd = 0;
    recoveredEnd = 0;
    int count = changed.chain().size();
    if (written == null || count < 2 || !changed.chain().get(count - 2).id().equals(before)) {
      return;
    }
    long end = SegmentChain.endOf(changed.chain().get(count - 2), -1);
    // A seal by another node may have cut off batches that were replayed here.
    if (replayedEnd <= end) {
      previous = new Sealed(before, written);
      if (end == SegmentChain.sealedEnd(changed)) {
        begin(written.next(end));
      }
    }
  }

  private boolean hasSameEnd(PartitionRecord other) {
    return isOpen(other.last().id())
        ? !other.last().isSealed()
        : record.last().equals(other.last());
  }

  private boolean isOpen(SegmentId segment) {
    return record.last().id().equals(segment) && !record.last().isSealed();
  }

  /// @param atBase belongs to this object from now on
  synchronized void writerBegins(SegmentId segment, OutcomeList atBase) {
    if (isOpen(segment)) {
      begin(atBase);
      isWrittenHere = true;
    }
  }

  /// Takes what was loaded for `loadedFor`, unless the chain or a writer has overtaken it.
  synchronized void loaded(PartitionRecord loadedFor, OutcomeList atBase) {
    if (stable == null && hasSameEnd(loadedFor)) {
      begin(atBase);
    }
  }

  private void begin(OutcomeList atBase) {
    stable = new StableOffset(atBase);
    replayedEnd = atBase.baseOffset();
  }

  /// Takes a batch that is not plain.
  synchronized void replay(SegmentId segment, BatchInfo batch, long offset, long highWatermark) {
    if (stable != null && isOpen(segment) && offset >= replayedEnd) {
      // Without readers nothing else would drop the committed markers.
      stable.advance(Math.min(highWatermark, offset));
      stable.replay(batch, offset);
      replayedEnd = offset + batch.recordCount();
    }
  }

  synchronized void replayedTo(SegmentId segment, long offset) {
    if (isOpen(segment)) {
      replayedEnd = Math.max(replayedEnd, offset);
    }
  }

  /// What a follower knows of its replica of the open segment, before it exposes the batches.
  ///
  /// @param transactionalEnd of the batches that it received, none after this is transactional
  /// @param recoveredEnd it found the batches below this in its file
  synchronized void replicaHolds(long transactionalEnd, long recoveredEnd) {
    this.transactionalEnd = Math.max(this.transactionalEnd, transactionalEnd);
    this.recoveredEnd = Math.max(this.recoveredEnd, recoveredEnd);
  }

  /// The last stable offset as far as it is known. It never falls, and may be below the log start.
  ///
  /// @param mayBeStored see [OutcomeLists#mayBeStored]
  synchronized long lastStableOffset(long highWatermark, boolean mayBeStored) {
    if (stable == null && !mayBeStored) {
      begin(new OutcomeList(SegmentChain.sealedEnd(record)));
    }
    if (stable != null) {
      if (!isWrittenHere
          && replayedEnd >= Math.max(transactionalEnd, mayBeStored ? recoveredEnd : 0)) {
        replayedEnd = Math.max(replayedEnd, highWatermark);
      }
      long known = isWrittenHere ? highWatermark : Math.min(highWatermark, replayedEnd);
      lastStableOffset = Math.max(lastStableOffset, stable.advance(known));
    }
    return Math.min(lastStableOffset, highWatermark);
  }

  /// Null if [#lastStableOffset] is exact at this high watermark.
  synchronized @Nullable Work work(long highWatermark, boolean mayBeStored) {
    if (lastStableOffset(highWatermark, mayBeStored) == highWatermark) {
      return null;
    }
    if (stable == null) {
      return new Work(record, -1);
    }
    return isWrittenHere || replayedEnd >= highWatermark ? null : new Work(record, replayedEnd);
  }

  /// Passes the list of an open segment to a search. False if it is not here.
  synchronized boolean offer(SegmentId segment, AbortSearch search) {
    if (stable == null || !isOpen(segment)) {
      return false;
    }
    search.accept(stable.list());
    return true;
  }

  /// The list of a sealed segment if it is the one that was written here last, else null.
  synchronized @Nullable OutcomeList sealedList(SegmentId segment) {
    return previous != null && previous.segment().equals(segment) ? previous.list() : null;
  }
}
