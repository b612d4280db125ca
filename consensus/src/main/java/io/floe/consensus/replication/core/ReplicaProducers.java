package io.floe.consensus.replication.core;

import io.floe.consensus.replication.message.SegmentDescription;
import io.floe.model.SegmentId;
import io.floe.model.batch.BatchHeader;
import io.floe.model.batch.BatchInfo;
import io.floe.model.batch.MarkerBatch;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.SegmentRecord;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/// The producer state at the accepted end of a follower's replica. It takes each batch as the
/// replica does, so a seal at that end needs no replay of the segment.
///
/// It is a cache: it gives exactly what a replay gives (I18), or nothing. Whatever it cannot follow
/// makes it drop the state for good, and the caller then replays the segment.
///
/// Thread-safety: none.
public final class ReplicaProducers {
  private @Nullable ProducerState state;

  /// @param stateAtBase in its stored form; anything but the state at `baseOffset` is ignored
  public ReplicaProducers(byte[] stateAtBase, long baseOffset) {
    state = decode(stateAtBase, baseOffset);
  }

  private static @Nullable ProducerState decode(byte[] bytes, long baseOffset) {
    ProducerState decoded;
    try {
      decoded = ProducerState.decode(bytes);
    } catch (IllegalArgumentException e) {
      // The replay meets the same bytes, and reports them.
      return null;
    }
    decoded.beginSegment();
    return decoded.endOffset() == baseOffset ? decoded : null;
  }

  /// Takes the verified batches between the buffer's position and limit. Reads only their headers,
  /// and markers.
  public void append(ByteBuffer batches) {
    for (int at = batches.position();
        state != null && at < batches.limit();
        at += BatchHeader.sizeBytes(batches, at)) {
      if (BatchHeader.isControl(batches, at) && !MarkerBatch.isIntact(batches, at)) {
        drop();
      } else {
        append(BatchInfo.of(batches, at), BatchHeader.baseOffset(batches, at));
      }
    }
  }

  /// Takes one batch.
  public void append(BatchInfo batch, long baseOffset) {
    if (state != null && state.endOffset() == baseOffset) {
      state.replay(batch, baseOffset);
    } else {
      drop();
    }
  }

  /// The stored form of the state at `endOffset`; null unless the replica ends there.
  public byte @Nullable [] encodeAt(long endOffset) {
    return state != null && state.endOffset() == endOffset ? state.encode() : null;
  }

  /// The stored form of the state with which a successor at `baseOffset` begins; null unless the
  /// replica ends there.
  public byte @Nullable [] encodeForSuccessor(long baseOffset) {
    byte[] atEnd = encodeAt(baseOffset);
    ProducerState atBase = atEnd == null ? null : decode(atEnd, baseOffset);
    return atBase == null ? null : atBase.encode();
  }

  /// The segment whose replicas can give [#encodeForSuccessor] for `segment`, or null. It must be
  /// sealed exactly at the base: a fenced replica may end there with records that the seal dropped.
  public static @Nullable SegmentId predecessor(MetadataState state, SegmentDescription segment) {
    PartitionRecord partition = state.partition(segment.partition());
    int index = partition == null ? -1 : partition.indexOf(segment.id());
    if (partition == null || index < 1) {
      return null;
    }
    SegmentRecord before = partition.chain().get(index - 1);
    return before.sealed().endOffset() == segment.baseOffset() ? before.id() : null;
  }

  /// How many producers, open transactions and outcomes it holds.
  public int entries() {
    return state == null ? 0 : state.producerCount() + state.outcomes().entries();
  }

  /// Frees the state.
  public void drop() {
    state = null;
  }
}
