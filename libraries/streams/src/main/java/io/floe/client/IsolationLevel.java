package io.floe.client;

/// Which records of transactions a source emits. It never emits their markers.
public enum IsolationLevel {
  /// Records of committed transactions, and records outside transactions. The source waits at the
  /// first record of an open transaction.
  READ_COMMITTED,
  /// Also records of open and aborted transactions.
  READ_UNCOMMITTED
}
