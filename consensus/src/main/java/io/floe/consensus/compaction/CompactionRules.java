package io.floe.consensus.compaction;

import java.util.List;

/// Rules of the cores in this package. Only the simulator overrides them, to show that its checkers
/// catch a broken rule.
///
/// Thread-safety: immutable.
public class CompactionRules {
  /// The rules of the protocol.
  public static final CompactionRules SAFE = new CompactionRules();

  protected CompactionRules() {}

  /// Whether a target counts as a holder: only once it has synced the output (I28).
  protected boolean isHolder(CopyReport report) {
    return report.status() == CopyReport.Status.HELD;
  }

  /// The generation that a pass expects. Its scan says nothing about another pass's results.
  protected long expectedGeneration(long known, long current) {
    return known;
  }

  /// The leftmost step: a tombstone or a marker may go only after the records before it (I27).
  protected CompactionPlan.Step nextStep(List<CompactionPlan.Step> steps) {
    return steps.getFirst();
  }

  /// A tombstone's age counts from the time at which it became clean (I26).
  protected long tombstonesExpiredBelow(PassScope scope) {
    return scope.tombstonesExpiredBelow();
  }

  /// A restore point of a tiered topic could otherwise lack both values of a key.
  protected boolean staysWithinUploads() {
    return true;
  }
}
