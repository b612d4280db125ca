package io.floe.actors.partition;

import io.floe.consensus.tiering.Bucket;
import io.floe.consensus.tiering.Catalog;
import io.floe.consensus.tiering.IndexPage;
import io.floe.consensus.tiering.TieringException;
import io.floe.model.ObjectKey;
import io.floe.model.metadata.RemoteSegment;
import io.floe.model.metadata.SegmentRecord;
import io.floe.storage.StoreException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;

/// The index pages of archives that were used last. Readers of the same page share its load.
///
/// Thread-safety: any thread; no call waits for the store.
final class PageCache {
  /// A decoded page takes about three times its stored size.
  private static final int HEAP_FACTOR = 3;

  private record Page(long heapBytes, CompletableFuture<List<SegmentRecord>> entries) {}

  private final Catalog catalog;
  private final long budgetBytes;
  private final Executor executor;
  private final SequencedMap<ObjectKey, Page> pages = new LinkedHashMap<>(16, 0.75f, true);
  private long heldBytes;

  PageCache(Bucket bucket, long budgetBytes, Executor executor) {
    this.catalog = new Catalog(bucket);
    this.budgetBytes = budgetBytes;
    this.executor = executor;
  }

  synchronized long heldBytes() {
    return heldBytes;
  }

  /// Fails with a [StoreException]. A failure is not kept.
  synchronized CompletableFuture<List<SegmentRecord>> entries(SegmentRecord archive) {
    RemoteSegment.Archived root = (RemoteSegment.Archived) Objects.requireNonNull(archive.remote());
    Page page = pages.get(root.key());
    if (page == null || page.entries().isCompletedExceptionally()) {
      heldBytes -= page == null ? 0 : page.heapBytes();
      page =
          new Page(
              (long) HEAP_FACTOR * root.pageBytes(), startLoad(root, archive.sealed().endOffset()));
      pages.put(root.key(), page);
      heldBytes += page.heapBytes();
      while (heldBytes > budgetBytes && pages.size() > 1) {
        heldBytes -= pages.pollFirstEntry().getValue().heapBytes();
      }
    }
    return page.entries();
  }

  private CompletableFuture<List<SegmentRecord>> startLoad(
      RemoteSegment.Archived root, long endOffset) {
    try {
      return CompletableFuture.supplyAsync(() -> load(root, endOffset), executor);
    } catch (RejectedExecutionException e) {
      return CompletableFuture.failedFuture(SegmentSource.causeOf(e));
    }
  }

  private List<SegmentRecord> load(RemoteSegment.Archived root, long endOffset) {
    try {
      return List.copyOf(IndexPage.read(catalog.bucket(), root));
    } catch (TieringException e) {
      String message = String.valueOf(e.getMessage());
      throw new CompletionException(
          e.isDamage() && hasMarker(root.key().clusterId())
              ? new StoreException(StoreException.Category.DAMAGED, message, e)
                  .readableFrom(endOffset)
              : new StoreException(StoreException.Category.IO, message, e));
    }
  }

  /// A page is lost only if it is missing from the right store.
  private boolean hasMarker(String clusterId) {
    try {
      catalog.requireMarker(clusterId);
      return true;
    } catch (TieringException e) {
      return false;
    }
  }
}
