package io.floe.storage.recovery;

import io.floe.storage.StoreException;
import io.floe.storage.io.StorageFile;
import io.floe.storage.io.UnreadableBlocks;
import io.floe.storage.write.Disk;
import java.lang.foreign.MemorySegment;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Reads of one file that are retried, so that a transient error does not mark good records as
/// damaged. A bad sector finally reads as zeros, which are no batch, so that it cannot keep the
/// store closed. A disk that reads nothing at all has already failed on the journal.
///
/// Thread-safety: none.
final class RetriedReads {
  private static final Logger LOG = LoggerFactory.getLogger(RetriedReads.class);

  /// The first attempt of a read; see [Disk#read].
  @FunctionalInterface
  interface Attempt {
    long read(long position, MemorySegment target) throws StoreException;
  }

  private final Disk disk;
  private final StorageFile file;
  private boolean hasUnreadable;

  RetriedReads(Disk disk, StorageFile file) {
    this.disk = disk;
    this.file = file;
  }

  long read(long position, MemorySegment target, Attempt first) throws StoreException {
    for (int i = 0; i < UnreadableBlocks.READ_TRIES; i++) {
      try {
        if (i == 0) {
          return first.read(position, target);
        }
        UnreadableBlocks.pause();
        return disk.read(file, position, target);
      } catch (StoreException e) {
        if (e.category() != StoreException.Category.IO) {
          throw e;
        }
        if (i == 0) {
          LOG.atWarn().addKeyValue("cause", e.getMessage()).log("read failed; retrying");
        }
      }
    }
    hasUnreadable = true;
    return disk.readAround(file, position, target);
  }

  /// Whether anything of the file could not be read.
  boolean hasUnreadable() {
    return hasUnreadable;
  }
}
