package io.floe.storage;

import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/// A segment that is being appended to, on this store: by its writer, by a follower with what the
/// writer sent, or, once it is fenced, by recovery writes.
///
/// Thread-safety: [#reserve], [#append] and their counterparts for recovery belong to one writer at
/// a time (calls may come from different threads when something else orders them, as an actor
/// does); the getters and [#unsyncedSlice] may be called from any thread.
public interface OpenSegment {

  /// Whether a batch finds room.
  enum Space {
    /// The next `sizeBytes` can be appended now.
    READY,
    /// The segment is being made ready, or too many bytes wait for the disk;
    /// [DurabilityListener#onSpace] tells when to ask again.
    PREPARING,
    /// The disk is full; [DurabilityListener#onSpace] tells when it no longer is.
    NO_SPACE,
    /// The store failed or is closed; or this segment takes no such writes any more: it was sealed
    /// or deleted, or it is fenced (for [#reserve]), or it is not, or by a higher attempt (for
    /// [#reserveRecovery]).
    FAILED
  }

  SegmentSpec spec();

  /// Asks for room, before an offset is assigned. Never blocks.
  Space reserve(int sizeBytes);

  /// Lets this segment use the space that a store holds back on a nearly full disk. It is for the
  /// few records without which nothing can be deleted or recovered.
  default void allowReserve() {}

  /// Gives back what was reserved and is not going to be appended: until then the segment stays
  /// ready for it, with its last block in memory, however long it is idle.
  void giveBack();

  /// Takes one batch or several consecutive ones: copies their bytes once, stamps base offsets and
  /// epoch into the copy and queues it for the next group, as one. Batches that the writer stamped
  /// come out as they are, so [#digest()] is then what the writer's frame says. CRCs are not looked
  /// at: see [BatchRun]. Needs a [Space#READY] of at least that size before. If the segment was
  /// fenced, sealed or deleted, or the store failed since, the batches are dropped and never become
  /// durable.
  ///
  /// @param batches whole batches between position and limit, by their own base offsets each where
  ///   the one before it ends; not modified; may be reused at once
  /// @param baseOffset must be [#endOffset()]
  void append(ByteBuffer batches, long baseOffset);

  /// As [#reserve], for recovery writes of an attempt.
  Space reserveRecovery(long attempt, int sizeBytes);

  /// As [#append], for what a sealer sends to a fenced replica. Needs [#reserveRecovery] before.
  ///
  /// @return false when nothing was taken: the segment is not fenced, or by a higher attempt, or by
  ///   one that is unknown; or it was sealed or deleted, or the store failed
  boolean appendRecovery(long attempt, ByteBuffer batches, long baseOffset);

  /// Whole batches from an offset on, appended but perhaps not durable, without touching the disk.
  ///
  /// @param fromOffset a batch boundary, at most [#endOffset()]
  /// @param maxBytes bound on the slice; the first batch is whole even if larger
  /// @return null when they are not (or no longer) in memory, or the segment is closed: then
  ///   durable ones are read by [SegmentReads#read], on a thread that may block, with their digest
  ///   by [SegmentReads#digestAt]. An empty slice at the end.
  /// @throws IllegalArgumentException when `fromOffset` lies outside of the segment or is known not
  ///   to be a boundary
  @Nullable TailSlice unsyncedSlice(long fromOffset, int maxBytes);

  /// First offset not yet appended.
  long endOffset();

  /// First offset not yet durable.
  long durableEnd();

  /// Bytes appended so far.
  long sizeBytes();

  /// Chain digest of everything below [#endOffset()].
  long digest();

  /// Completes when everything below [#durableEnd()] is synced: at once, unless the segment is
  /// synced later.
  default CompletionStage<?> settle() {
    return CompletableFuture.completedFuture(null);
  }

  /// Its fence, perhaps not durable yet; null while it takes normal appends.
  @Nullable Fence fence();
}
