package io.floe.simulation.transaction;

/// What runs with transactions must go through. A set of runs that never reaches one of these
/// proves nothing about it.
public enum TransactionCase {
  COMMITTED_WITH_KIP_890,
  COMMITTED_WITH_THE_OLDER_PROTOCOL,
  ABORTED_BY_ITS_PRODUCER,
  ABORTED_BY_ITS_TIMEOUT,
  ABORTED_BY_A_NEW_PRODUCER,
  ZOMBIE_FENCED,
  EPOCH_EXHAUSTED,
  TRANSACTIONAL_ID_EXPIRED,
  TRANSACTIONAL_ID_EVICTED,
  END_FROM_A_STALE_CONNECTION,

  CALL_LOST,
  CALL_LATE,
  CALL_REPEATED,
  CALL_TO_A_DEPOSED_LEADER,

  COORDINATOR_LOADED_AN_ONGOING_TRANSACTION,
  COORDINATOR_LOADED_A_DECISION,
  COORDINATOR_LOADED_FROM_A_CHECKPOINT,

  BATCH_HELD,
  BATCH_NOT_VERIFIED,
  MARKER_HELD,
  MARKER_REFUSED,
  /// A marker with an old epoch was acknowledged without being written.
  MARKER_SKIPPED,
  MARKER_WITH_NOTHING_OPEN,
  MARKER_LOST_WITH_A_TAIL,
  /// A writer appended the marker that the coordinator's answer held.
  MARKER_FROM_A_RESOLUTION,
  WRITER_INHERITED_A_TRANSACTION,
  LOG_START_INSIDE_A_TRANSACTION,

  READ_AT_THE_LEADER,
  READ_AT_A_FOLLOWER,
  READ_STOPPED_AT_THE_LSO,
  READ_SKIPPED_AN_ABORTED_BATCH,
  READ_NEEDED_A_LATER_LIST,
  READ_FAILED_FOR_A_MISSING_LIST,

  OFFSET_COMMITTED_BY_A_TRANSACTION,
  PENDING_OFFSET_LOADED,
  PENDING_OFFSET_IN_A_CHECKPOINT,

  /// KAFKA-17754: a late batch or EndTxn of the older protocol has joined or decided its producer's
  /// next transaction.
  ANOMALY_OF_THE_OLDER_PROTOCOL;

  /// Whether a hundred runs may miss it.
  public boolean isRare() {
    return this == END_FROM_A_STALE_CONNECTION
        || this == MARKER_SKIPPED
        || this == ANOMALY_OF_THE_OLDER_PROTOCOL;
  }
}
