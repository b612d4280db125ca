package io.floe.consensus.transaction;

import io.floe.model.PartitionId;
import io.floe.model.transaction.ProducerIdentity;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A request to a coordinator.
public sealed interface TransactionRequest {
  /// The connection of a caller whose requests cannot overtake each other.
  long NO_CONNECTION = 0;

  /// A request about a transactional id.
  sealed interface ForId extends TransactionRequest {
    String transactionalId();
  }

  /// InitProducerId. Answered with [TransactionAnswer.Identity].
  ///
  /// @param current the caller's identity if it only wants a new epoch (KIP-360)
  record Init(String transactionalId, int timeoutMillis, @Nullable ProducerIdentity current)
      implements ForId {}

  /// AddPartitionsToTxn or AddOffsetsToTxn. Answered with [TransactionAnswer.Included].
  record Add(
      String transactionalId,
      ProducerIdentity producer,
      long connection,
      List<PartitionId> partitions)
      implements ForId {
    public Add {
      partitions = List.copyOf(partitions);
    }
  }

  /// EndTxn. Answered with [TransactionAnswer.Identity].
  ///
  /// @param bumpsEpoch true for KIP-890's protocol
  record End(
      String transactionalId,
      ProducerIdentity producer,
      long connection,
      boolean isCommit,
      boolean bumpsEpoch)
      implements ForId {}

  /// A partition's question before a batch opens a transaction. Answered with
  /// [TransactionAnswer.Included].
  ///
  /// @param addsPartition true for KIP-890's protocol
  record Verify(
      String transactionalId,
      ProducerIdentity producer,
      PartitionId partition,
      boolean addsPartition)
      implements ForId {}

  /// A partition's question about a transaction that it has open. Answered with
  /// [TransactionAnswer.Resolved].
  record Resolve(long producerId, PartitionId partition) implements TransactionRequest {}
}
