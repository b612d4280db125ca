package io.floe.simulation.cluster.bug;

/// A bug that a run with compaction is told to plant, to show that its checkers catch it.
public enum CompactionBug {
  NONE,
  /// A target counts as a holder while it still copies.
  COMMIT_BEFORE_SYNC,
  /// A starting node deletes the output of a pending rewrite.
  PENDING_OUTPUT_CLEANED_AS_ORPHAN,
  /// A pass goes on after another pass has committed a step.
  GENERATION_IGNORED,
  /// A pass commits its steps from right to left.
  GROUPS_OUT_OF_ORDER,
  ABORTED_RECORD_SUPERSEDES,
  TOMBSTONE_AGED_BY_ITS_TIMESTAMP,
  /// A tombstone expires although it is the partition's last record.
  LAST_RECORD_EXPIRES,
  /// The metadata gives an output the epoch of its last input.
  NEWEST_EPOCH,
  /// A node rebuilds the producer state from the batches of a rewritten segment.
  PRODUCER_STATE_REPLAYED_FROM_OUTPUT
}
