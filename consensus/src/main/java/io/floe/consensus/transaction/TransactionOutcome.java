package io.floe.consensus.transaction;

/// How a transaction was decided.
public enum TransactionOutcome {
  COMMITTED,
  /// Aborted at its producer's request.
  ABORTED,
  /// Aborted because it outlived its timeout.
  TIMED_OUT,
  /// Aborted by InitProducerId.
  FENCED
}
