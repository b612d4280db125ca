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
/// every unsealed segment. They also grow when the checkpoint asks for it, just ahead of the
/// journal's writes, so the growth ends with the load that needed it.
///
/// Thread-safety: the files thread.
public final class JournalAllocator implements MaintenanceThread.Duty {
  private static final int HEADROOM = 4;

  /// The thread's other work waits for one step.
  private static final long STEP_BYTES = 2 << 20;

  /// The load enlarges the journal only while it is a small part of the free space.
  private static final int FREE_SHARE = 16;

  /// The same on a device that has no segments: both files then take at most a third of it.
  private static final int FREE_SHARE_OWN_DEVICE = 4;

  private static final long MEASURE_NANOS = MaintenanceThread.IDLE_MILLIS * 1_000_000;

  private final StoreLayout layout;
  private final Disk disk;
  private final TailJournal journal;
  private final AppendPipeline appends;
  private final MaintenanceThread thread;
  private final Collection<Journaled> unsealed;
  private final long sizeBytesMax;
  private long measuredNanos = System.nanoTime() - MEASURE_NANOS;
  private long limitBytes;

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

  @Override
  public void poll() throws StoreException, IOException {
    // Earlier releases read the whole journal into memory.
    if (appends.format() != JournalFormat.WRITE_AHEAD || thread.isStopping()) {
      return;
    }
    if (System.nanoTime() - measuredNanos >= MEASURE_NANOS) {
      limit(Math.min(sizeBytesMax, affordableBytes()));
    }
    if (!appends.wantsLargerJournal() || journal.capacityBytes() >= limitBytes) {
      return;
    }
    try {
      growTo(Math.min(limitBytes, journal.capacityBytes() + STEP_BYTES));
      // The store thread takes up the new size before the next step is decided.
      Disk.awaitValue(appends.journalGrew());
      thread.wakeUp();
    } catch (StoreException e) {
      var _ = e.requireNoSpace();
      limit(0);
    }
  }

  private void limit(long bytes) {
    measuredNanos = System.nanoTime();
    limitBytes = AlignedMemory.roundDown(bytes, Disk.BLOCK_BYTES);
    appends.journalBytesMax(limitBytes);
  }

  private long affordableBytes() {
    try {
      return disk.io().usableBytes(layout.journalDirectory())
          / (journal.isOnOtherDevice() ? FREE_SHARE_OWN_DEVICE : FREE_SHARE);
    } catch (IOException e) {
      // Also for want of a descriptor.
      return 0;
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
