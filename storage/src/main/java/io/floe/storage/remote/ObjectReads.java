package io.floe.storage.remote;

import io.floe.model.LogSlice;
import io.floe.storage.SegmentReads.Found;
import io.floe.storage.objects.ObjectStore;
import io.floe.storage.remote.BlockCache.Entry;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/// Reads uploaded segments, with the results that [SegmentReads] gives for their replicas. Lookups
/// by time ignore the offsets that were damaged before the upload.
///
/// Thread-safety: any thread; no call waits for the object store.
///
/// Errors: futures fail with a [StoreException]. DAMAGED means that an object is missing or
/// corrupt, and says where reading may go on. IO means that the store cannot be used now.
public final class ObjectReads {
  private final BlockCache cache;
  private final ObjectLoader loader;
  private final Prefetcher prefetcher;
  private final Executor executor;

  /// @param budgetBytes for all blocks and footers, including running loads and open slices
  /// @param executor makes the requests, each of which blocks a thread
  public ObjectReads(ObjectStore store, long budgetBytes, Executor executor) {
    this.executor = executor;
    cache = new BlockCache(budgetBytes);
    loader = new ObjectLoader(store, cache, executor);
    prefetcher = new Prefetcher(cache, loader);
  }

  /// Whole batches from the one that has `offset`, of one block. If the caller cancels the future,
  /// the block is still loaded for its next attempt.
  ///
  /// @param next the object of the following segment, if the reader will need it
  /// @param offset in the segment, and below `endOffset`
  public CompletableFuture<LogSlice> read(
      SegmentObject object,
      @Nullable SegmentObject next,
      long offset,
      long endOffset,
      int maxBytes) {
    if (offset < object.baseOffset() || offset >= Math.min(endOffset, object.endOffset())) {
      throw new IllegalArgumentException(
          "offset " + offset + " is not below " + endOffset + " in " + object);
    }
    CompletableFuture<LogSlice> result = new CompletableFuture<>();
    var _ =
        loader
            .footer(object)
            .thenCompose(footer -> read(footer, next, offset, endOffset, maxBytes))
            .whenComplete(
                (slice, failure) -> {
                  if (failure != null) {
                    result.completeExceptionally(failure);
                  } else if (!result.complete(slice)) {
                    slice.close();
                  }
                });
    return result;
  }

  private CompletableFuture<LogSlice> read(
      ObjectFooter footer,
      @Nullable SegmentObject next,
      long offset,
      long endOffset,
      int maxBytes) {
    int number = footer.blockOf(offset);
    if (number < 0) {
      long first = footer.blocks() == 0 ? footer.object.endOffset() : footer.block(0).baseOffset();
      return CompletableFuture.failedFuture(footer.lost(footer.object.baseOffset(), first));
    }
    Entry block = loader.pin(footer, number);
    return block
        .loaded
        .<LogSlice>thenCompose(
            _ -> {
              if (offset >= block.endOffset) {
                return CompletableFuture.failedFuture(
                    footer.lost(block.endOffset, footer.block(number).limitOffset()));
              }
              LogSlice slice =
                  new BlockSlice(
                      block.bytes(), offset, endOffset, maxBytes, () -> cache.unpin(block));
              if (slice.nextOffset() == block.endOffset) {
                prefetcher.finished(footer, block, next);
              }
              return CompletableFuture.completedFuture(slice);
            })
        .whenComplete(
            (_, failure) -> {
              if (failure != null) {
                cache.unpin(block);
              }
            });
  }

  /// The first record in [`fromOffset`, `endOffset`) whose timestamp is at least `timestamp`.
  public CompletableFuture<Optional<Found>> firstAtOrAfter(
      SegmentObject object, long timestamp, long fromOffset, long endOffset) {
    return object.maxTimestamp() < timestamp
        ? CompletableFuture.completedFuture(Optional.empty())
        : lookup(object, fromOffset, endOffset).thenCompose(each -> each.firstAtOrAfter(timestamp));
  }

  /// The first record with the largest timestamp in [`fromOffset`, `endOffset`).
  public CompletableFuture<Optional<Found>> maxTimestamp(
      SegmentObject object, long fromOffset, long endOffset) {
    return lookup(object, fromOffset, endOffset).thenCompose(ObjectLookup::largest);
  }

  private CompletableFuture<ObjectLookup> lookup(
      SegmentObject object, long fromOffset, long endOffset) {
    return loader
        .footer(object)
        .thenApplyAsync(
            footer -> new ObjectLookup(loader, executor, footer, fromOffset, endOffset), executor);
  }

  /// The producer state at the segment's end.
  public CompletableFuture<byte[]> producerState(SegmentObject object) {
    return loader.footer(object).thenApply(ObjectFooter::producerState);
  }

  /// The part of the budget that is allocated.
  public long heldBytes() {
    return cache.heldBytes();
  }

  /// The part that running loads and open slices have.
  public long pinnedBytes() {
    return cache.pinnedBytes();
  }
}
