package io.floe.consensus.transaction;

import io.floe.model.transaction.ProducerIdentity;
import io.floe.model.transaction.Resolution;
import io.floe.model.transaction.TransactionError;

/// A coordinator's answer to a [TransactionRequest].
public sealed interface TransactionAnswer {
  /// The identity for the producer's next transaction.
  record Identity(ProducerIdentity producer) implements TransactionAnswer {}

  /// The partitions are part of the ongoing transaction with this number.
  record Included(int number) implements TransactionAnswer {}

  record Resolved(Resolution resolution) implements TransactionAnswer {}

  record Refused(TransactionError error, String message) implements TransactionAnswer {}
}
