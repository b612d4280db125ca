package io.floe.actors.transit;

import io.floe.api.jobs.Job;
import io.floe.api.jobs.Pace;
import io.floe.consensus.replication.message.BlockRef;
import io.floe.model.Backoff;
import io.floe.storage.objects.ObjectStoreException;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;

/// The job that lets a node use the object store again, once it has put and read a parcel in time.
/// It makes no request while the store is in use, or while no topic needs it.
final class StoreProbeJob implements Job.Step {
  static final Pace PACE = Pace.of(Duration.ofMillis(250), Backoff.constant(Duration.ofSeconds(2)));

  /// About the smallest parcel. It has its own pages, because requests that hang may hold all
  /// others.
  private static final int PROBE_BYTES = 256 << 10;

  private final ParcelStore store;
  private final Parcels parcels;
  private final Duration putTimeout;
  private final BooleanSupplier isNeeded;
  private final PagePool pages = new PagePool(PROBE_BYTES);

  StoreProbeJob(ParcelStore store, Parcels parcels, Duration putTimeout, BooleanSupplier isNeeded) {
    this.store = store;
    this.parcels = parcels;
    this.putTimeout = putTimeout;
    this.isNeeded = isNeeded;
  }

  @Override
  public void run() throws ObjectStoreException {
    if (parcels.avoidedFor() == null || !isNeeded.getAsBoolean()) {
      return;
    }
    store.requireMarker();
    Block block = new Block(pages);
    try {
      boolean _ = block.tryGrow(PROBE_BYTES);
      long startNanos = System.nanoTime();
      BlockRef place = store.put(1, List.of(block)).getFirst();
      requireInTime("upload", startNanos, putTimeout);
      startNanos = System.nanoTime();
      store.get(place, block);
      requireInTime("download", startNanos, BlockLoader.TIMEOUT);
    } finally {
      block.release();
    }
    parcels.probePassed();
  }

  private static void requireInTime(String request, long startNanos, Duration timeout)
      throws ObjectStoreException {
    if (System.nanoTime() - startNanos > timeout.toNanos()) {
      throw new ObjectStoreException(
          ObjectStoreException.Kind.UNAVAILABLE,
          "a small %s took more than %s ms".formatted(request, timeout.toMillis()));
    }
  }
}
