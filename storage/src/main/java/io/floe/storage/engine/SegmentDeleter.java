package io.floe.storage.engine;

import io.floe.model.SegmentId;
import io.floe.storage.StoreException;
import io.floe.storage.files.FilePool;
import io.floe.storage.files.MaintenanceThread;
import io.floe.storage.files.NewSegmentTable;
import io.floe.storage.format.StoreLayout;
import io.floe.storage.read.StoredSegment;
import io.floe.storage.recovery.FenceTable;
import io.floe.storage.recovery.MarkTable;
import io.floe.storage.write.Disk;
import io.floe.storage.write.HeldSegments;
import io.floe.storage.write.RecoveredTail;
import io.floe.storage.write.SegmentTail;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// Deletes segments. The data file goes last, to the pool or for good, once no reader holds it.
///
/// Thread-safety: the maintenance thread.
final class SegmentDeleter {
  private final StoreLayout layout;
  private final Disk disk;
  private final MaintenanceThread maintenance;
  private final TailCloser closer;
  private final FilePool pool;
  private final HeldSegments held;
  private final MarkTable marks;
  private final FenceTable fences;
  private final NewSegmentTable newSegments;

  /// Deletions that began and failed. Recovery may undo them, so they must not be reported as done.
  private final Set<SegmentId> halfDeleted = new HashSet<>();

  /// Deleted segments whose descriptor is still in the file of the [NewSegmentTable].
  private final Set<SegmentId> stillDescribed = new HashSet<>();

  /// Deleted segments whose data file a reader still holds.
  private final Set<SegmentId> pinned = new HashSet<>();

  SegmentDeleter(
      StoreLayout layout,
      Disk disk,
      MaintenanceThread maintenance,
      TailCloser closer,
      FilePool pool,
      HeldSegments held,
      MarkTable marks,
      FenceTable fences,
      NewSegmentTable newSegments) {
    this.layout = layout;
    this.disk = disk;
    this.maintenance = maintenance;
    this.closer = closer;
    this.pool = pool;
    this.held = held;
    this.marks = marks;
    this.fences = fences;
    this.newSegments = newSegments;
  }

  /// Deletes a segment's files. The caller must [#pruneTables] if it [#isInTables].
  void delete(SegmentId id) throws StoreException, IOException {
    StoredSegment segment = held.stored(id);
    if (segment == null) {
      if (halfDeleted.contains(id)) {
        throw new StoreException(
            StoreException.Category.IO,
            "an earlier deletion of segment "
                + id
                + " failed; reopen the store and delete it again");
      }
      return;
    }
    held.beginLeaving(id);
    try {
      SegmentTail tail = held.tail(id);
      if (tail != null) {
        tail.lifecycle().abandon();
      }
      removeFiles(segment);
    } finally {
      held.endLeaving(id);
    }
  }

  /// Whether the data file of a deleted segment with this id still exists.
  boolean isPinned(SegmentId id) {
    return pinned.contains(id);
  }

  /// Whether no file of a deleted segment is left.
  boolean isFinished() {
    return pinned.isEmpty() && halfDeleted.isEmpty();
  }

  /// Removes a segment that is marked as leaving and whose tail, if any, is closed.
  void remove(StoredSegment segment) throws StoreException, IOException {
    removeFiles(segment);
    if (isInTables(segment.id)) {
      pruneTables();
    }
  }

  /// Whether recovery would recreate a deleted segment, empty, from a saved fence or descriptor.
  boolean isInTables(SegmentId id) {
    return fences.isSaved(id) || newSegments.isSaved(id);
  }

  void pruneTables() throws StoreException {
    fences.prune();
    newSegments.prune();
    for (SegmentId id : List.copyOf(stillDescribed)) {
      if (!newSegments.isSaved(id)) {
        stillDescribed.remove(id);
        held.endRemoval(id);
      }
    }
  }

  private void removeFiles(StoredSegment segment) throws StoreException, IOException {
    SegmentId id = segment.id;
    SegmentTail tail = held.tail(id);
    RecoveredTail recovered = held.recovered(id);
    // A sealed segment counts too: a crash may have lost its release.
    boolean isRecorded =
        (tail != null && tail.isRecorded())
            || (recovered != null && recovered.isRecorded())
            || segment.isSealed();
    held.beginRemoval(id);
    halfDeleted.add(id);
    if (isRecorded) {
      // First, or recovery would find a journal record without its bytes and report damage.
      Disk.awaitValue(closer.release(id));
    }
    if (tail != null) {
      closer.discard(tail);
    }
    deleteFiles(segment);
    if (newSegments.isSaved(id)) {
      stillDescribed.add(id);
    } else {
      held.endRemoval(id);
    }
    halfDeleted.remove(id);
    marks.clearIfSpace(id);
    fences.remove(id);
  }

  /// Renames the footer or descriptor to `.deleted`, which stays until the data file is gone.
  /// Without it recovery would take the data file for a segment that lost its footer.
  private void deleteFiles(StoredSegment stored) throws StoreException, IOException {
    SegmentId id = stored.id;
    Path name = Files.exists(layout.footer(id)) ? layout.footer(id) : layout.open(id);
    if (Files.exists(name)) {
      disk.rename(name, layout.deleted(id));
    }
    disk.delete(layout.open(id));
    if (Files.isDirectory(layout.segmentDirectory(id))) {
      disk.syncDirectory(layout.segmentDirectory(id));
    }
    pinned.add(id);
    stored.delete(() -> maintenance.enqueue(() -> recycle(stored)));
  }

  private void recycle(StoredSegment segment) throws StoreException, IOException {
    pinned.remove(segment.id);
    if (Files.exists(segment.path) && !pool.offer(segment)) {
      disk.delete(segment.path);
    }
    disk.delete(layout.deleted(segment.id));
  }
}
