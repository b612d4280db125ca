package io.floe.actors.partition;

import io.floe.actors.replication.ReadableEnds;
import io.floe.api.log.PartitionReplica;
import io.floe.model.PartitionId;
import io.floe.model.SegmentId;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.SegmentRecord;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// The partitions that other nodes write and this node has a replica of, for readers nearby.
///
/// Sealed segments are committed as a whole. Of the last segment a reader sees what its replica
/// here exposes: below the high watermark that it was told, and durable here (I10, [ReadableEnds]).
/// So what is read here was committed, and may only be older than what the writer has.
///
/// Thread-safety: the guardian changes, replicas tell their progress on any thread, everybody
/// reads.
public final class ReplicaPartitions {
  private final PartitionShared shared;
  private final ReadableEnds ends;
  private final Map<PartitionId, Copy> copies = new ConcurrentHashMap<>();

  /// By last segment: that of which the end moves.
  private final Map<SegmentId, Copy> bySegment = new ConcurrentHashMap<>();

  public ReplicaPartitions(PartitionShared shared, ReadableEnds ends) {
    this.shared = shared;
    this.ends = ends;
    ends.onExposed(this::exposed);
  }

  public @Nullable PartitionReplica get(PartitionId id) {
    Copy copy = copies.get(id);
    return copy == null
        ? null
        : new PartitionReplica(copy.served, System.nanoTime() - copy.movedNanos);
  }

  private void exposed(SegmentId segment) {
    Copy copy = bySegment.get(segment);
    if (copy != null) {
      copy.follow();
    }
  }

  /// The metadata says this of a partition.
  void changed(PartitionId id, PartitionRecord record) {
    SegmentRecord last = record.last();
    boolean isCopy =
        last.replicas().contains(shared.replica())
            && !last.writer().node().equals(shared.self().node());
    if (!isCopy) {
      remove(id, false);
      return;
    }
    Copy copy = copies.get(id);
    if (copy == null) {
      copy = new Copy(id, record);
      bySegment.put(last.id(), copy);
      copies.put(id, copy);
      copy.follow();
    } else {
      SegmentId before = copy.last;
      bySegment.put(last.id(), copy);
      copy.changed(record);
      if (!before.equals(last.id())) {
        bySegment.remove(before);
      }
    }
  }

  /// @param isDeleted the topic is gone, not only this node's part in it
  void remove(PartitionId id, boolean isDeleted) {
    Copy copy = copies.remove(id);
    if (copy == null) {
      return;
    }
    bySegment.remove(copy.last);
    if (isDeleted) {
      copy.served.gone();
    } else {
      copy.served.moved();
    }
  }

  private final class Copy {
    private final ServedPartition served;
    private volatile SegmentId last;
    private volatile long movedNanos = System.nanoTime();

    Copy(PartitionId id, PartitionRecord record) {
      served =
          new ServedPartition(
              id,
              record,
              shared.store().reads(),
              shared.plane() == null
                  ? null
                  : new PeerSegmentSource(shared.plane(), shared.replica()),
              shared.onDamaged(),
              0);
      last = record.last().id();
    }

    /// A chain is known before an end that lies in its last segment: readers look up in it.
    synchronized void changed(PartitionRecord record) {
      served.chainChanged(record);
      last = record.last().id();
      follow();
    }

    synchronized void follow() {
      long end = ends.of(last, -1);
      if (end > served.highWatermark()) {
        served.durableHere(end);
        served.highWatermarkAdvanced(end);
        movedNanos = System.nanoTime();
      }
    }
  }
}
