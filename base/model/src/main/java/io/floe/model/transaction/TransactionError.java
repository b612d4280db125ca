package io.floe.model.transaction;

/// Why a transactional request was refused. The names are those of Kafka's errors.
public enum TransactionError {
  /// The coordinator is being replaced, or did not answer in time. The request may have taken
  /// effect.
  COORDINATOR_NOT_AVAILABLE(true),
  COORDINATOR_LOAD_IN_PROGRESS(true),
  NOT_COORDINATOR(true),
  /// The previous transaction's markers are still being written.
  CONCURRENT_TRANSACTIONS(true),
  /// A topic or partition is not in the coordinator's metadata.
  UNKNOWN_TOPIC_OR_PARTITION(true),
  /// The older protocol's EndTxn came over an older connection than the one that began the
  /// transaction. The listener closes that connection. Kafka has no such error.
  STALE_CONNECTION(true),
  /// A newer epoch of the producer exists.
  PRODUCER_FENCED(false),
  /// The transactional id is unknown, or has another producer id.
  INVALID_PRODUCER_ID_MAPPING(false),
  /// The request does not fit the transaction's state, or the partition is not part of it.
  INVALID_TXN_STATE(false),
  INVALID_TRANSACTION_TIMEOUT(false),
  INVALID_REQUEST(false),
  /// The coordinator has too many transactional ids, or the transaction too many partitions.
  POLICY_VIOLATION(false),
  /// The cluster's feature level has no transactions.
  UNSUPPORTED_VERSION(false);

  private final boolean isRetriable;

  TransactionError(boolean isRetriable) {
    this.isRetriable = isRetriable;
  }

  /// Whether the same request may succeed later.
  public boolean isRetriable() {
    return isRetriable;
  }
}
