package io.floe.model.transaction;

/// The state of a transactional id, as in Kafka.
public enum TransactionState {
  EMPTY("Empty"),
  ONGOING("Ongoing"),
  PREPARE_COMMIT("PrepareCommit"),
  PREPARE_ABORT("PrepareAbort"),
  COMPLETE_COMMIT("CompleteCommit"),
  COMPLETE_ABORT("CompleteAbort");

  private final String label;

  TransactionState(String label) {
    this.label = label;
  }

  /// Kafka's name for it.
  public String label() {
    return label;
  }

  /// Whether a transaction has begun and not all of its markers are committed.
  public boolean isOpen() {
    return this == ONGOING || this == PREPARE_COMMIT || this == PREPARE_ABORT;
  }
}
