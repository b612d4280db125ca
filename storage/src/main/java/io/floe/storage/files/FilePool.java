package io.floe.storage.files;

import io.floe.model.SegmentId;
import io.floe.storage.StoreException;
import io.floe.storage.StoreSettings;
import io.floe.storage.format.StoreLayout;
import io.floe.storage.read.StoredSegment;
import io.floe.storage.write.Disk;
import io.floe.storage.write.SegmentTail;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The data files of deleted segments, kept for hot segments to overwrite. Their blocks are already
/// written, so reusing them saves writing zeros. It takes no file that a socket may refer to
/// ([StoredSegment#isRecyclable]).
///
/// Thread-safety: the maintenance thread.
public final class FilePool implements MaintenanceThread.Duty {
  private record Pooled(Path path, long sinceNanos) {}

  private final StoreLayout layout;
  private final StoreSettings settings;
  private final long idleNanos;
  private final Disk disk;

  /// Oldest first.
  private final ArrayDeque<Pooled> pool = new ArrayDeque<>();

  /// Files that a segment has taken and that still have their pool name.
  private final Map<SegmentTail, Path> lent = new HashMap<>();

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

  /// Takes the oldest file for a segment, or returns null.
  @Nullable Path lend(SegmentTail tail) {
    Pooled oldest = pool.pollFirst();
    if (oldest == null) {
      return null;
    }
    lent.put(tail, oldest.path);
    return oldest.path;
  }

  @Nullable Path lentTo(SegmentTail tail) {
    return lent.get(tail);
  }

  /// The lent file now has its segment's name.
  void renamed(SegmentTail tail) {
    lent.remove(tail);
  }

  /// Takes back the file of a segment that closed before the file was renamed.
  void giveBack(SegmentTail tail) {
    Path unused = lent.remove(tail);
    if (unused != null) {
      pool.addLast(new Pooled(unused, System.nanoTime()));
    }
  }

  /// Deletes the oldest file to free space. Returns false if the pool is empty.
  public boolean freeOldest() throws StoreException {
    Pooled oldest = pool.pollFirst();
    if (oldest == null) {
      return false;
    }
    disk.delete(oldest.path);
    return true;
  }

  /// Deletes a file that no segment has taken in time, so that deleted records become free space.
  @Override
  public void poll() throws StoreException {
    Pooled oldest = pool.peekFirst();
    if (oldest != null && System.nanoTime() - oldest.sinceNanos > idleNanos) {
      freeOldest();
    }
  }

  /// Moves the data file of a deleted segment into the pool. Returns false if the pool is full or
  /// the file does not suit.
  public boolean offer(StoredSegment segment) throws StoreException, IOException {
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
