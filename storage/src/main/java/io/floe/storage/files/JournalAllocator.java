package io.floe.storage.files;

import io.floe.storage.StoreException;
import io.floe.storage.format.TailJournal;
import io.floe.storage.format.TailRecord;
import io.floe.storage.io.AlignedMemory;
import io.floe.storage.io.StorageFile;
import io.floe.storage.write.Disk;
import io.floe.storage.write.Journaled;
import java.io.IOException;
import java.nio.file.Files;
import java.util.Collection;
import org.jspecify.annotations.Nullable;

/// Keeps both files of the tail journal several times as large as the first frame of a generation,
/// which has a record for every unsealed segment. A switch of files therefore always fits.
///
/// Thread-safety: the maintenance thread.
public final class JournalAllocator {
  private static final int HEADROOM = 4;

  private final Disk disk;
  private final TailJournal journal;
  private final Collection<Journaled> unsealed;
  private final int openFilesMax;

  public JournalAllocator(
      Disk disk, TailJournal journal, Collection<Journaled> unsealed, int openFilesMax) {
    this.disk = disk;
    this.journal = journal;
    this.unsealed = unsealed;
    this.openFilesMax = openFilesMax;
  }

  /// Makes room for `added` more segments. Returns the error if the disk is full, otherwise null.
  @Nullable StoreException grow(int added) throws StoreException, IOException {
    long segments = unsealed.size() + (long) added;
    long carried =
        Math.min(segments, openFilesMax) * TailRecord.BYTES_MAX
            + segments * TailRecord.HEADER_BYTES;
    long needed =
        AlignedMemory.roundUp(
            carried / TailJournal.BLOCK_PAYLOAD_BYTES * TailJournal.BLOCK_BYTES * HEADROOM,
            1 << 20);
    long capacity = journal.capacityBytes();
    if (needed <= capacity) {
      return null;
    }
    StorageFile[] files = journal.files();
    // The sizes differ if a startup had no space to extend the smaller file.
    long[] sizes = {wholeBlocks(files[0]), wholeBlocks(files[1])};
    try {
      for (int i = 0; i < files.length; i++) {
        disk.prewrite(files[i], Math.max(capacity, sizes[i]), needed);
        disk.sync(files[i]);
      }
    } catch (StoreException e) {
      if (e.category() != StoreException.Category.NO_SPACE) {
        throw e;
      }
      for (int i = 0; i < files.length; i++) {
        Disk.truncate(files[i].path(), sizes[i]);
      }
      return e;
    }
    journal.capacityBytes(needed);
    return null;
  }

  private static long wholeBlocks(StorageFile file) throws IOException {
    return AlignedMemory.roundDown(Files.size(file.path()), Disk.BLOCK_BYTES);
  }
}
