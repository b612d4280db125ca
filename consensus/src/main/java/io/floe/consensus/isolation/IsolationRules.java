package io.floe.consensus.isolation;

/// The rules of committed reads. Only the simulator overrides them, to show that its checkers catch
/// a broken rule.
///
/// Thread-safety: immutable.
public class IsolationRules {
  /// The rules of the protocol.
  public static final IsolationRules SAFE = new IsolationRules();

  protected IsolationRules() {}

  /// Whether a marker lets the last stable offset pass its transaction. One that is not committed
  /// can still be lost.
  protected boolean isFinal(long markerOffset, long highWatermark) {
    return markerOffset < highWatermark;
  }

  /// Whether the oldest open transaction is forgotten when this many are open.
  protected boolean evictsOpenTransaction(int openCount) {
    return false;
  }

  /// Whether transactions that are open at a segment's end are looked up in later segments.
  protected boolean searchesLaterLists() {
    return true;
  }

  /// Whether a read goes on without a list that it needs.
  protected boolean readsMissingListAsEmpty() {
    return false;
  }
}
