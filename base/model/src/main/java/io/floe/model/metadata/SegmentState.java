package io.floe.model.metadata;

import io.floe.model.NodeId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Where a segment is in its life: `OPEN → SEALING → SEALED`, or `OPEN → SEALED` by a planned roll.
/// Never back.
public sealed interface SegmentState {

  /// The writer appends.
  record Open() implements SegmentState {}

  /// A sealer fences the replicas.
  ///
  /// @param attempt number of the try, 1 or more; only the highest counts
  record Sealing(long attempt, NodeId sealer) implements SegmentState {}

  /// Immutable.
  ///
  /// @param endOffset first offset after the segment (L)
  /// @param digest chain digest of all its batches
  /// @param replicas stores that hold all of it
  /// @param damaged true when a range below the end is known to be unreadable on every copy: reads
  ///   there are an error, never a gap
  /// @param revision how often `replicas` has changed from feature level 5 on
  /// @param remote null unless it is in the object store. Then `replicas` may be empty
  record Sealed(
      long endOffset,
      long digest,
      List<ReplicaId> replicas,
      boolean damaged,
      int revision,
      @Nullable RemoteSegment remote)
      implements SegmentState {
    public Sealed {
      replicas = List.copyOf(replicas);
    }

    /// A segment without an object.
    public Sealed(
        long endOffset, long digest, List<ReplicaId> replicas, boolean damaged, int revision) {
      this(endOffset, digest, replicas, damaged, revision, null);
    }

    /// A segment that is still on the replicas that it was sealed with.
    public Sealed(long endOffset, long digest, List<ReplicaId> replicas, boolean damaged) {
      this(endOffset, digest, replicas, damaged, 0);
    }

    public Sealed withRemote(@Nullable RemoteSegment other) {
      return new Sealed(endOffset, digest, replicas, damaged, revision, other);
    }

    /// The segment after it has lost its replicas on purpose.
    public Sealed evicted() {
      return new Sealed(endOffset, digest, List.of(), damaged, revision + 1, remote);
    }

    /// Whether only the object store has it.
    public boolean isEvicted() {
      return remote != null && replicas.isEmpty();
    }

    /// Whether an object can stand in for the replicas.
    public boolean hasIntactObject() {
      return remote != null && !remote.isDamaged();
    }

    /// Whether all of it is gone once its replicas are. A damaged archive still has most segments.
    public boolean isLostWithReplicas() {
      return remote == null || (remote instanceof RemoteSegment.Uploaded && remote.isDamaged());
    }

    /// Refusals quote this text and are stored, so it must not change below feature level 5.
    @Override
    public String toString() {
      return "Sealed[endOffset="
          + endOffset
          + ", digest="
          + digest
          + ", replicas="
          + replicas
          + ", damaged="
          + damaged
          + (revision == 0 ? "" : ", revision=" + revision)
          + (remote == null ? "" : ", object=" + remote.key())
          + "]";
    }
  }
}
