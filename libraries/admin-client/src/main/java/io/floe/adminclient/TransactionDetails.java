package io.floe.adminclient;

import java.util.List;

/// A transactional id and its open transaction, if it has one.
///
/// @param partitions those that still need a marker, in order
public record TransactionDetails(
    TransactionSummary summary, int producerEpoch, long timeoutMillis, List<Partition> partitions) {
  public TransactionDetails {
    partitions = List.copyOf(partitions);
  }

  /// A partition of a transaction.
  public record Partition(String topic, int index) {}
}
