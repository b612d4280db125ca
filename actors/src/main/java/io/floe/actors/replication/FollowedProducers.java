package io.floe.actors.replication;

import io.floe.consensus.replication.core.ReplicaProducers;
import io.floe.model.SegmentId;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// The [ReplicaProducers] of the segments that this node follows, from a replica's first batch
/// until its footer is durable. Footers and new writers ask here before they replay a segment, and
/// a follower of the next segment before it asks that segment's writer.
///
/// All segments share one memory budget. A segment that would exceed it drops its state, which only
/// costs a replay at its seal.
///
/// Thread-safety: any thread.
public final class FollowedProducers {
  /// The heap that a producer takes. Open transactions and outcomes take less.
  private static final int ENTRY_BYTES = 350;

  private static final int HEAP_SHARE = 16;

  private final Map<SegmentId, Followed> segments = new ConcurrentHashMap<>();
  private final AtomicLong entries = new AtomicLong();
  private final long entriesMax;

  public FollowedProducers() {
    this(Runtime.getRuntime().maxMemory() / HEAP_SHARE / ENTRY_BYTES);
  }

  FollowedProducers(long entriesMax) {
    this.entriesMax = entriesMax;
  }

  /// Starts to follow a segment whose replica is empty. The caller must close the result.
  public Followed follow(SegmentId segment, long baseOffset, byte[] stateAtBase) {
    Followed followed = new Followed(segment, new ReplicaProducers(stateAtBase, baseOffset));
    followed.charge();
    segments.put(segment, followed);
    return followed;
  }

  /// The stored form of the producer state at `endOffset`; null unless a followed replica ends
  /// there.
  public byte @Nullable [] encodeAt(SegmentId segment, long endOffset) {
    Followed followed = segments.get(segment);
    return followed == null ? null : followed.encodeAt(endOffset);
  }

  /// See [ReplicaProducers#encodeForSuccessor].
  byte @Nullable [] encodeForSuccessor(SegmentId predecessor, long baseOffset) {
    Followed followed = segments.get(predecessor);
    return followed == null ? null : followed.encodeForSuccessor(baseOffset);
  }

  /// The state of one segment.
  public final class Followed {
    private final SegmentId segment;
    private final ReplicaProducers producers;
    private int charged;

    private Followed(SegmentId segment, ReplicaProducers producers) {
      this.segment = segment;
      this.producers = producers;
    }

    /// See [ReplicaProducers#append(ByteBuffer)].
    public synchronized void append(ByteBuffer batches) {
      producers.append(batches);
      charge();
    }

    private synchronized byte @Nullable [] encodeAt(long endOffset) {
      return producers.encodeAt(endOffset);
    }

    private synchronized byte @Nullable [] encodeForSuccessor(long baseOffset) {
      return producers.encodeForSuccessor(baseOffset);
    }

    /// Frees the state. Idempotent.
    public synchronized void close() {
      segments.remove(segment, this);
      producers.drop();
      charge();
    }

    private synchronized void charge() {
      int added = producers.entries() - charged;
      if (added == 0) {
        return;
      }
      charged += added;
      if (entries.addAndGet(added) > entriesMax && added > 0) {
        producers.drop();
        charge();
      }
    }
  }
}
