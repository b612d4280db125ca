package io.floe.storage.files;

import io.floe.storage.JournalFormat;
import io.floe.storage.StoreException;
import io.floe.storage.StoreSettings;
import io.floe.storage.format.StoreLayout;
import io.floe.storage.format.TailJournal;
import io.floe.storage.format.TailRecord;
import io.floe.storage.io.AlignedMemory;
import io.floe.storage.io.StorageFile;
import io.floe.storage.write.AppendPipeline;
import io.floe.storage.write.Disk;
import io.floe.storage.write.Journaled;
import java.io.IOException;
import java.nio.file.Files;
import java.util.Collection;

/// Enlarges both files of the journal with zeros, so that its syncs never involve the file system.
///
/// The files must be several times as large as a generation's first frame, which has a record for
/// every unsealed segment. Under load they also grow with the number of dirty segments, because the
/// checkpoint flushes each of them once for each file.
///
/// Thread-safety: the files thread.
public final class JournalAllocator implements MaintenanceThread.Duty {
  private static final int HEADROOM = 4;

  /// About what a checkpoint then writes to each file. Such a write costs little beside its bytes.
  private static final long SEGMENT_BYTES = 384 << 10;

  /// The thread's other work waits for one step.
  private static final long STEP_BYTES = 2 << 20;

  private static final long GROWING_MILLIS = 20;

  /// The load enlarges the journal only while it is a small part of the free space.
  private static final int FREE_SHARE = 16;

  private final StoreLayout layout;
  private final Disk disk;
  private final TailJournal journal;
  private final AppendPipeline appends;
  private final MaintenanceThread thread;
  private final Collection<Journaled> unsealed;
  private final long sizeBytesMax;
  private long retryNanos = System.nanoTime();

  /// Unless appends wait for it, the next step waits until the journal has written as much as the
  /// last step did. So the growth ends with the load that asked for it, and delays no other.
  private long dueJournalBytes;

  public JournalAllocator(
      StoreLayout layout,
      StoreSettings settings,
      Disk disk,
      TailJournal journal,
      AppendPipeline appends,
      MaintenanceThread thread,
      Collection<Journaled> unsealed) {
    this.layout = layout;
    this.disk = disk;
    this.journal = journal;
    this.appends = appends;
    this.thread = thread;
    this.unsealed = unsealed;
    // In a larger one, the write-back budget would force the flushes before the checkpoint does.
    this.sizeBytesMax = 2 * Math.min(settings.writeBackBytes(), 1L << 30);
  }

  /// Makes room for the records of all unsealed segments.
  ///
  /// @throws StoreException NO_SPACE if the disk is full
  void fitSegments() throws StoreException, IOException {
    long neededBytes = (long) unsealed.size() * TailRecord.HEADER_BYTES * HEADROOM;
    if (neededBytes > journal.capacityBytes()) {
      growTo(AlignedMemory.roundUp(neededBytes, 1 << 20));
    }
  }

  private boolean isTooSmall() {
    long wantedBytes = Math.min(sizeBytesMax, appends.checkpointSegments() * SEGMENT_BYTES);
    // Earlier releases read the whole journal into memory.
    return wantedBytes >= journal.capacityBytes() + STEP_BYTES
        && appends.format() == JournalFormat.WRITE_AHEAD;
  }

  @Override
  public long intervalMillis() {
    return isTooSmall() ? GROWING_MILLIS : MaintenanceThread.IDLE_MILLIS;
  }

  @Override
  public void poll() throws StoreException, IOException {
    if (!isTooSmall()
        || thread.isStopping()
        || (journal.writtenBytes() < dueJournalBytes && !appends.isJournalFull())
        || System.nanoTime() - retryNanos < 0) {
      return;
    }
    dueJournalBytes = journal.writtenBytes() + 2 * STEP_BYTES;
    if (!tryStep()) {
      retryNanos = System.nanoTime() + MaintenanceThread.IDLE_MILLIS * 1_000_000;
    }
  }

  private boolean tryStep() throws StoreException, IOException {
    long sizeBytes = journal.capacityBytes() + STEP_BYTES;
    try {
      if (disk.io().usableBytes(layout.directory()) < FREE_SHARE * sizeBytes) {
        return false;
      }
    } catch (IOException e) {
      // Also for want of a descriptor.
      return false;
    }
    try {
      growTo(sizeBytes);
      return true;
    } catch (StoreException e) {
      if (e.category() != StoreException.Category.NO_SPACE) {
        throw e;
      }
      return false;
    }
  }

  private void growTo(long sizeBytes) throws StoreException, IOException {
    StorageFile[] files = journal.files();
    // The sizes differ if a startup had no space to extend the smaller file.
    long[] sizes = {wholeBlocks(files[0]), wholeBlocks(files[1])};
    try {
      for (int i = 0; i < files.length; i++) {
        disk.prewrite(files[i], Math.max(journal.capacityBytes(), sizes[i]), sizeBytes);
        disk.sync(files[i]);
      }
    } catch (StoreException e) {
      if (e.category() == StoreException.Category.NO_SPACE) {
        for (int i = 0; i < files.length; i++) {
          Disk.truncate(files[i].path(), sizes[i]);
        }
      }
      throw e;
    }
    journal.capacityBytes(sizeBytes);
  }

  private static long wholeBlocks(StorageFile file) throws IOException {
    return AlignedMemory.roundDown(Files.size(file.path()), Disk.BLOCK_BYTES);
  }
}
