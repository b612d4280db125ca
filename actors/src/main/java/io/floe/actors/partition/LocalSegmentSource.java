package io.floe.actors.partition;

import io.floe.model.LogSlice;
import io.floe.model.SegmentId;
import io.floe.model.metadata.ReplicaId;
import io.floe.model.metadata.SegmentRecord;
import io.floe.storage.SegmentReads;
import io.floe.storage.SegmentReads.Found;
import io.floe.storage.StoreException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Reads segments from the local store, and from peers if the local replica is missing, incomplete
/// or damaged. A local read completes on the calling thread.
final class LocalSegmentSource implements SegmentSource {
  private final SegmentReads store;
  private final ReplicaId self;
  private final SegmentSource peers;
  private final Consumer<SegmentId> onDamaged;

  /// @param onDamaged called when a read finds the local replica damaged or unreadable
  LocalSegmentSource(
      SegmentReads store, ReplicaId self, SegmentSource peers, Consumer<SegmentId> onDamaged) {
    this.store = store;
    this.self = self;
    this.peers = peers;
    this.onDamaged = onDamaged;
  }

  static LocalSegmentSource of(PartitionShared shared) {
    SegmentSource peers = PeerSegmentSource.of(shared.replica(), shared.plane(), shared.mayBlock());
    return new LocalSegmentSource(
        shared.store().reads(), shared.replica(), peers, shared.onDamaged());
  }

  /// See [SegmentReads#bytesBetween].
  long bytesBetween(SegmentRecord segment, long fromOffset, long toOffset) throws StoreException {
    return store.bytesBetween(segment.id(), fromOffset, toOffset);
  }

  @Override
  public CompletableFuture<LogSlice> read(
      SegmentRecord segment, long offset, long endOffset, int maxBytes) {
    try {
      LogSlice slice = store.read(segment.id(), offset, endOffset, maxBytes);
      if (slice.nextOffset() > offset || !isSealedOnPeers(segment)) {
        return CompletableFuture.completedFuture(slice);
      }
      slice.close();
      return peers.read(segment, offset, endOffset, maxBytes);
    } catch (StoreException local) {
      boolean isDamaged = reportDamage(segment, local);
      if (local.category() == StoreException.Category.FAILED
          || !(isDamaged ? isOnPeers(segment) : isSealedOnPeers(segment))) {
        return CompletableFuture.failedFuture(local);
      }
      return peers
          .read(segment, offset, endOffset, maxBytes)
          .exceptionallyCompose(
              remote ->
                  CompletableFuture.failedFuture(merge(local, SegmentSource.causeOf(remote))));
    }
  }

  /// A range is lost only if it is damaged on every replica. Reading then resumes at the lowest
  /// offset that any replica can read.
  private static StoreException merge(StoreException local, StoreException remote) {
    if (remote.category() != StoreException.Category.DAMAGED) {
      return remote;
    }
    return switch (local.category()) {
      case DAMAGED ->
          local.readableFrom().orElse(Long.MAX_VALUE) <= remote.readableFrom().orElse(0)
              ? local
              : remote;
      // The local error may be transient.
      case UNREADABLE -> local;
      default -> remote;
    };
  }

  @Override
  public CompletableFuture<Optional<Found>> firstAtOrAfter(
      SegmentRecord segment, long timestamp, long fromOffset, long endOffset) {
    return search(
        segment,
        () -> store.firstAtOrAfter(segment.id(), timestamp, fromOffset, endOffset),
        () -> peers.firstAtOrAfter(segment, timestamp, fromOffset, endOffset));
  }

  @Override
  public CompletableFuture<Optional<Found>> maxTimestamp(
      SegmentRecord segment, long timestampMin, long fromOffset, long endOffset) {
    return search(
        segment,
        () -> store.maxTimestamp(segment.id(), fromOffset, endOffset),
        () -> peers.maxTimestamp(segment, timestampMin, fromOffset, endOffset));
  }

  private interface LocalSearch {
    @Nullable Found run() throws StoreException;
  }

  private CompletableFuture<Optional<Found>> search(
      SegmentRecord segment,
      LocalSearch local,
      Supplier<CompletableFuture<Optional<Found>>> remote) {
    boolean canFallBack = isSealedOnPeers(segment);
    if (canFallBack && !isCompleteHere(segment)) {
      return remote.get();
    }
    try {
      return CompletableFuture.completedFuture(Optional.ofNullable(local.run()));
    } catch (StoreException e) {
      return canFallBack && reportDamage(segment, e)
          ? remote.get()
          : CompletableFuture.failedFuture(e);
    }
  }

  private boolean isCompleteHere(SegmentRecord sealed) {
    try {
      store.digestAt(sealed.id(), SegmentChain.endOf(sealed, sealed.baseOffset()));
      return true;
    } catch (StoreException | IllegalArgumentException e) {
      return false;
    }
  }

  private boolean isSealedOnPeers(SegmentRecord segment) {
    return segment.isSealed() && isOnPeers(segment);
  }

  private boolean isOnPeers(SegmentRecord segment) {
    return !PeerSegmentSource.holders(segment, self).isEmpty();
  }

  private boolean reportDamage(SegmentRecord segment, StoreException e) {
    boolean isDamaged =
        e.category() == StoreException.Category.DAMAGED
            || e.category() == StoreException.Category.UNREADABLE;
    if (isDamaged) {
      onDamaged.accept(segment.id());
    }
    return isDamaged;
  }
}
