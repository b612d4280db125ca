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
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/// Takes the memory and the open file from segments that are not appended to, and reads a segment's
/// last block back when it is needed again.
///
/// Thread-safety: the files thread.
public final class IdleSegments implements MaintenanceThread.Duty {
  /// Write-back waits while a batch is woken.
  static final int WAKES_MAX = 64;

  private static final long BLOCK_BYTES = Disk.BLOCK_BYTES;

  private final StoreLayout layout;
  private final StoreSettings settings;
  private final long idleNanos;
  private final AppendPipeline appends;
  private final Disk disk;
  private final Collection<SegmentTail> tails;
  private final MemorySegment blocks =
      AlignedMemory.allocate(Arena.ofAuto(), WAKES_MAX * BLOCK_BYTES);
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
        if (tail.lifecycle().coolIfUnusedSince(now - idleNanos)) {
          appends.closeFile(tail);
        }
      }
    }
  }

  /// Makes up to [#WAKES_MAX] COLD segments ready for appends, with all their reads in flight at
  /// once.
  ///
  /// @return the segments whose files could not be opened for now
  Map<SegmentTail, StoreException> wake(List<SegmentTail> cold) throws StoreException, IOException {
    Map<SegmentTail, StoreException> shortages = new HashMap<>();
    List<LastBlock> reads = new ArrayList<>();
    try {
      for (SegmentTail tail : cold) {
        try {
          reads.add(startRead(tail, blocks.asSlice(reads.size() * BLOCK_BYTES, BLOCK_BYTES)));
        } catch (StoreException e) {
          shortages.put(tail, e.requireNoSpace());
        }
      }
      for (LastBlock read : reads) {
        restore(read);
      }
    } finally {
      for (LastBlock read : reads) {
        // After a failure, the kernel may still write to the block.
        var _ = read.done.exceptionally(_ -> 0).join();
        disk.io().close(read.file);
      }
    }
    return shortages;
  }

  private record LastBlock(
      SegmentTail tail,
      StorageFile file,
      long position,
      MemorySegment block,
      CompletableFuture<Integer> done) {}

  private LastBlock startRead(SegmentTail tail, MemorySegment block) throws StoreException {
    StorageFile file = disk.openBlocks(layout.log(tail.spec().id()), StorageIo.Mode.READ);
    long end = tail.durable().position();
    long start = AlignedMemory.roundDown(end, Disk.BLOCK_BYTES);
    block.fill((byte) 0);
    CompletableFuture<Integer> done =
        start < end ? disk.startRead(file, start, block) : CompletableFuture.completedFuture(0);
    return new LastBlock(tail, file, start, block, done);
  }

  private void restore(LastBlock read) throws StoreException, IOException {
    int result = Disk.await(read.done);
    if (result < 0) {
      throw Disk.failed("read", read.file.path(), result);
    }
    if (read.tail.lifecycle().isEndUnverified()) {
      verifyEnd(read.tail, read.file);
    }
    if (!read.tail.lifecycle().wake(read.block)) {
      throw new StoreException(
          StoreException.Category.DAMAGED,
          read.file.path() + " at position " + read.position + " is not what was written");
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
    tail.lifecycle().endVerified(maxTimestamp);
  }
}
