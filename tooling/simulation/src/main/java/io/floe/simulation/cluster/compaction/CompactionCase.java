package io.floe.simulation.cluster.compaction;

import io.floe.simulation.cluster.ClusterSimulation;

/// What a run with compaction can go through. A set of runs that lacks one proves nothing about it.
public enum CompactionCase {
  PASS_FINISHED,
  PASS_INTERRUPTED,
  PASS_FAILED,
  PASS_BY_DIRTY_RATIO,
  PASS_BY_MAX_LAG,
  PASS_FOR_EXPIRED_TOMBSTONES,
  PASS_OF_A_QUIET_PARTITION,
  PASS_REQUESTED,
  ROLL_FOR_COMPACTION,
  CLEAN_OFFSET_ADVANCED_ALONE,
  REWRITE_COMMITTED,
  /// Of those, the ones that were committed while faults still happened.
  REWRITE_COMMITTED_UNDER_FAULTS,
  REWRITE_CANCELLED,
  REWRITE_CANCELLED_BY_A_TRIM,
  REWRITE_CANCELLED_BY_A_RESTART,
  REWRITE_CANCELLED_BY_NEW_SETTINGS,
  /// A rewrite took the place of a pending one.
  REWRITE_SUPERSEDED,
  STEP_REFUSED,
  COMMIT_OUTCOME_UNKNOWN,
  COMMITTED_WITHOUT_A_TARGET,
  /// A holder restarted between its report and the commit.
  PENDING_OUTPUT_KEPT_AT_STARTUP,
  TARGET_HAD_NO_SPACE,
  SEGMENTS_MERGED,
  EPOCHS_MERGED,
  OUTPUT_REWRITTEN_AGAIN,
  OUTPUT_REPAIRED,
  RECORD_SUPERSEDED,
  TOMBSTONE_EXPIRED,
  /// Of those, the ones that expired while faults still happened.
  TOMBSTONE_EXPIRED_UNDER_FAULTS,
  /// A node started with a value on its disk whose tombstone has expired.
  NODE_RETURNED_WITH_A_DELETED_KEY,
  READER_FINISHED,
  /// A step was committed between a reader's first and last read, and its values were checked.
  READER_OVERTAKEN_BY_A_STEP,
  /// A reader took longer than `delete.retention.ms`, so it may have missed a deletion.
  READER_TOO_SLOW,

  // Of runs with transactions.
  ABORTED_RECORD_REMOVED,
  COMMITTED_RECORD_MADE_PLAIN,
  MARKER_REMOVED,
  TRANSACTION_OPEN_AT_THE_END_OF_AN_OUTPUT;

  /// Whether a hundred runs of this kind are expected to reach it.
  public boolean isExpectedOf(ClusterSimulation.Special special) {
    return switch (this) {
      case ABORTED_RECORD_REMOVED,
          COMMITTED_RECORD_MADE_PLAIN,
          MARKER_REMOVED,
          TRANSACTION_OPEN_AT_THE_END_OF_AN_OUTPUT ->
          special == ClusterSimulation.Special.TRANSACTIONS;
      case REWRITE_SUPERSEDED,
          COMMITTED_WITHOUT_A_TARGET,
          PENDING_OUTPUT_KEPT_AT_STARTUP,
          TARGET_HAD_NO_SPACE,
          OUTPUT_REPAIRED,
          NODE_RETURNED_WITH_A_DELETED_KEY ->
          special != ClusterSimulation.Special.SINGLE_REPLICA;
      default -> true;
    };
  }
}
