package io.floe.actors.transit;

import io.floe.api.jobs.Jobs;
import io.floe.consensus.replication.message.BlockRef;
import io.floe.consensus.transit.Route;
import io.floe.storage.objects.ObjectStoreException;
import java.time.Duration;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Downloads each block once for all of a node's partitions.
///
/// A load fails if it is late, if its checksum is wrong, or if there is no memory for it. Nothing
/// repeats it: the followers ask their writers for whole batches instead. The result is kept for a
/// short time, because the frames of different partitions do not arrive together.
///
/// Thread-safety: any thread; nothing blocks. No callback runs under the lock.
final class BlockLoader {
  private static final Logger LOG = LoggerFactory.getLogger(BlockLoader.class);

  /// Shorter than the time after which a writer asks a silent follower for its status.
  static final Duration TIMEOUT = Duration.ofMillis(400);

  private static final int DOWNLOADS_MAX = 32;

  /// The load of one block.
  ///
  /// @param outcome the block is valid only after [Route#STORE]
  record Load(Block block, CompletableFuture<Route> outcome, long startNanos) {}

  private final ParcelStore store;
  private final PagePool pages;
  private final Parcels parcels;
  private final Jobs jobs;
  private final Duration timeout;
  private final Duration kept;
  private final Executor downloads;

  /// In the order of their start. The map is a holder of each block.
  private final Map<BlockRef, Load> loads = new LinkedHashMap<>();

  BlockLoader(
      ParcelStore store,
      PagePool pages,
      Parcels parcels,
      Jobs jobs,
      Duration timeout,
      Duration kept) {
    this.timeout = timeout;
    this.kept = kept;
    this.store = store;
    this.pages = pages;
    this.parcels = parcels;
    this.jobs = jobs;
    // The pages bound the queue.
    downloads = jobs.pool("transit-get", DOWNLOADS_MAX, Integer.MAX_VALUE);
  }

  /// Starts a load or joins it. The caller must release the load's block.
  ///
  /// @return null if the node avoids the store or has no memory
  synchronized @Nullable Load join(BlockRef place) {
    Block own = parcels.own.retain(place);
    if (own != null) {
      return new Load(own, CompletableFuture.completedFuture(Route.STORE), 0);
    }
    Load load = loads.get(place);
    if (load == null) {
      load = parcels.avoidedFor() == null ? start(place) : null;
    }
    if (load != null) {
      load.block().retain();
    }
    return load;
  }

  /// Gives back the blocks that no writer refers to any more.
  synchronized void expire() {
    parcels.own.expire(kept);
    long now = System.nanoTime();
    for (Iterator<Load> each = loads.values().iterator(); each.hasNext(); ) {
      Load load = each.next();
      if (now - load.startNanos() < kept.toNanos()) {
        return;
      }
      each.remove();
      load.block().release();
    }
  }

  private @Nullable Load start(BlockRef place) {
    expire();
    Block block = new Block(pages);
    while (!block.tryGrow(place.sizeBytes())) {
      if (!evictOldest()) {
        return null;
      }
    }
    Load load = new Load(block, new CompletableFuture<>(), System.nanoTime());
    block.retain();
    try {
      downloads.execute(() -> download(place, load));
    } catch (RejectedExecutionException stopped) {
      return null;
    }
    var _ = jobs.after("transit-timer", timeout, () -> end(load, Route.SLOW));
    loads.put(place, load);
    return load;
  }

  private boolean evictOldest() {
    for (Iterator<Load> each = loads.values().iterator(); each.hasNext(); ) {
      Block block = each.next().block();
      if (!block.isShared()) {
        each.remove();
        block.release();
        return true;
      }
    }
    return false;
  }

  private void download(BlockRef place, Load load) {
    Route outcome = Route.FAILED;
    try {
      if (!load.outcome().isDone()) {
        store.get(place, load.block());
        outcome = Route.STORE;
      }
    } catch (ObjectStoreException e) {
      LOG.atDebug().addKeyValue("cause", e.getMessage()).log("a block was not downloaded");
    } finally {
      load.block().release();
      end(load, outcome);
    }
  }

  private void end(Load load, Route outcome) {
    if (load.outcome().complete(outcome)) {
      parcels.downloaded(outcome);
    }
  }
}
