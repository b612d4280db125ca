package io.floe.actors.tiering;

import io.floe.actors.partition.ObjectSegments;
import io.floe.api.jobs.Jobs;
import io.floe.consensus.tiering.Catalog;
import io.floe.model.ObjectKey;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/// A node's object store with its read cache. It exists before the partitions, which read from it.
///
/// Thread-safety: any thread.
public final class RemoteTier implements AutoCloseable {
  /// Each blocks in a request. Further loads wait, within the cache's budget.
  private static final int LOADERS = 32;

  /// Enough for a lookup in each partition of a large node. Further reads fail, and are repeated by
  /// their clients.
  private static final int WAITING_LOADS_MAX = 65_536;

  final TieringSettings settings;
  final Jobs jobs;
  final MeteredStore store;
  final StoreBucket bucket;
  final Catalog catalog;

  /// Chain entries in which reads have met damage that the metadata does not know yet.
  final Set<ObjectKey> damaged = ConcurrentHashMap.newKeySet();

  private final ObjectSegments segments;

  public RemoteTier(TieringSettings settings, Jobs jobs) {
    this.settings = settings;
    this.jobs = jobs;
    store = new MeteredStore(settings.openStore());
    bucket = new StoreBucket(store, jobs.run("tiering-delete"));
    catalog = new Catalog(bucket);
    segments =
        ObjectSegments.of(
            store,
            bucket,
            settings.cacheBytes(),
            jobs.pool("tiering-read", LOADERS, WAITING_LOADS_MAX),
            damaged::add);
  }

  public ObjectSegments segments() {
    return segments;
  }

  @Override
  public void close() {
    store.close();
  }
}
