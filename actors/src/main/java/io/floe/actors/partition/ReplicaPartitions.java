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
  private final MetadataFreshness freshness;
  private final Map<PartitionId, Replica> replicas = new ConcurrentHashMap<>();

  /// By last segment: that of which the end moves.
  private final Map<SegmentId, Replica> bySegment = new ConcurrentHashMap<>();

  public ReplicaPartitions(PartitionShared shared, ReadableEnds ends, MetadataFreshness freshness) {
    this.freshness = freshness;
    this.shared = shared;
    this.ends = ends;
    ends.onExposed(this::exposed);
  }

  /// Null also while the metadata is too old for the topic, which sends its readers to the writer.
  public @Nullable PartitionReplica get(PartitionId id) {
    Replica replica = replicas.get(id);
    return replica == null || replica.state.isStale()
        ? null
        : new PartitionReplica(replica.served, System.nanoTime() - replica.movedNanos);
  }

  private void exposed(SegmentId segment) {
    Replica replica = bySegment.get(segment);
    if (replica != null) {
      replica.follow();
    }
  }

  /// The metadata says this of a partition.
  void changed(PartitionId id, PartitionRecord record) {
    SegmentRecord last = record.last();
    boolean isFollower =
        last.replicas().contains(shared.replica())
            && !last.writer().node().equals(shared.self().node());
    if (!isFollower) {
      remove(id, false);
      return;
    }
    Replica replica = replicas.get(id);
    if (replica == null) {
      replica = new Replica(id, record);
      bySegment.put(last.id(), replica);
      replicas.put(id, replica);
      replica.follow();
    } else {
      SegmentId before = replica.last;
      bySegment.put(last.id(), replica);
      replica.changed(record);
      if (!before.equals(last.id())) {
        bySegment.remove(before);
      }
    }
  }

  /// @param isDeleted the topic is gone, not only this node's part in it
  void remove(PartitionId id, boolean isDeleted) {
    Replica replica = replicas.remove(id);
    if (replica == null) {
      return;
    }
    bySegment.remove(replica.last);
    if (isDeleted) {
      replica.state.deleted();
    } else {
      replica.state.moved();
    }
  }

  private final class Replica {
    private final PartitionState state;
    private final ServedPartition served;
    private volatile SegmentId last;
    private volatile long movedNanos = System.nanoTime();

    Replica(PartitionId id, PartitionRecord record) {
      state = new PartitionState(id, record, () -> freshness.isStale(id.topic()));
      served = ServedPartition.of(shared, state, null);
      last = record.last().id();
    }

    /// A chain is known before an end that lies in its last segment: readers look up in it.
    synchronized void changed(PartitionRecord record) {
      state.chainChanged(record);
      last = record.last().id();
      follow();
    }

    synchronized void follow() {
      ReadableEnds.Exposed exposed = ends.of(last);
      if (exposed != null && exposed.endOffset() > state.highWatermark()) {
        long end = exposed.endOffset();
        state.transactions().replicaHolds(exposed.transactionalEnd(), exposed.recoveredEnd());
        state.durableHere(end);
        state.highWatermarkAdvanced(end);
        movedNanos = System.nanoTime();
      }
    }
  }
}
