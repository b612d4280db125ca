package io.floe.model.transaction;

import io.floe.model.PartitionId;
import java.util.List;

/// A transactional id as its coordinator knows it.
///
/// @param startMillis when the latest transaction began, or -1
/// @param partitions those of the open transaction that still need a marker
public record TransactionDescription(
    String transactionalId,
    ProducerIdentity producer,
    TransactionState state,
    int timeoutMillis,
    long startMillis,
    List<PartitionId> partitions) {
  public TransactionDescription {
    partitions = List.copyOf(partitions);
  }
}
