package io.floe.consensus.replication.core;

/// Rules of [TransactionGate]. Only tests and the simulator override them, to show that their
/// checkers catch a broken rule.
///
/// Thread-safety: immutable.
public class TransactionGateRules {
  /// The rules of the protocol.
  public static final TransactionGateRules SAFE = new TransactionGateRules();

  protected TransactionGateRules() {}

  /// Whether a marker voids its producer's pending and unused verifications (I24).
  protected boolean markerVoidsVerification() {
    return true;
  }

  /// Whether a marker belongs to the open transaction (I21).
  protected boolean isSameTransaction(int openNumber, int markerNumber) {
    return openNumber == markerNumber;
  }

  /// Whether a marker is acknowledged although the open transaction has another number, or none yet
  /// (I24).
  protected boolean acknowledgesMismatch() {
    return false;
  }

  /// Whether an answer about a transaction that has ended since is dropped (I21).
  protected boolean dropsOvertakenAnswer() {
    return true;
  }
}
