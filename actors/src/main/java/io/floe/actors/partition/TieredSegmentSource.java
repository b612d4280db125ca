package io.floe.actors.partition;

import io.floe.model.LogSlice;
import io.floe.model.metadata.SegmentRecord;
import io.floe.storage.SegmentReads.Found;
import io.floe.storage.StoreException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Reads one partition's segments from their replicas, and from the object store if they are
/// evicted or no replica gives them. A read that races with an eviction therefore needs no retry.
///
/// @param chain the partition's latest, for the prefetch
record TieredSegmentSource(
    LocalSegmentSource replicas, ObjectSegments objects, Supplier<List<SegmentRecord>> chain)
    implements SegmentSource {
  @Override
  public CompletableFuture<LogSlice> read(
      SegmentRecord segment, long offset, long endOffset, int maxBytes) {
    return segment.remote() == null
        ? replicas.read(segment, offset, endOffset, maxBytes)
        : either(
            segment,
            () -> replicas.read(segment, offset, endOffset, maxBytes),
            () -> objects.read(segment, following(segment), offset, endOffset, maxBytes));
  }

  private @Nullable SegmentRecord following(SegmentRecord segment) {
    List<SegmentRecord> latest = chain.get();
    int index =
        latest.isEmpty() ? -1 : SegmentChain.firstEndingAfter(latest, segment.sealed().endOffset());
    return index < 0 ? null : latest.get(index);
  }

  @Override
  public CompletableFuture<Optional<Found>> firstAtOrAfter(
      SegmentRecord segment, long timestamp, long fromOffset, long endOffset) {
    return either(
        segment,
        () -> replicas.firstAtOrAfter(segment, timestamp, fromOffset, endOffset),
        () -> objects.firstAtOrAfter(segment, timestamp, fromOffset, endOffset));
  }

  @Override
  public CompletableFuture<Optional<Found>> maxTimestamp(
      SegmentRecord segment, long timestampMin, long fromOffset, long endOffset) {
    return either(
        segment,
        () -> replicas.maxTimestamp(segment, timestampMin, fromOffset, endOffset),
        () -> objects.maxTimestamp(segment, timestampMin, fromOffset, endOffset));
  }

  private static <T> CompletableFuture<T> either(
      SegmentRecord segment,
      Supplier<CompletableFuture<T>> ofReplicas,
      Supplier<CompletableFuture<T>> ofObject) {
    if (segment.remote() == null) {
      return ofReplicas.get();
    }
    return segment.isEvicted()
        ? ofObject.get()
        : ofReplicas
            .get()
            .exceptionallyCompose(
                first ->
                    ofObject
                        .get()
                        .exceptionallyCompose(
                            second -> CompletableFuture.failedFuture(milder(first, second))));
  }

  /// Records are lost only if both tiers are damaged.
  private static StoreException milder(Throwable ofReplicas, Throwable ofObject) {
    StoreException second = SegmentSource.causeOf(ofObject);
    return second.category() == StoreException.Category.DAMAGED
        ? SegmentSource.causeOf(ofReplicas)
        : second;
  }
}
