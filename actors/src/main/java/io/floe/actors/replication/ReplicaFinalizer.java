package io.floe.actors.replication;

import io.floe.consensus.replication.core.ProducerState;
import io.floe.model.SegmentId;
import java.io.Serial;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/// Writes the footers that make this node's replicas immutable, and deletes replicas. Both run in
/// the background.
///
/// Thread-safety: any thread.
public interface ReplicaFinalizer {

  /// The producer state that the replicas keep in memory, so that [#finish] and the next writer
  /// need not read their segments.
  FollowedProducers followed();

  /// Truncates a replica at `endOffset` and writes its footer. The write is retried for as long as
  /// the disk is full.
  ///
  /// @param digest the chain digest that the replica must have at `endOffset`
  /// @param producerStateAtBase the producer state at the segment's base offset, if the store does
  ///   not keep it
  /// @return completes when the footer is durable. It fails with [Differs] if the replica does not
  ///   match the sealed segment, and otherwise with the cause of the store's failure
  CompletionStage<@Nullable Void> finish(
      SegmentId segment, long endOffset, long digest, byte @Nullable [] producerStateAtBase);

  /// Deletes a replica after its last reader has released it.
  void delete(SegmentId segment);

  /// The encoded producer state at an offset below which the partition has no records.
  static byte[] emptyTable(long offset) {
    ProducerState state = new ProducerState();
    state.passOver(offset);
    return state.encode();
  }

  /// The replica is incomplete, is damaged, or holds other data than the sealed segment.
  final class Differs extends Exception {
    @Serial private static final long serialVersionUID = 1;

    public Differs(String message) {
      super(message);
    }
  }
}
