package io.floe.actors.tiering;

import io.floe.actors.partition.ObjectSegments;
import io.floe.consensus.tiering.Catalog;
import io.floe.model.ObjectKey;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/// A node's object store with its read cache. It exists before the partitions, which read from it.
///
/// Thread-safety: any thread.
public final class RemoteTier implements AutoCloseable {
  /// Each blocks in a request. Further loads wait, within the cache's budget.
  private static final int LOADERS = 32;

  final TieringSettings settings;
  final MeteredStore store;
  final StoreBucket bucket;
  final Catalog catalog;

  /// Chain entries in which reads have met damage that the metadata does not know yet.
  final Set<ObjectKey> damaged = ConcurrentHashMap.newKeySet();

  private final ObjectSegments segments;

  public RemoteTier(TieringSettings settings) {
    this.settings = settings;
    store = new MeteredStore(settings.openStore());
    bucket = new StoreBucket(store);
    catalog = new Catalog(bucket);
    segments =
        ObjectSegments.of(
            store,
            bucket,
            settings.cacheBytes(),
            pool("floe-tiering-read-", LOADERS),
            damaged::add);
  }

  /// Its threads end when they are idle, so it needs no shutdown.
  static Executor pool(String name, int threads) {
    ThreadPoolExecutor pool =
        new ThreadPoolExecutor(
            threads,
            threads,
            10,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(),
            Thread.ofPlatform().daemon().name(name, 0).factory());
    pool.allowCoreThreadTimeOut(true);
    return pool;
  }

  public ObjectSegments segments() {
    return segments;
  }

  @Override
  public void close() {
    store.close();
  }
}
