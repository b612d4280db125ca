package io.floe.api.transaction;

import io.floe.model.PartitionId;
import io.floe.model.transaction.ProducerIdentity;
import io.floe.model.transaction.Resolution;
import java.util.concurrent.CompletionStage;

/// What a partition's leader asks transaction coordinators. Every answer was true, at a coordinator
/// that had not been replaced, at some moment after the call.
///
/// Thread-safety and errors: as for [Transactions]. A call is not repeated, and ends within
/// seconds.
public interface Verifier {
  /// Confirms that the producer's ongoing transaction contains the partition.
  ///
  /// @return the transaction's number
  CompletionStage<Integer> verify(
      TransactionalWrite write, ProducerIdentity producer, PartitionId partition);

  /// What became of the transaction that this producer id has open in the partition.
  CompletionStage<Resolution> resolve(long producerId, PartitionId partition);
}
