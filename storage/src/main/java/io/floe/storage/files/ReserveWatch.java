package io.floe.storage.files;

import io.floe.storage.StoreException;
import io.floe.storage.StoreSettings;
import io.floe.storage.format.TailJournal;
import io.floe.storage.io.AlignedMemory;
import io.floe.storage.write.Disk;
import io.floe.storage.write.SegmentTail;
import io.floe.storage.write.SpaceReserve;
import io.floe.storage.write.StoreThread;
import java.io.IOException;
import java.util.Collection;

/// Keeps the [SpaceReserve] as large as what the data files can lack, and tells the segments when
/// they may append again.
///
/// Thread-safety: the thread that opens the store, then the files thread.
public final class ReserveWatch implements MaintenanceThread.Duty {
  private static final long INTERVAL_NANOS = MaintenanceThread.IDLE_MILLIS * 1_000_000;

  /// A descriptor, a footer, and the rest of a last block.
  private static final long SEGMENT_BYTES = 3L * Disk.BLOCK_BYTES;

  /// The reserve grows for this many segments at a time.
  private static final int SEGMENTS_STEP = 16;

  private final SpaceReserve reserve;
  private final StoreSettings settings;
  private final TailJournal journal;
  private final FilePool pool;
  private final StoreThread thread;
  private final Collection<SegmentTail> tails;
  private long lastNanos = System.nanoTime() - INTERVAL_NANOS;

  public ReserveWatch(
      SpaceReserve reserve,
      StoreSettings settings,
      TailJournal journal,
      FilePool pool,
      StoreThread thread,
      Collection<SegmentTail> tails) {
    this.reserve = reserve;
    this.settings = settings;
    this.journal = journal;
    this.pool = pool;
    this.thread = thread;
    this.tails = tails;
  }

  @Override
  public void poll() throws StoreException, IOException {
    long now = System.nanoTime();
    if (now - lastNanos < INTERVAL_NANOS || thread.failure() != null) {
      return;
    }
    lastNanos = now;
    while (reserve.shortage() != null && pool.freeOldest()) {
      // Pooled files give way to appends.
    }
    long journaledBytesMax = Math.min(settings.writeBackBytes(), 2 * journal.capacityBytes());
    long segments = AlignedMemory.roundDown(tails.size(), SEGMENTS_STEP);
    if (reserve.poll(journaledBytesMax + segments * SEGMENT_BYTES)) {
      thread.execute(() -> tails.forEach(SegmentTail::notifySpace));
    }
  }
}
