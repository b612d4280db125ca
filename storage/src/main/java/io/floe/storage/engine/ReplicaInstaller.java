package io.floe.storage.engine;

import io.floe.model.SegmentId;
import io.floe.storage.SegmentSpec;
import io.floe.storage.StoreException;
import io.floe.storage.files.FileAllocator;
import io.floe.storage.files.MaintenanceThread;
import io.floe.storage.format.SegmentFooter;
import io.floe.storage.format.StoreLayout;
import io.floe.storage.io.StorageFile;
import io.floe.storage.io.StorageIo;
import io.floe.storage.read.ChunkPool;
import io.floe.storage.read.StoredSegment;
import io.floe.storage.read.TailCache;
import io.floe.storage.recovery.FenceTable;
import io.floe.storage.recovery.MarkTable;
import io.floe.storage.write.Disk;
import io.floe.storage.write.HeldSegments;
import io.floe.storage.write.SegmentTail;
import io.floe.storage.write.StoreThread;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Where copies come in and take their place: the store's side of [IncomingReplica], which says in
/// which order and why.
///
/// Thread-safety: any thread; files and names are touched by the maintenance thread only.
final class ReplicaInstaller {
  private static final Logger LOG = LoggerFactory.getLogger(ReplicaInstaller.class);

  private final StoreLayout layout;
  private final Disk disk;
  private final StoreThread thread;
  private final MaintenanceThread maintenance;
  private final FileAllocator allocator;
  private final SegmentDeleter deleter;
  private final HeldSegments held;
  private final MarkTable marks;
  private final FenceTable fences;
  private final Runnable pruneWhenIdle;
  private final ChunkPool pool;
  private final Set<SegmentId> inProgress = ConcurrentHashMap.newKeySet();

  /// Those of the copies under way whose segment was deleted meanwhile; of the maintenance thread.
  private final Set<SegmentId> deletedMeanwhile = new HashSet<>();

  ReplicaInstaller(
      StoreDirectory directory,
      MaintenanceThread maintenance,
      FileAllocator allocator,
      SegmentDeleter deleter,
      HeldSegments held,
      MarkTable marks,
      FenceTable fences,
      Runnable pruneWhenIdle,
      ChunkPool pool) {
    this.layout = directory.layout;
    this.disk = directory.disk;
    this.thread = directory.thread;
    this.maintenance = maintenance;
    this.allocator = allocator;
    this.deleter = deleter;
    this.held = held;
    this.marks = marks;
    this.fences = fences;
    this.pruneWhenIdle = pruneWhenIdle;
    this.pool = pool;
  }

  IncomingReplica begin(SegmentSpec spec, int indexIntervalBytes) {
    if (!inProgress.add(spec.id())) {
      throw new IllegalStateException("segment " + spec.id() + " is already being copied");
    }
    return new IncomingReplica(spec, indexIntervalBytes, this);
  }

  CompletableFuture<StorageFile> create(SegmentSpec spec) {
    return maintenance.compute(
        () -> {
          thread.throwIfFailed();
          allocator.makeDirectory(layout.segmentDirectory(spec.id()));
          Path path = layout.copy(spec.id());
          disk.delete(path);
          return disk.openBlocks(path, StorageIo.Mode.CREATE);
        });
  }

  CompletableFuture<Integer> write(StorageFile file, long position, MemorySegment source) {
    return thread.write(file, position, source);
  }

  /// Runs something in order with the maintenance thread's other work.
  void execute(Runnable task) {
    maintenance.execute(task);
  }

  /// The disk failed, not only a copy.
  void fail(StoreException cause) {
    if (thread.failure() == null) {
      thread.fail(
          new StoreException(
              StoreException.Category.FAILED,
              "copying a replica failed: " + cause.getMessage(),
              cause));
    }
  }

  /// The segment is being deleted: a copy that is on its way must not bring it back. Of the
  /// maintenance thread.
  void segmentDeleted(SegmentId id) {
    if (inProgress.contains(id)) {
      deletedMeanwhile.add(id);
    }
  }

  /// Puts a copy in its place whose every byte is written. After a full disk it may be called
  /// again.
  CompletableFuture<Void> install(SegmentFooter footer, StorageFile file) {
    return maintenance.submit(() -> installNow(footer, file));
  }

  private void installNow(SegmentFooter footer, StorageFile file)
      throws StoreException, IOException {
    thread.throwIfFailed();
    SegmentId id = footer.spec().id();
    if (deletedMeanwhile.contains(id)) {
      throw new StoreException(
          StoreException.Category.IO, "segment " + id + " was deleted while it was being copied");
    }
    if (deleter.isPinned(id)) {
      throw new StoreException(
          StoreException.Category.IO,
          "segment " + id + " was deleted here and a reader still needs its file; try again later");
    }
    Path directory = layout.segmentDirectory(id);
    disk.sync(file);
    // Its name before the footer's: a footer without its data would stand for the old copy's.
    disk.syncDirectory(directory);
    held.beginLeaving(id);
    try {
      disk.replace(layout.copied(id), footer.encode());
      disk.syncDirectory(directory);
      disk.io().close(file);
      try {
        replaceReplica(footer, directory);
      } catch (StoreException | IOException | RuntimeException e) {
        // On disk the copy counts, in memory it does not: only a new opening brings them together.
        fail(new StoreException(StoreException.Category.FAILED, String.valueOf(e.getMessage()), e));
        throw e;
      }
    } finally {
      held.endLeaving(id);
    }
    inProgress.remove(id);
    LOG.atInfo()
        .addKeyValue("segment", id)
        .addKeyValue("offset", footer.endOffset())
        .log("installed a copied replica");
  }

  private void replaceReplica(SegmentFooter footer, Path directory)
      throws StoreException, IOException {
    SegmentId id = footer.spec().id();
    SegmentTail tail = held.tail(id);
    if (tail != null) {
      allocator.close(tail);
    }
    disk.rename(layout.copy(id), layout.log(id));
    disk.syncDirectory(directory);
    marks.clearIfSpace(id);
    // Not synced: a loss of power brings `.copied` back, and the next opening does this again.
    disk.rename(layout.copied(id), layout.footer(id));
    Disk.truncate(layout.log(id), footer.sizeBytes());
    Disk.awaitValue(thread.release(id.value()));
    StoredSegment fresh = new StoredSegment(id, layout.log(id), new TailCache(pool));
    fresh.becomeSealed();
    StoredSegment old = held.replace(fresh);
    // Until now somebody may have asked for the producers in it.
    disk.delete(layout.open(id));
    if (old != null) {
      // Slices keep what they hold: chunks, or the old file, which has no name any more.
      old.delete(() -> {});
    }
    if (fences.remove(id)) {
      pruneWhenIdle.run();
    }
  }

  /// Closes the file if there is one and removes it.
  CompletableFuture<Void> discard(SegmentSpec spec, @Nullable StorageFile file) {
    return maintenance.submit(
        () -> {
          if (file != null) {
            disk.io().close(file);
          }
          disk.delete(layout.copy(spec.id()));
          deletedMeanwhile.remove(spec.id());
          inProgress.remove(spec.id());
        });
  }
}
