package io.floe.simulation.cluster.bug;

/// A bug that a simulation is told to plant, to show that its checkers catch it.
public enum ClusterBug {
  FENCE_NOT_PERSISTED,
  TAIL_READ_BEFORE_THE_FENCE,
  RECOVERY_QUORUM_ONE_LESS,
  NO_ATTEMPT_CHECK_AT_THE_COMMIT,
  /// Fenced copies take it, and closed ones: either guard is enough without the other.
  RECOVERY_WRITE_OF_AN_OLDER_ATTEMPT,
  WIPED_STORE_COUNTS,
  READS_EXPOSED_TO_THE_DURABLE_END,
  SEGMENT_RESUMED_AFTER_RESTART,
  APPEND_AFTER_A_PROPOSED_ROLL,
  ACK_BEFORE_THE_LOCAL_SYNC,
  PAGE_CACHE_COUNTED_DURABLE,
  IN_DOUBT_MARK_LOST,
  /// Of a plan with records that are synced later: what the power may have taken is not marked.
  UNSYNCED_NOT_IN_DOUBT,
  DAMAGED_COUNTED_AS_SHORT,
  NEXT_OPENED_BEFORE_THE_SEAL,
  TRUNCATED_BEFORE_THE_SEAL,
  FENCE_WITHOUT_CREATING,
  ORPHANS_CLEANED_BY_OLDER_METADATA,
  OFFSET_REASSIGNED_AFTER_FAILURE,
  DUPLICATE_ACKED_BEFORE_COMMIT,
  PRODUCER_STATE_MISSING,
  DIGEST_NOT_CHECKED,
  SEALERS_PREEMPT_EACH_OTHER,
  /// "Out of range" is answered without asking the replicas.
  LEADERSHIP_NOT_CHECKED,
  /// A writer that proposed a roll goes on to answer for the end of the partition.
  ASKED_WHILE_PROPOSED,
  /// A registration replaces whatever store the node has.
  FORMER_STORE_REGISTERED_LATE,

  /// A starting node registers with the incarnation of its previous process.
  INCARNATION_REUSED,

  /// The replica router does not start an idle follower for a fence.
  IDLE_REPLICA_IGNORES_A_FENCE,

  /// The liveness tracker ignores a session that replaces a lost one.
  LOST_SESSION_NEVER_RESTORED,

  /// The seal coordinator ignores the segments of a writer that has restarted.
  NO_SEAL_AFTER_A_WRITER_RESTART,

  /// The replica router fences a local writer's replica as if it were a follower.
  WRITER_NOT_STOPPED_BY_A_FENCE,

  /// The seal coordinator tells a sealer that a replica which is only down will never answer.
  DOWN_REPLICA_COUNTED_AS_LOST,

  /// The seal coordinator waits for its periodic plan after a liveness change.
  NO_PLAN_AFTER_A_LIVENESS_CHANGE,

  /// A stopping node requests each move only once, although the writer has rolled since.
  HANDOVER_NOT_REPEATED_AFTER_A_ROLL,

  /// A sealer accepts fewer complete replicas than the ack quorum although none is damaged.
  BELOW_QUORUM_WITHOUT_DAMAGE,

  /// The repair scheduler makes no plan when the back-off of a failed repair ends.
  NO_PLAN_AFTER_A_REPAIR_BACKOFF,

  /// The repair scheduler forgets a damaged replica when its repair fails.
  DAMAGE_FORGOTTEN_AFTER_A_FAILED_REPAIR,

  /// A writer does not recognize a batch that its segment already has.
  DEDUPE_WINDOW_LOST,

  /// A writer answers a duplicate with the last committed offset.
  WRONG_OFFSET_FOR_DUPLICATE,

  /// A writer publishes a high watermark below the base of its new segment.
  HIGH_WATERMARK_GOES_BACK,

  /// A new leader stamps its batches with the previous epoch.
  EPOCH_KEPT_BY_A_NEW_PROCESS,

  /// A store's recovery drops its last durable batch without a mark.
  SEALED_BELOW_THE_DURABLE_END,

  /// A store's recovery keeps a torn batch.
  TORN_BATCH_KEPT
}
