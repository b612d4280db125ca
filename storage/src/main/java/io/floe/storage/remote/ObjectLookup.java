package io.floe.storage.remote;

import io.floe.model.batch.BatchHeader;
import io.floe.model.batch.CodecUnavailableException;
import io.floe.model.batch.TimestampSearch;
import io.floe.storage.SegmentReads.Found;
import io.floe.storage.StoreException;
import io.floe.storage.remote.BlockCache.Entry;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;

/// One lookup by time in an object. It loads only the blocks that the index cannot rule out:
/// usually one, and more if the offsets begin inside the segment.
///
/// Thread-safety: its steps follow each other, on the executor.
final class ObjectLookup {
  private final ObjectLoader loader;
  private final Executor executor;
  private final ObjectFooter footer;
  private final long fromOffset;
  private final long endOffset;

  /// Considers the offsets in [`fromOffset`, `endOffset`).
  ObjectLookup(
      ObjectLoader loader,
      Executor executor,
      ObjectFooter footer,
      long fromOffset,
      long endOffset) {
    this.loader = loader;
    this.executor = executor;
    this.footer = footer;
    this.fromOffset = Math.max(fromOffset, footer.object.baseOffset());
    this.endOffset = Math.min(endOffset, footer.object.endOffset());
  }

  CompletableFuture<Optional<Found>> firstAtOrAfter(long timestamp) {
    return run(TimestampSearch.firstAtOrAfter(timestamp, fromOffset, endOffset), firstBlock());
  }

  CompletableFuture<Optional<Found>> largest() {
    SegmentObject object = footer.object;
    return fromOffset == object.baseOffset() && endOffset == object.endOffset()
        ? firstAtOrAfter(Math.max(0, object.maxTimestamp()))
        : run(TimestampSearch.largest(fromOffset, endOffset), firstBlock());
  }

  private int firstBlock() {
    return Math.max(0, footer.blockOf(fromOffset));
  }

  private CompletableFuture<Optional<Found>> run(TimestampSearch search, int from) {
    int last = fromOffset < endOffset ? footer.blockOf(endOffset - 1) : -1;
    int number = from;
    while (number <= last && !search.wants(footer.maxTimestampThrough(number))) {
      number++;
    }
    if (number > last) {
      return CompletableFuture.completedFuture(
          search.isFound()
              ? Optional.of(new Found(search.offset(), search.timestamp()))
              : Optional.empty());
    }
    int next = number + 1;
    return loader
        .use(loader.pin(footer, number), block -> searchBlock(search, block))
        .thenComposeAsync(same -> run(same, next), executor);
  }

  private TimestampSearch searchBlock(TimestampSearch search, Entry block) {
    ByteBuffer batches = block.bytes();
    try {
      for (int at = 0; at < batches.limit(); at += BatchHeader.sizeBytes(batches, at)) {
        search.search(batches, at);
      }
    } catch (CodecUnavailableException e) {
      throw new CompletionException(
          new StoreException(StoreException.Category.IO, String.valueOf(e.getMessage()), e));
    }
    return search;
  }
}
