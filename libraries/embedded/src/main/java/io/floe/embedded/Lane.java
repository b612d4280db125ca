package io.floe.embedded;

import io.floe.embedded.EmbeddedException.Reason;
import io.floe.model.SegmentId;
import io.floe.storage.DurabilityListener;
import io.floe.storage.OpenSegment;
import io.floe.storage.SegmentSpec;
import io.floe.storage.SegmentStore;
import io.floe.storage.StoreException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/// One open segment, and those that wait for its syncs.
///
/// Thread-safety: [#append] belongs to one thread at a time, whoever holds the lock of the lane's
/// owner; the rest to any.
final class Lane implements DurabilityListener {
  private static final byte[] NO_PRODUCERS = {};

  /// Room is prepared in milliseconds; the store says when. Looking again now and then costs
  /// nothing.
  private static final long ROOM_PAUSE_NANOS = Duration.ofMillis(100).toNanos();

  private record Waiting(long endOffset, CompletableFuture<Void> durable) {}

  private final OpenSegment segment;
  private final @Nullable JournaledBatches journaled;
  private final Queue<Waiting> waiting = new ConcurrentLinkedQueue<>();
  private volatile long durableEnd;
  private volatile @Nullable Thread roomWaiter;
  private volatile @Nullable EmbeddedException failure;

  /// @param journal null if appends wait for the store
  Lane(SegmentStore store, SegmentSpec spec, @Nullable AppendJournal journal) {
    journaled = journal == null ? null : new JournaledBatches(journal, spec);
    durableEnd = spec.baseOffset();
    segment = store.open(spec, NO_PRODUCERS, this);
  }

  /// Goes on with a segment that the store found. An opening does that, also on a full disk.
  Lane(SegmentStore store, SegmentId found) throws StoreException {
    journaled = null;
    segment = store.resume(found, this);
    segment.allowReserve();
    durableEnd = segment.durableEnd();
  }

  /// See [OpenSegment#allowReserve].
  void allowReserve() {
    segment.allowReserve();
  }

  SegmentSpec spec() {
    return segment.spec();
  }

  /// Appends a batch.
  ///
  /// @return complete when it is on the disk, synced, or written if the segment is synced later
  /// @throws EmbeddedException NO_SPACE when nothing was written, FAILED
  CompletableFuture<Void> append(ByteBuffer batch, int records) {
    awaitRoom(batch.remaining());
    long end = segment.endOffset() + records;
    if (journaled != null && journaled.tryAdd(batch, segment.endOffset(), end, durableEnd)) {
      segment.append(batch, segment.endOffset());
      // A future of its own, because the caller may change it.
      return CompletableFuture.completedFuture(null);
    }
    Waiting mine = new Waiting(end, new CompletableFuture<>());
    waiting.add(mine);
    segment.append(batch, segment.endOffset());
    EmbeddedException failed = failure;
    if (failed != null) {
      // The failure may have been told before this one waited.
      mine.durable.completeExceptionally(failed);
    }
    return mine.durable;
  }

  private void awaitRoom(int sizeBytes) {
    roomWaiter = Thread.currentThread();
    try {
      while (true) {
        // After the line above: the store's word cannot be missed.
        switch (segment.reserve(sizeBytes)) {
          case READY -> {
            return;
          }
          case NO_SPACE -> throw new EmbeddedException(Reason.NO_SPACE, "the disk is full");
          case FAILED -> throw failed();
          case PREPARING -> LockSupport.parkNanos(ROOM_PAUSE_NANOS);
        }
        if (failure != null) {
          throw failed();
        }
      }
    } finally {
      roomWaiter = null;
    }
  }

  private EmbeddedException failed() {
    EmbeddedException cause = failure;
    return cause == null
        ? new EmbeddedException(Reason.FAILED, "the log is closed or its store has failed")
        : cause;
  }

  /// Waits for a sync.
  ///
  /// @throws EmbeddedException FAILED: it is in the log or not
  static void await(CompletableFuture<Void> durable) {
    try {
      durable.join();
    } catch (CompletionException e) {
      throw switch (e.getCause()) {
        case EmbeddedException known ->
            new EmbeddedException(known.reason(), String.valueOf(known.getMessage()), -1, known);
        case StoreException refused -> EmbeddedLog.of(refused);
        case null, default -> e;
      };
    }
  }

  long endOffset() {
    return segment.endOffset();
  }

  long durableEnd() {
    return durableEnd;
  }

  /// The end of what appends have reported as durable, which the journal may put ahead of the
  /// store.
  long acknowledgedEnd() {
    return journaled == null ? durableEnd : Math.max(durableEnd, journaled.endOffset());
  }

  /// Complete when the store can read everything that is acknowledged. Holding the owner's lock.
  CompletableFuture<Void> readable() {
    return acknowledgedEnd() > durableEnd ? durable() : CompletableFuture.completedFuture(null);
  }

  long sizeBytes() {
    return segment.sizeBytes();
  }

  /// Everything that was appended before is on the disk, synced, when it is complete. Holding the
  /// owner's lock.
  CompletableFuture<Void> flushed() {
    return durable().thenCompose(nothing -> segment.settle().thenRun(() -> {}));
  }

  private CompletableFuture<Void> durable() {
    Waiting mine = new Waiting(segment.endOffset(), new CompletableFuture<>());
    if (durableEnd >= mine.endOffset) {
      mine.durable.complete(null);
      return mine.durable;
    }
    waiting.add(mine);
    // It may have become durable before this one waited.
    onDurable(durableEnd);
    EmbeddedException failed = failure;
    if (failed != null) {
      mine.durable.completeExceptionally(failed);
    }
    return mine.durable;
  }

  @Override
  public void onDurable(long endOffset) {
    if (endOffset > durableEnd) {
      durableEnd = endOffset;
    }
    if (journaled != null) {
      journaled.written(endOffset);
    }
    for (Waiting first = waiting.peek();
        first != null && first.endOffset <= endOffset;
        first = waiting.peek()) {
      if (waiting.remove(first)) {
        first.durable.complete(null);
      }
    }
  }

  @Override
  public void onSpace() {
    LockSupport.unpark(roomWaiter);
  }

  @Override
  public void onFailed(StoreException cause) {
    failure = new EmbeddedException(Reason.FAILED, "the store failed: " + cause, -1, cause);
    for (Waiting each = waiting.poll(); each != null; each = waiting.poll()) {
      each.durable.completeExceptionally(failed());
    }
    LockSupport.unpark(roomWaiter);
  }
}
