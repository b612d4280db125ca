package io.floe.storage.engine;

import io.floe.model.SegmentId;
import io.floe.storage.SegmentSpec;
import io.floe.storage.StoreException;
import io.floe.storage.files.FileAllocator;
import io.floe.storage.format.SegmentFooter;
import io.floe.storage.format.SparseIndex;
import io.floe.storage.format.StoreLayout;
import io.floe.storage.read.SegmentReader;
import io.floe.storage.read.StoredSegment;
import io.floe.storage.recovery.FenceTable;
import io.floe.storage.recovery.MarkTable;
import io.floe.storage.write.Disk;
import io.floe.storage.write.HeldSegments;
import io.floe.storage.write.RecoveredTail;
import io.floe.storage.write.SegmentTail;
import io.floe.storage.write.StoreThread;
import java.io.IOException;
import java.util.OptionalLong;

/// Seals segments: writes the footer, then drops the descriptor, the journal's records, the fence
/// and the mark of doubt.
///
/// Thread-safety: the maintenance thread.
final class SegmentSealer {
  private final StoreLayout layout;
  private final Disk disk;
  private final StoreThread thread;
  private final FileAllocator allocator;
  private final SegmentDeleter deleter;
  private final SegmentReader reader;
  private final HeldSegments held;
  private final MarkTable marks;
  private final FenceTable fences;
  private final Runnable pruneWhenIdle;

  SegmentSealer(
      StoreLayout layout,
      Disk disk,
      StoreThread thread,
      FileAllocator allocator,
      SegmentDeleter deleter,
      SegmentReader reader,
      HeldSegments held,
      MarkTable marks,
      FenceTable fences,
      Runnable pruneWhenIdle) {
    this.layout = layout;
    this.disk = disk;
    this.thread = thread;
    this.allocator = allocator;
    this.deleter = deleter;
    this.reader = reader;
    this.held = held;
    this.marks = marks;
    this.fences = fences;
    this.pruneWhenIdle = pruneWhenIdle;
  }

  void seal(SegmentId id, long endOffset, byte[] producerState) throws StoreException, IOException {
    thread.throwIfFailed();
    StoredSegment segment = held.stored(id);
    if (segment == null) {
      // An earlier seal found it empty and removed it.
      return;
    }
    if (segment.isSealed()) {
      requireSealedAt(id, endOffset);
      return;
    }
    held.beginLeaving(id);
    try {
      seal(segment, endOffset, producerState);
    } finally {
      held.endLeaving(id);
    }
  }

  private void seal(StoredSegment segment, long endOffset, byte[] producerState)
      throws StoreException, IOException {
    SegmentId id = segment.id;
    SegmentTail tail = held.tail(id);
    RecoveredTail known = held.recovered(id);
    if (tail != null) {
      // Checked before closing, because a short segment still needs recovery writes.
      requireReadable(id, endOffset, tail.endOffset());
      allocator.close(tail);
    }
    requireReadable(id, endOffset, segment.view().endOffset());
    SegmentSpec spec;
    if (tail != null) {
      spec = tail.spec();
    } else if (known != null) {
      spec = known.segment().spec();
    } else {
      throw new IllegalStateException("segment " + id + " is neither open nor recovered");
    }
    if (endOffset == spec.baseOffset()) {
      deleter.remove(segment);
      return;
    }
    SegmentFooter footer = footer(spec, endOffset, producerState);
    disk.replace(layout.footer(id), footer.encode());
    disk.syncDirectory(layout.segmentDirectory(id));
    Disk.truncate(layout.log(id), segment.beginTruncation(footer.sizeBytes()));
    boolean wasInDoubt = marks.forgetDoubt(id);
    segment.show(spec.baseOffset(), endOffset, footer.sizeBytes(), footer.index());
    segment.becomeSealed();
    held.forgetTail(id);
    // A crash before the next two steps is harmless, because the footer takes precedence.
    disk.delete(layout.open(id));
    Disk.awaitValue(thread.release(id.value()));
    // After the release: until then the journal may need the image of the last block.
    segment.cache.becameFinal();
    if (fences.remove(id) || wasInDoubt) {
      // The footer supersedes both, so their files can be rewritten later.
      pruneWhenIdle.run();
    }
  }

  private static void requireReadable(SegmentId id, long endOffset, long readable)
      throws StoreException {
    if (endOffset > readable) {
      throw new StoreException(
          StoreException.Category.IO,
          "segment "
              + id
              + " cannot be sealed at "
              + endOffset
              + ": it ends at "
              + readable
              + "; recovery writes or a repair must complete it");
    }
  }

  private SegmentFooter footer(SegmentSpec spec, long endOffset, byte[] producerState)
      throws StoreException {
    StoredSegment.View view = stored(spec.id()).view();
    SparseIndex index = view.index();
    if (index == null) {
      throw new IllegalStateException("segment " + spec.id() + " has no index");
    }
    if (!view.damaged().isEmpty() && endOffset == view.endOffset()) {
      OptionalLong digest = held.knownDigest(spec.id(), endOffset);
      if (digest.isPresent()) {
        // Damage prevents a scan, so the end comes from the journal.
        return new SegmentFooter(
            spec,
            endOffset,
            view.endPosition(),
            digest.getAsLong(),
            SparseIndex.NO_TIMESTAMP,
            index,
            producerState);
      }
    }
    SegmentReader.Ending ending = reader.ending(spec.id(), endOffset);
    return new SegmentFooter(
        spec,
        endOffset,
        ending.position(),
        ending.digest(),
        ending.maxTimestamp(),
        index,
        producerState);
  }

  private StoredSegment stored(SegmentId id) throws StoreException {
    StoredSegment segment = held.stored(id);
    if (segment == null) {
      throw new StoreException(
          StoreException.Category.IO,
          "segment " + id + " is not in the store " + layout.directory());
    }
    return segment;
  }

  private void requireSealedAt(SegmentId id, long endOffset) throws StoreException {
    reader.bytesBetween(id, 0, 0);
    long sealedAt = stored(id).view().endOffset();
    if (sealedAt != endOffset) {
      throw new StoreException(
          StoreException.Category.IO,
          "segment " + id + " is sealed at " + sealedAt + ", not at " + endOffset);
    }
  }
}
