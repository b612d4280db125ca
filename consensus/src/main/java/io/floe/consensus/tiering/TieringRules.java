package io.floe.consensus.tiering;

import io.floe.consensus.metadata.core.TieringCommandRules;

/// Rules of this package. Only the simulator overrides them, to show that its checks catch a broken
/// rule.
///
/// Thread-safety: immutable.
public class TieringRules extends TieringCommandRules {
  /// The rules of the protocol.
  public static final TieringRules SAFE = new TieringRules();

  protected TieringRules() {}

  /// Group offsets are exported before the partitions are flushed, so none is ahead of the records.
  protected boolean exportsOffsetsFirst() {
    return true;
  }

  /// Pins are listed after the sweep's point, which a restore compares its own with.
  protected boolean listsPinsAfterPoint() {
    return true;
  }

  /// What an unreadable page lists is unknown, so nothing may be deleted.
  protected boolean stopsAtUnreadablePage() {
    return true;
  }

  /// A sweep that has not seen a pin may already be deleting what it names.
  protected boolean confirmsPin() {
    return true;
  }

  /// A transaction that is open when a flush begins may already have been acknowledged.
  protected boolean awaitsOpenTransactions() {
    return true;
  }

  /// An object may have been lost or damaged since its upload.
  protected boolean evictsOnlyIntact() {
    return true;
  }
}
