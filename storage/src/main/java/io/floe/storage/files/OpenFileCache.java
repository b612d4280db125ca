package io.floe.storage.files;

import io.floe.storage.StoreException;
import io.floe.storage.StoreSettings;
import io.floe.storage.format.ByteWindow;
import io.floe.storage.format.SegmentScan;
import io.floe.storage.format.SparseIndex;
import io.floe.storage.format.StoreLayout;
import io.floe.storage.io.AlignedMemory;
import io.floe.storage.io.StorageFile;
import io.floe.storage.io.StorageIo;
import io.floe.storage.write.Disk;
import io.floe.storage.write.SegmentEnd;
import io.floe.storage.write.SegmentTail;
import io.floe.storage.write.StoreThread;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/// Bounds the number of segment files that are open for appends. It closes the least recently used
/// and the idle ones, and reopens them on demand.
///
/// Thread-safety: the maintenance thread.
public final class OpenFileCache implements MaintenanceThread.Duty {
  private static final int ROOM_TRIES = 100;
  private static final long ROOM_PAUSE_NANOS = 2_000_000;

  private record Unused(SegmentTail tail, long nanos) {}

  private final StoreLayout layout;
  private final StoreSettings settings;
  private final long idleNanos;
  private final StoreThread thread;
  private final Disk disk;
  private final Collection<SegmentTail> tails;
  private int openFiles;
  private long lastCoolNanos = System.nanoTime();

  public OpenFileCache(
      StoreLayout layout,
      StoreSettings settings,
      long idleNanos,
      StoreThread thread,
      Disk disk,
      Collection<SegmentTail> tails) {
    this.layout = layout;
    this.settings = settings;
    this.idleNanos = idleNanos;
    this.thread = thread;
    this.disk = disk;
    this.tails = tails;
  }

  public OpenFileBudget budget() {
    return new OpenFileBudget(settings.openFilesMax());
  }

  /// Opens a segment's file and counts it. Call [#makeRoom] first.
  StorageFile open(Path path, StorageIo.Mode mode) throws StoreException {
    StorageFile file = disk.openBlocks(path, mode);
    openFiles++;
    return file;
  }

  /// Closes the file of a closed tail, if it has one.
  void close(SegmentTail tail) {
    closeFile(tail.takeFile());
  }

  private boolean closeFile(@Nullable StorageFile file) {
    if (file == null) {
      return false;
    }
    disk.io().close(file);
    openFiles--;
    return true;
  }

  /// Closes files if the limit is reached. A file with bytes in flight cannot be closed. If all are
  /// busy, a short wait keeps a burst over all partitions from opening a file for each. The wait is
  /// bounded because an unused reservation can last for ever.
  void makeRoom() {
    int most = settings.openFilesMax();
    for (int i = 0; i < ROOM_TRIES && openFiles >= most && cool(most / 8 + 1, 0) == 0; i++) {
      if (i == 0) {
        // Some may be waiting only for the deferred write of their last block.
        var _ = thread.settle();
      }
      LockSupport.parkNanos(ROOM_PAUSE_NANOS);
    }
  }

  @Override
  public void poll() {
    long now = System.nanoTime();
    if (now - lastCoolNanos > idleNanos / 4) {
      lastCoolNanos = now;
      cool(Integer.MAX_VALUE, idleNanos);
    }
  }

  private int cool(int count, long unusedNanos) {
    long now = System.nanoTime();
    // Read each time once: segments stay in use, and keys that change break the sort.
    List<Unused> longestFirst =
        tails.stream()
            .map(tail -> new Unused(tail, now - tail.lastUseNanos()))
            .filter(each -> each.nanos >= unusedNanos)
            .sorted(Comparator.comparingLong(Unused::nanos).reversed())
            .toList();
    int cooled = 0;
    for (Unused each : longestFirst) {
      if (cooled == count) {
        break;
      }
      if (closeFile(each.tail.cool())) {
        cooled++;
      }
    }
    return cooled;
  }

  /// Reopens the file of a COLD segment and reads its last block back.
  void reopen(SegmentTail tail) throws StoreException, IOException {
    makeRoom();
    StorageFile file = open(layout.log(tail.spec().id()), StorageIo.Mode.WRITE);
    MemorySegment block = AlignedMemory.allocate(Arena.ofAuto(), Disk.BLOCK_BYTES);
    long end = tail.durable().position();
    long start = AlignedMemory.roundDown(end, Disk.BLOCK_BYTES);
    if (start < end) {
      disk.read(file, start, block);
    }
    if (tail.isEndUnverified()) {
      verifyEnd(tail, file);
    }
    if (!tail.wake(file, block)) {
      throw new StoreException(
          StoreException.Category.DAMAGED,
          file.path() + " at position " + start + " is not what was written");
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
    // A file that was cut inside its last block gets that block back with the first write.
    tail.endVerified(
        Math.max(
            AlignedMemory.roundDown(Files.size(file.path()), Disk.BLOCK_BYTES),
            AlignedMemory.roundUp(durable.position(), Disk.BLOCK_BYTES)),
        maxTimestamp);
  }
}
