package io.floe.storage.remote;

import io.floe.model.ObjectKey;
import io.floe.storage.StoreException;
import io.floe.storage.objects.ObjectStore;
import io.floe.storage.objects.ObjectStoreException;
import io.floe.storage.remote.BlockCache.Address;
import io.floe.storage.remote.BlockCache.Entry;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Function;

/// Loads footers and blocks into the [BlockCache], and verifies them. Readers of the same bytes
/// share a load, and a load ends also if its readers have given up.
///
/// Thread-safety: any thread; nothing blocks the caller.
final class ObjectLoader {
  private final ObjectStore store;
  private final BlockCache cache;
  private final Executor executor;

  ObjectLoader(ObjectStore store, BlockCache cache, Executor executor) {
    this.store = store;
    this.cache = cache;
    this.executor = executor;
  }

  CompletableFuture<ObjectFooter> footer(SegmentObject object) {
    Entry entry =
        cache.pin(
            new Address(object.key(), BlockCache.FOOTER),
            object.footerBytes(),
            fresh -> loadFooter(object, fresh));
    return use(entry, loaded -> Objects.requireNonNull(loaded.footer));
  }

  /// The block's entry, pinned.
  Entry pin(ObjectFooter footer, int number) {
    return cache.pin(
        new Address(footer.object.key(), number),
        footer.block(number).sizeBytes(),
        fresh -> loadBlocks(footer, List.of(fresh)));
  }

  /// Applies `action` to a pinned entry once it is loaded, and unpins it.
  <T> CompletableFuture<T> use(Entry pinned, Function<Entry, T> action) {
    // A caller that cancels its copy cannot skip the unpinning.
    return pinned.loaded.thenApply(action).whenComplete((_, _) -> cache.unpin(pinned)).copy();
  }

  void loadFooter(SegmentObject object, Entry entry) {
    start(
        List.of(entry),
        () -> {
          byte[] bytes = new byte[object.footerBytes()];
          get(store, object, object.dataBytes(), List.of(ByteBuffer.wrap(bytes)));
          try {
            entry.footer = ObjectFooter.decode(object, bytes);
          } catch (StoreException e) {
            e.throwIfUnsupported();
            throw e.readableFrom(object.endOffset());
          }
        },
        _ -> {});
  }

  /// Loads neighbouring blocks with one request. A damaged one fails alone.
  void loadBlocks(ObjectFooter footer, List<Entry> run) {
    start(
        run,
        () ->
            get(
                store,
                footer.object,
                footer.block(run.getFirst().key.block()).position(),
                run.stream().map(Entry::allocate).toList()),
        entry -> entry.endOffset = footer.verify(footer.block(entry.key.block()), entry.bytes()));
  }

  private interface Request {
    void run() throws StoreException;
  }

  private interface Check {
    void run(Entry entry) throws StoreException;
  }

  private void start(List<Entry> entries, Request request, Check check) {
    try {
      executor.execute(() -> load(entries, request, check));
    } catch (RejectedExecutionException e) {
      StoreException failure =
          new StoreException(StoreException.Category.IO, "tiered reads have stopped", e);
      entries.forEach(entry -> cache.endLoad(entry, failure));
    }
  }

  private void load(List<Entry> entries, Request request, Check check) {
    try {
      request.run();
    } catch (StoreException | RuntimeException | OutOfMemoryError e) {
      // Direct memory may run out while the node goes on, and readers must not wait for ever.
      entries.forEach(entry -> cache.endLoad(entry, e));
      return;
    }
    for (Entry entry : entries) {
      Exception failure = null;
      try {
        check.run(entry);
      } catch (StoreException | RuntimeException e) {
        failure = e;
      }
      cache.endLoad(entry, failure);
    }
  }

  static void get(ObjectStore store, SegmentObject object, long position, List<ByteBuffer> targets)
      throws StoreException {
    try {
      store.get(object.key().toString(), position, targets);
    } catch (ObjectStoreException e) {
      String message = String.valueOf(e.getMessage());
      if (e.kind() == ObjectStoreException.Kind.NOT_FOUND) {
        requireMarker(store, object.key().clusterId());
      } else if (e.kind() != ObjectStoreException.Kind.TOO_SHORT) {
        throw new StoreException(StoreException.Category.IO, message, e);
      }
      throw new StoreException(StoreException.Category.DAMAGED, message, e)
          .readableFrom(object.endOffset());
    }
  }

  /// An object is lost only if it is missing from the right store.
  private static void requireMarker(ObjectStore store, String clusterId) throws StoreException {
    try {
      store.get(ObjectKey.marker(clusterId), 0, List.of(ByteBuffer.allocate(1)));
    } catch (ObjectStoreException e) {
      throw new StoreException(
          StoreException.Category.IO,
          "cannot confirm that this is the object store of cluster %s: %s"
              .formatted(clusterId, e.getMessage()),
          e);
    }
  }
}
