package io.floe.actors.partition;

import io.floe.consensus.tiering.Bucket;
import io.floe.model.LogSlice;
import io.floe.model.ObjectKey;
import io.floe.model.metadata.SegmentRecord;
import io.floe.storage.SegmentReads.Found;
import io.floe.storage.StoreException;
import io.floe.storage.objects.ObjectStore;
import io.floe.storage.remote.ObjectReads;
import io.floe.storage.remote.SegmentObject;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Reads segments from the object store, also those in archives. One instance serves a node.
///
/// Thread-safety: any thread; no call waits for the store. Errors: as [SegmentSource].
public final class ObjectSegments {
  /// Of a node without `floe.tiering.url`.
  public static final ObjectSegments NONE = new ObjectSegments(null, _ -> {});

  /// A segment, and the one that a sequential reader needs next if that is known.
  record Located(SegmentRecord segment, @Nullable SegmentRecord next) {}

  private record Readers(ObjectReads reads, PageCache pages) {}

  private final @Nullable Readers readers;
  private final Consumer<ObjectKey> onDamaged;

  private ObjectSegments(@Nullable Readers readers, Consumer<ObjectKey> onDamaged) {
    this.readers = readers;
    this.onDamaged = onDamaged;
  }

  /// Reads from a store.
  ///
  /// @param budgetBytes for blocks, footers and index pages
  /// @param executor makes the requests
  /// @param onDamaged gets the key of a chain entry in which a read has met new damage
  public static ObjectSegments of(
      ObjectStore store,
      Bucket bucket,
      long budgetBytes,
      Executor executor,
      Consumer<ObjectKey> onDamaged) {
    long pageBytes = budgetBytes / 16;
    return new ObjectSegments(
        new Readers(
            new ObjectReads(store, budgetBytes - pageBytes, executor),
            new PageCache(bucket, pageBytes, executor)),
        onDamaged);
  }

  /// The part of the budget that is in use.
  public long heldBytes() {
    return readers == null ? 0 : readers.reads().heldBytes() + readers.pages().heldBytes();
  }

  private <T> CompletableFuture<T> with(Function<Readers, CompletableFuture<T>> request) {
    return readers != null
        ? request.apply(readers)
        : CompletableFuture.failedFuture(
            new StoreException(
                StoreException.Category.IO,
                "the segment is in the object store, and this node has no floe.tiering.url"));
  }

  /// The entries of an archive's page.
  CompletableFuture<List<SegmentRecord>> entries(SegmentRecord archive) {
    return with(each -> each.pages().entries(archive));
  }

  /// The first segment of an entry that ends after `offset`.
  CompletableFuture<Located> locate(
      SegmentRecord entry, @Nullable SegmentRecord next, long offset) {
    if (!entry.isArchive()) {
      return CompletableFuture.completedFuture(new Located(entry, next));
    }
    return entries(entry)
        .thenCompose(
            entries -> {
              int index = SegmentChain.firstEndingAfter(entries, offset);
              return locate(
                  entries.get(index),
                  index + 1 < entries.size() ? entries.get(index + 1) : next,
                  offset);
            });
  }

  /// @param next the entry after this one
  CompletableFuture<LogSlice> read(
      SegmentRecord entry,
      @Nullable SegmentRecord next,
      long offset,
      long endOffset,
      int maxBytes) {
    return locate(entry, next, offset)
        .thenCompose(found -> with(each -> read(each.reads(), found, offset, endOffset, maxBytes)))
        .whenComplete((_, failure) -> report(entry, failure));
  }

  private static CompletableFuture<LogSlice> read(
      ObjectReads reads, Located found, long offset, long endOffset, int maxBytes) {
    SegmentRecord next = found.next();
    // An offset in a forced gap inside an archive lies before the segment.
    long from = Math.max(offset, found.segment().baseOffset());
    return reads.read(
        SegmentObject.of(found.segment()),
        next != null && next.isEvicted() && !next.isArchive() ? SegmentObject.of(next) : null,
        from,
        Math.max(endOffset, from + 1),
        maxBytes);
  }

  private void report(SegmentRecord entry, @Nullable Throwable failure) {
    if (failure != null
        && entry.sealed().hasIntactObject()
        && !entry.sealed().damaged()
        && SegmentSource.causeOf(failure).category() == StoreException.Category.DAMAGED) {
      onDamaged.accept(Objects.requireNonNull(entry.remote()).key());
    }
  }

  /// The producer state at the end of a segment that is no archive.
  CompletableFuture<byte[]> producerState(SegmentRecord segment) {
    return with(each -> each.reads().producerState(SegmentObject.of(segment)))
        .whenComplete((_, failure) -> report(segment, failure));
  }

  CompletableFuture<Optional<Found>> firstAtOrAfter(
      SegmentRecord entry, long timestamp, long fromOffset, long endOffset) {
    if (maxTimestampOf(entry) < timestamp) {
      return CompletableFuture.completedFuture(Optional.empty());
    }
    if (!entry.isArchive()) {
      return with(
          each ->
              each.reads()
                  .firstAtOrAfter(SegmentObject.of(entry), timestamp, fromOffset, endOffset));
    }
    return entries(entry)
        .thenCompose(
            entries -> {
              CompletableFuture<Optional<Found>> result =
                  CompletableFuture.completedFuture(Optional.empty());
              // Only the first can fail to match, because its match may lie below the log start.
              for (SegmentRecord child :
                  from(entries, fromOffset)
                      .filter(each -> maxTimestampOf(each) >= timestamp)
                      .limit(2)
                      .toList()) {
                result =
                    result.thenCompose(
                        found ->
                            found.isPresent()
                                ? CompletableFuture.completedFuture(found)
                                : firstAtOrAfter(
                                    child,
                                    timestamp,
                                    Math.max(fromOffset, child.baseOffset()),
                                    endOffset));
              }
              return result;
            });
  }

  CompletableFuture<Optional<Found>> maxTimestamp(
      SegmentRecord entry, long timestampMin, long fromOffset, long endOffset) {
    if (maxTimestampOf(entry) < timestampMin) {
      return CompletableFuture.completedFuture(Optional.empty());
    }
    if (!entry.isArchive()) {
      return with(
          each -> each.reads().maxTimestamp(SegmentObject.of(entry), fromOffset, endOffset));
    }
    return entries(entry)
        .thenCompose(
            entries -> {
              // The first one's maximum may lie below the log start. Of equal ones, the earlier
              // wins.
              SegmentRecord first = from(entries, fromOffset).findFirst().orElseThrow();
              SegmentRecord best =
                  from(entries, fromOffset)
                      .skip(1)
                      .reduce(
                          (one, later) -> maxTimestampOf(later) > maxTimestampOf(one) ? later : one)
                      .orElse(null);
              CompletableFuture<Optional<Found>> ofFirst =
                  maxTimestamp(
                      first, timestampMin, Math.max(fromOffset, first.baseOffset()), endOffset);
              return best == null
                  ? ofFirst
                  : ofFirst.thenCombine(
                      maxTimestamp(best, timestampMin, best.baseOffset(), endOffset),
                      ObjectSegments::larger);
            });
  }

  private static Optional<Found> larger(Optional<Found> one, Optional<Found> later) {
    return one.isEmpty() || (later.isPresent() && later.get().timestamp() > one.get().timestamp())
        ? later
        : one;
  }

  private static Stream<SegmentRecord> from(List<SegmentRecord> entries, long offset) {
    return entries.stream().dropWhile(entry -> entry.sealed().endOffset() <= offset);
  }

  private static long maxTimestampOf(SegmentRecord entry) {
    return Objects.requireNonNull(entry.remote()).maxTimestamp();
  }
}
