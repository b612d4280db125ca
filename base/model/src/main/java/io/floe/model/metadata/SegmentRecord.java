package io.floe.model.metadata;

import io.floe.model.SegmentId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// One segment of a partition's chain.
///
/// @param epoch tenure number of its writer, unique in the cluster and increasing
/// @param baseOffset its first offset (B)
/// @param replicas stores that hold it while it is open; never changes
/// @param ackQuorum how many of them must have synced a record before it is acknowledged (Qa)
/// @param rewritten null unless the segment is the output of a rewrite. Its epoch is then that of
///   its oldest input, its batches may have later ones, and offsets may have no record
public record SegmentRecord(
    SegmentId id,
    int epoch,
    long baseOffset,
    WriterId writer,
    List<ReplicaId> replicas,
    int ackQuorum,
    SegmentState state,
    @Nullable RecordAges rewritten) {
  public SegmentRecord {
    replicas = List.copyOf(replicas);
    if (baseOffset < 0 || epoch < 0 || ackQuorum < 1 || ackQuorum > replicas.size()) {
      throw new IllegalArgumentException(
          "segment "
              + id
              + ": base "
              + baseOffset
              + ", epoch "
              + epoch
              + ", ack quorum "
              + ackQuorum
              + " of "
              + replicas.size());
    }
  }

  /// A segment that a writer appends to.
  public SegmentRecord(
      SegmentId id,
      int epoch,
      long baseOffset,
      WriterId writer,
      List<ReplicaId> replicas,
      int ackQuorum,
      SegmentState state) {
    this(id, epoch, baseOffset, writer, replicas, ackQuorum, state, null);
  }

  public SegmentRecord withState(SegmentState other) {
    return new SegmentRecord(id, epoch, baseOffset, writer, replicas, ackQuorum, other, rewritten);
  }

  /// Qr = R − Qa + 1: so many fenced replicas include one of every ack quorum.
  public int recoveryQuorum() {
    return replicas.size() - ackQuorum + 1;
  }

  public boolean isRewritten() {
    return rewritten != null;
  }

  /// The stores that hold it now: its final replicas once it is sealed.
  public List<ReplicaId> holders() {
    return state instanceof SegmentState.Sealed sealed ? sealed.replicas() : replicas;
  }

  /// Errors: `ClassCastException` unless it is sealed.
  public SegmentState.Sealed sealed() {
    return (SegmentState.Sealed) state;
  }

  /// Null unless it is in the object store.
  public @Nullable RemoteSegment remote() {
    return state instanceof SegmentState.Sealed sealed ? sealed.remote() : null;
  }

  public boolean isEvicted() {
    return state instanceof SegmentState.Sealed sealed && sealed.isEvicted();
  }

  /// Whether this entry stands for many evicted segments. It then has the id of the newest and the
  /// epoch of the oldest, and forced gaps may lie inside it.
  public boolean isArchive() {
    return remote() instanceof RemoteSegment.Archived;
  }

  public boolean isSealed() {
    return state instanceof SegmentState.Sealed;
  }
}
