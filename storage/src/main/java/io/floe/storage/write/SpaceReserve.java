package io.floe.storage.write;

import io.floe.storage.io.FileNames;
import io.floe.storage.io.StorageFile;
import io.floe.storage.io.StorageIo;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Disk space that a store holds back on a file system where overwrites can need space.
///
/// Allocating a file ahead of its appends guarantees nothing there. When the disk is nearly full,
/// or a commit group finds no space, the store gives up the reserve and refuses appends. The freed
/// space takes the appends that were already admitted, and the seals, deletions and metadata that
/// make room. Appends resume once the reserve is back.
///
/// The reserve is an open file without a name. No copy or snapshot shares its blocks, and the end
/// of the process frees them for the next recovery.
///
/// Thread-safety: [#poll] the thread that opens the store, then the maintenance thread; the rest
/// any thread. Source: ADR 40.
public final class SpaceReserve {
  /// Both files of the tail journal, at their usual size.
  static final long SIZE_BYTES = 32L << 20;

  private static final Logger LOG = LoggerFactory.getLogger(SpaceReserve.class);

  /// Below this much free space the reserve is given up.
  private static final long FULL_BYTES = SIZE_BYTES / 2;

  /// From this much free space on it is taken again, which leaves well above [#FULL_BYTES].
  private static final long ROOM_BYTES = 2 * SIZE_BYTES;

  private final StorageIo io;
  private final Path directory;
  private final Path path;
  private final boolean isNeeded;

  private volatile @Nullable String shortage;

  // Guarded by this.
  private @Nullable StorageFile file;
  private boolean isHeld;

  /// @param path the name that the file has while it is being allocated
  public SpaceReserve(StorageIo io, Path directory, Path path) {
    this.io = io;
    this.directory = directory;
    this.path = path;
    this.isNeeded = !io.overwritesInPlace(directory);
  }

  /// Why appends are refused, or null if they are not.
  public @Nullable String shortage() {
    return shortage;
  }

  /// Gives up or takes the reserve as the free space demands. Returns whether a shortage has ended.
  public boolean poll() throws IOException {
    if (!isNeeded) {
      return false;
    }
    long usableBytes;
    try {
      usableBytes = io.usableBytes(directory);
    } catch (IOException e) {
      // Also for want of a descriptor. A write will report what is wrong with the disk.
      return false;
    }
    boolean wasHeld = isHeld();
    if (usableBytes < (wasHeld ? FULL_BYTES : ROOM_BYTES)) {
      release(directory + " has no space left beyond a reserve");
      return false;
    }
    try {
      return !wasHeld && hold(allocate());
    } catch (IOException e) {
      if (!FileNames.isShortage(e)) {
        throw e;
      }
      release("cannot reserve space: " + e.getMessage());
      return false;
    }
  }

  /// A commit group found no space. Returns false if no overwrite should need any, so that the disk
  /// is at fault.
  boolean tryMakeRoom() {
    if (isNeeded) {
      release("a write to " + directory + " found no space left");
    }
    return isNeeded;
  }

  private synchronized boolean isHeld() {
    return isHeld;
  }

  /// Returns null if the file system cannot allocate. Then only the thresholds apply.
  private @Nullable StorageFile allocate() throws IOException {
    if (Files.exists(path)) {
      // Left by a crash. A copy may share its blocks by now.
      io.delete(path);
    }
    StorageFile created = io.open(path, StorageIo.Mode.CREATE, false);
    boolean isAllocated = false;
    try {
      isAllocated = io.allocate(created, 0, SIZE_BYTES);
      return isAllocated ? created : null;
    } finally {
      if (!isAllocated) {
        io.close(created);
      }
      io.delete(path);
    }
  }

  private synchronized boolean hold(@Nullable StorageFile allocated) {
    file = allocated;
    isHeld = true;
    if (shortage == null) {
      return false;
    }
    shortage = null;
    LOG.atInfo().addKeyValue("path", directory).log("disk space is available again");
    return true;
  }

  private synchronized void release(String cause) {
    if (shortage == null) {
      shortage = cause;
      LOG.atWarn()
          .addKeyValue("cause", cause)
          .log("no disk space; rejecting appends until {} MiB are free", ROOM_BYTES >> 20);
    }
    if (file != null) {
      io.close(file);
    }
    file = null;
    isHeld = false;
  }
}
