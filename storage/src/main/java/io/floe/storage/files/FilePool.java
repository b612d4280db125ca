package io.floe.storage.files;

import io.floe.model.SegmentId;
import io.floe.storage.StoreException;
import io.floe.storage.StoreSettings;
import io.floe.storage.format.StoreLayout;
import io.floe.storage.read.StoredSegment;
import io.floe.storage.write.Disk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.stream.Stream;

/// The data files of deleted segments, kept for hot segments to overwrite. Their blocks are already
/// written, so their syncs need no file system transaction. It takes no file that a socket may
/// refer to ([StoredSegment#isRecyclable]).
///
/// Thread-safety: any thread; the methods block.
public final class FilePool implements MaintenanceThread.Duty {
  private record Pooled(Path path, long sinceNanos) {}

  private final StoreLayout layout;
  private final StoreSettings settings;
  private final long idleNanos;
  private final Disk disk;

  /// Oldest first.
  private final ArrayDeque<Pooled> pool = new ArrayDeque<>();

  private long nextPoolNumber;

  public FilePool(StoreLayout layout, StoreSettings settings, long idleNanos, Disk disk) {
    this.layout = layout;
    this.settings = settings;
    this.idleNanos = idleNanos;
    this.disk = disk;
  }

  /// Deletes the files that an earlier process pooled, since a socket may still refer to their
  /// pages.
  public void deleteLeftovers() throws StoreException, IOException {
    try (Stream<Path> files = Files.list(layout.pool())) {
      for (Path file : files.toList()) {
        disk.delete(file);
      }
    }
  }

  /// Gives the oldest file a segment's name. Returns false if the pool is empty. The caller syncs
  /// both directories.
  synchronized boolean moveOldestTo(Path log) throws StoreException {
    Pooled oldest = pool.peekFirst();
    if (oldest == null) {
      return false;
    }
    disk.rename(oldest.path, log);
    pool.removeFirst();
    return true;
  }

  /// Deletes the oldest file to free space. Returns false if the pool is empty.
  public synchronized boolean freeOldest() throws StoreException {
    Pooled oldest = pool.pollFirst();
    if (oldest == null) {
      return false;
    }
    disk.delete(oldest.path);
    return true;
  }

  /// Deletes a file that no segment has taken in time, so that deleted records become free space.
  @Override
  public synchronized void poll() throws StoreException {
    Pooled oldest = pool.peekFirst();
    if (oldest != null && System.nanoTime() - oldest.sinceNanos > idleNanos) {
      freeOldest();
    }
  }

  /// Moves the data file of a deleted segment into the pool. Returns false if the pool is full or
  /// the file does not suit.
  public synchronized boolean offer(StoredSegment segment) throws StoreException, IOException {
    return pool.size() < settings.poolFilesMax()
        && segment.isRecyclable()
        && Files.size(segment.path) >= settings.hotFileBytes() / 2
        && Files.size(segment.path) <= settings.hotFileBytes() * 2
        && tryMove(segment.id, segment.path);
  }

  /// Returns false if the disk has no space for the new name.
  private boolean tryMove(SegmentId segment, Path log) throws StoreException {
    Path pooled = layout.pool().resolve(nextPoolNumber++ + StoreLayout.LOG);
    try {
      disk.rename(log, pooled);
    } catch (StoreException e) {
      if (e.category() != StoreException.Category.NO_SPACE) {
        throw e;
      }
      return false;
    }
    disk.syncDirectory(layout.pool());
    disk.syncDirectory(layout.segmentDirectory(segment));
    pool.addLast(new Pooled(pooled, System.nanoTime()));
    return true;
  }
}
