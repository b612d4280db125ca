package io.floe.consensus.transaction;

/// Rules of [TransactionCore]. Only the simulator overrides them, to show that its checkers catch a
/// broken rule.
///
/// Thread-safety: immutable.
public class TransactionRules {
  /// The rules of the protocol.
  public static final TransactionRules SAFE = new TransactionRules();

  protected TransactionRules() {}

  /// Whether markers wait until their decision is committed (I21).
  protected boolean markersAwaitCommit() {
    return true;
  }

  /// Whether a verification that changes nothing waits for a leadership check (I24).
  protected boolean verificationChecksLeadership() {
    return true;
  }

  /// Whether a new coordinator sends the markers of the decided transactions that it loads.
  protected boolean resendsMarkersAfterLoad() {
    return true;
  }
}
