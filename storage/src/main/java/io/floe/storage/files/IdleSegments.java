package io.floe.storage.files;

import io.floe.storage.StoreException;
import io.floe.storage.StoreSettings;
import io.floe.storage.format.ByteWindow;
import io.floe.storage.format.SegmentEnd;
import io.floe.storage.format.SegmentScan;
import io.floe.storage.format.SparseIndex;
import io.floe.storage.format.StoreLayout;
import io.floe.storage.io.AlignedMemory;
import io.floe.storage.io.StorageFile;
import io.floe.storage.io.StorageIo;
import io.floe.storage.write.AppendPipeline;
import io.floe.storage.write.Disk;
import io.floe.storage.write.SegmentTail;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.Collection;
import java.util.List;

/// Takes the memory and the open file from segments that are not appended to, and reads a segment's
/// last block back when it is needed again.
///
/// Thread-safety: the files thread.
public final class IdleSegments implements MaintenanceThread.Duty {
  private final StoreLayout layout;
  private final StoreSettings settings;
  private final long idleNanos;
  private final AppendPipeline appends;
  private final Disk disk;
  private final Collection<SegmentTail> tails;
  private final MemorySegment block = AlignedMemory.allocate(Arena.ofAuto(), Disk.BLOCK_BYTES);
  private long lastCoolNanos = System.nanoTime();

  public IdleSegments(
      StoreLayout layout,
      StoreSettings settings,
      long idleNanos,
      AppendPipeline appends,
      Disk disk,
      Collection<SegmentTail> tails) {
    this.layout = layout;
    this.settings = settings;
    this.idleNanos = idleNanos;
    this.appends = appends;
    this.disk = disk;
    this.tails = tails;
  }

  @Override
  public void poll() {
    long now = System.nanoTime();
    if (now - lastCoolNanos > idleNanos / 4) {
      lastCoolNanos = now;
      for (SegmentTail tail : tails) {
        if (tail.coolIfUnusedSince(now - idleNanos)) {
          appends.closeFile(tail);
        }
      }
    }
  }

  /// Makes a COLD segment ready for appends.
  void wake(SegmentTail tail) throws StoreException, IOException {
    StorageFile file = disk.openBlocks(layout.log(tail.spec().id()), StorageIo.Mode.READ);
    try {
      long end = tail.durable().position();
      long start = AlignedMemory.roundDown(end, Disk.BLOCK_BYTES);
      block.fill((byte) 0);
      if (start < end) {
        disk.read(file, start, block);
      }
      if (tail.isEndUnverified()) {
        verifyEnd(tail, file);
      }
      if (!tail.wake(block)) {
        throw new StoreException(
            StoreException.Category.DAMAGED,
            file.path() + " at position " + start + " is not what was written");
      }
    } finally {
      disk.io().close(file);
    }
  }

  /// Verifies the last batches of a resumed segment again, bypassing the page cache, before
  /// anything is appended. This also yields the largest timestamp, which the index lacks.
  private void verifyEnd(SegmentTail tail, StorageFile file) throws StoreException, IOException {
    SegmentEnd durable = tail.durable();
    SparseIndex index = tail.index();
    long maxTimestamp = SparseIndex.NO_TIMESTAMP;
    if (index.size() > 0) {
      SparseIndex.Entry last = index.get(index.size() - 1);
      int windowBytes =
          Math.clamp(
              AlignedMemory.roundUp(durable.position() - last.position(), Disk.BLOCK_BYTES)
                  + Disk.BLOCK_BYTES,
              Disk.BLOCK_BYTES,
              SegmentScan.WINDOW_BYTES);
      SegmentScan scan =
          new SegmentScan(
              new ByteWindow(
                  (position, target) -> disk.read(file, position, target), windowBytes, List.of()),
              durable.position(),
              tail.spec(),
              settings.indexIntervalBytes());
      scan.jump(last.position(), last.offset(), last.digest());
      while (!scan.isAtLimit() && scan.next() == SegmentScan.Finding.VALID) {
        // Verifies.
      }
      boolean isWhole = scan.offset() == durable.offset() && scan.digest() == durable.digest();
      if (!isWhole && tail.stored().view().damaged().isEmpty()) {
        throw new StoreException(
            StoreException.Category.DAMAGED,
            file.path() + " has changed at position " + scan.position() + " since recovery");
      }
      maxTimestamp = Math.max(last.maxTimestampBefore(), scan.maxTimestamp());
    }
    tail.endVerified(maxTimestamp);
  }
}
