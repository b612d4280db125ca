package io.floe.storage.files;

import io.floe.storage.StoreException;
import io.floe.storage.write.SegmentTail;
import io.floe.storage.write.SpaceReserve;
import io.floe.storage.write.StoreThread;
import java.io.IOException;
import java.util.Collection;

/// Checks the [SpaceReserve] once a second, and tells the segments when they may append again.
///
/// Thread-safety: the maintenance thread.
public final class ReserveWatch implements MaintenanceThread.Duty {
  private static final long INTERVAL_NANOS = MaintenanceThread.IDLE_MILLIS * 1_000_000;

  private final SpaceReserve reserve;
  private final FilePool pool;
  private final StoreThread thread;
  private final Collection<SegmentTail> tails;
  private long lastNanos = System.nanoTime();

  public ReserveWatch(
      SpaceReserve reserve, FilePool pool, StoreThread thread, Collection<SegmentTail> tails) {
    this.reserve = reserve;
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
    if (reserve.poll()) {
      thread.execute(() -> tails.forEach(SegmentTail::notifySpace));
    }
  }
}
