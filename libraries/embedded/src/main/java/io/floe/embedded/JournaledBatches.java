package io.floe.embedded;

import io.floe.storage.SegmentSpec;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/// One open segment's slabs of the [AppendJournal].
///
/// Thread-safety: [#tryAdd] from the appending thread, [#written] from any.
final class JournaledBatches {
  private static final class Slab {
    final AppendJournal.Slab space;
    long endOffset;

    Slab(AppendJournal.Slab space) {
      this.space = space;
    }
  }

  private final AppendJournal journal;
  private final SegmentSpec segment;
  private final ReentrantLock lock = new ReentrantLock();
  private final ArrayDeque<Slab> slabs = new ArrayDeque<>();
  private volatile long endOffset;

  JournaledBatches(AppendJournal journal, SegmentSpec segment) {
    this.journal = journal;
    this.segment = segment;
    endOffset = segment.baseOffset();
  }

  /// The end of the last batch that was added.
  long endOffset() {
    return endOffset;
  }

  /// Copies a batch into the journal, before the store gets it. Returns false if it is too large,
  /// if no slab is free, if the disk is full, or if a crash could leave a gap before it.
  ///
  /// @param writtenEnd up to where the store has written the segment
  boolean tryAdd(ByteBuffer batch, long baseOffset, long nextOffset, long writtenEnd) {
    int entryBytes = AppendJournal.ENTRY_HEADER_BYTES + batch.remaining();
    if (entryBytes > AppendJournal.SLAB_BYTES || Math.max(writtenEnd, endOffset) < baseOffset) {
      return false;
    }
    lock.lock();
    try {
      Slab slab = slabWithRoom(entryBytes);
      if (slab == null || !journal.tryPut(slab.space, segment, batch, baseOffset)) {
        return false;
      }
      slab.endOffset = nextOffset;
      endOffset = nextOffset;
      return true;
    } finally {
      lock.unlock();
    }
  }

  private @Nullable Slab slabWithRoom(int entryBytes) {
    Slab last = slabs.peekLast();
    if (last != null && last.space.freeBytes() >= entryBytes) {
      return last;
    }
    AppendJournal.Slab empty = journal.take();
    if (empty == null) {
      return null;
    }
    slabs.add(new Slab(empty));
    return slabs.getLast();
  }

  /// Frees the slabs whose batches the store has written. It does not wait for an append that is
  /// under way, because the write of that batch calls it again.
  void written(long writtenEnd) {
    if (lock.tryLock()) {
      try {
        while (!slabs.isEmpty() && slabs.getFirst().endOffset <= writtenEnd) {
          journal.giveBack(slabs.removeFirst().space);
        }
      } finally {
        lock.unlock();
      }
    }
  }
}
