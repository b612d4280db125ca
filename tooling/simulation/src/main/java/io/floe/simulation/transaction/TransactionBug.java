package io.floe.simulation.transaction;

/// A bug that a simulation plants in a core of transactions, to show that its checkers catch it.
public enum TransactionBug {
  NONE,
  MARKER_BEFORE_PREPARE_COMMITS,
  VERIFICATION_WITHOUT_LEADERSHIP_CHECK,
  /// A new coordinator sends no markers for the decided transactions that it loads.
  PREPARE_NOT_RESENT,
  VERIFICATION_SURVIVES_A_MARKER,
  /// A marker closes whichever transaction its producer has open.
  NUMBER_IGNORED,
  /// A marker is acknowledged and not written if the open transaction has another number, or none.
  MISMATCH_ACKNOWLEDGED,
  STALE_ANSWER_ABORTS_THE_NEXT_TRANSACTION,
  LSO_ADVANCED_BY_AN_UNCOMMITTED_MARKER,
  OPEN_TRANSACTION_EVICTED,
  LATER_OUTCOME_LISTS_IGNORED,
  MISSING_LIST_READ_AS_EMPTY,
  /// A key's committed and pending offsets go into separate batches of a checkpoint.
  CHECKPOINT_SPLITS_A_KEY
}
