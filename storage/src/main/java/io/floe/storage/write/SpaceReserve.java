package io.floe.storage.write;

import io.floe.storage.format.StoreLayout;
import io.floe.storage.io.FileNames;
import io.floe.storage.io.StorageFile;
import io.floe.storage.io.StorageIo;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Disk space that a store holds back for the bytes that it has acknowledged from the journal.
///
/// Their data files get space only when they are flushed. When the disk is nearly full, or a write
/// finds no space, the store gives up the reserve and refuses appends. The freed space takes the
/// flushes, and the seals, deletions and metadata that make room. Appends resume once the reserve
/// is back.
///
/// The file outlives a crash, and recovery deletes it to make room for the replay. On a file system
/// that copies on write, a snapshot would keep its blocks. There the file has no name, and the end
/// of the process frees it.
///
/// A journal in another directory has a second reserve there, if its overwrites need space.
///
/// Thread-safety: [#poll] one thread at a time; the rest any thread. Source: ADRs 40 and 55.
public final class SpaceReserve {
  /// The least size where overwrites need space: both files of a new journal.
  static final long COPY_ON_WRITE_BYTES_MIN = 32L << 20;

  private static final Logger LOG = LoggerFactory.getLogger(SpaceReserve.class);

  /// Below this much free space, or half of a smaller reserve, the reserve is given up.
  private static final long FULL_BYTES = 16L << 20;

  private final StorageIo io;
  private final Path directory;
  private final Path path;
  private final boolean overwritesInPlace;
  private final @Nullable SpaceReserve ofJournal;
  private volatile @Nullable String shortage;

  // Guarded by this.
  private @Nullable StorageFile file;
  private long heldBytes;

  public SpaceReserve(StorageIo io, Path directory, Path path) {
    this(io, directory, path, null);
  }

  private SpaceReserve(StorageIo io, Path directory, Path path, @Nullable SpaceReserve ofJournal) {
    this.ofJournal = ofJournal;
    this.io = io;
    this.directory = directory;
    this.path = path;
    this.overwritesInPlace = io.overwritesInPlace(directory);
  }

  public static SpaceReserve of(StorageIo io, StoreLayout layout) {
    Path journal = layout.journalDirectory();
    SpaceReserve ofJournal =
        layout.isJournalElsewhere()
            ? new SpaceReserve(io, journal, new StoreLayout(journal).reserve())
            : null;
    return new SpaceReserve(io, layout.directory(), layout.reserve(), ofJournal);
  }

  /// The reserve on the journal's volume.
  public SpaceReserve ofJournal() {
    return ofJournal == null ? this : ofJournal;
  }

  /// Why appends are refused, or null if they are not.
  public @Nullable String shortage() {
    String own = shortage;
    return own != null || ofJournal == null ? own : ofJournal.shortage;
  }

  /// Whether a write of the journal never needs space.
  boolean overwritesInPlace() {
    return overwritesInPlace;
  }

  /// Gives up, takes or enlarges the reserve as the free space demands. Returns whether a shortage
  /// has ended.
  public boolean poll(long neededBytes) throws IOException {
    boolean hasEnded = ofJournal != null && !ofJournal.overwritesInPlace && ofJournal.poll(0);
    return pollOwn(neededBytes) || hasEnded;
  }

  private boolean pollOwn(long neededBytes) throws IOException {
    long wantedBytes =
        overwritesInPlace ? neededBytes : Math.max(neededBytes, COPY_ON_WRITE_BYTES_MIN);
    long usableBytes;
    try {
      usableBytes = io.usableBytes(directory);
    } catch (IOException e) {
      // Also for want of a descriptor. A write will report what is wrong with the disk.
      return false;
    }
    return adjust(wantedBytes, usableBytes);
  }

  private synchronized boolean adjust(long wantedBytes, long usableBytes) throws IOException {
    long fullBytes = Math.min(FULL_BYTES, wantedBytes / 2);
    long missingBytes = wantedBytes - heldBytes;
    // Taking the reserve must leave well above what counts as full.
    if (usableBytes < (missingBytes > 0 ? missingBytes + 2 * fullBytes : fullBytes)) {
      release(directory + " has no space left beyond a reserve");
      return false;
    }
    if (missingBytes <= 0) {
      return false;
    }
    try {
      allocate(wantedBytes);
    } catch (IOException e) {
      if (!FileNames.isShortage(e)) {
        throw e;
      }
      release("cannot reserve space: " + e.getMessage());
      return false;
    }
    if (shortage == null) {
      return false;
    }
    shortage = null;
    LOG.atInfo().addKeyValue("path", directory).log("disk space is available again");
    return true;
  }

  /// If the file system cannot allocate, only the thresholds apply.
  private void allocate(long sizeBytes) throws IOException {
    StorageFile held = file;
    StorageFile open = held != null ? held : io.open(path, StorageIo.Mode.CREATE, false);
    file = open;
    var _ = io.allocate(open, heldBytes, sizeBytes);
    heldBytes = sizeBytes;
    if (held == null && !overwritesInPlace) {
      io.delete(path);
    }
  }

  /// A write found no space.
  synchronized void makeRoom() {
    release("a write to " + directory + " found no space left");
  }

  private void release(String cause) {
    if (shortage == null) {
      shortage = cause;
      LOG.atWarn()
          .addKeyValue("cause", cause)
          .log("no disk space; rejecting appends until space is available");
    }
    free();
  }

  /// Gives the space back to the file system.
  public synchronized void free() {
    StorageFile open = file;
    file = null;
    heldBytes = 0;
    if (open == null) {
      return;
    }
    io.close(open);
    try {
      if (Files.exists(path)) {
        io.delete(path);
      }
    } catch (IOException e) {
      LOG.atWarn().addKeyValue("path", path).setCause(e).log("cannot free the reserve");
    }
  }
}
