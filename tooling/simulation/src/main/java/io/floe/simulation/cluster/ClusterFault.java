package io.floe.simulation.cluster;

import java.util.Arrays;
import java.util.EnumSet;

/// What a simulation does to a cluster, or must have seen it go through. A set of runs in which one
/// of them never happened proves nothing about it.
public enum ClusterFault {
  MESSAGE_DROPPED,
  MESSAGE_LATE,
  MESSAGE_DUPLICATED,
  MESSAGE_OVERTAKEN,
  MESSAGE_CUT_OFF,
  ONE_WAY_PARTITION,
  GROUP_PARTITION,
  SESSION_BROKEN,
  CRASH_SIGNAL,
  FALSE_CRASH_SIGNAL,
  CHANNEL_FULL,
  PROCESS_KILLED,
  POWER_LOST,
  POWER_LOST_EVERYWHERE,
  CRASH_DURING_START,
  PROCESS_PAUSED,
  SYNC_ERROR,
  SLOW_DISK,
  DISK_FULL,
  DISK_HUNG,
  DISK_STALL_DETECTED,
  APPEND_WAITED_FOR_SPACE,
  STORE_WIPED,
  BIT_FLIP_IN_OPEN,
  BIT_FLIP_IN_SEALED,
  UNSYNCED_LOST,
  UNSYNCED_PARTLY_KEPT,
  TORN_GROUP,
  UNANNOUNCED_GROUP_KEPT,

  /// Records that were acked and not synced.
  ACKED_LOST_BY_A_COPY,
  RECOVERED_IN_DOUBT,
  RECOVERED_DAMAGED,
  METADATA_AWAY,
  ACKED_WHILE_METADATA_AWAY,
  METADATA_COMMAND_LOST,
  METADATA_REPLY_LOST,
  METADATA_COMMAND_LATE,
  METADATA_LAG,
  OLDER_METADATA_AT_START,
  ROLL,
  ROLLED_BY_SIZE,
  ROLLED_BY_RECORDS,
  ROLLED_BY_AGE,
  /// A roll that a full disk caused has moved the writer to another node.
  LEFT_A_FULL_DISK,
  ROLL_MOVED,
  ROLL_CALLED_OFF,
  ROLL_OUTCOME_UNKNOWN,
  ROLL_REFUSED,
  ROLL_LEAVES_ONE_OUT,
  ROLL_RACED_A_SEAL,
  APPEND_DURING_ROLL,
  TRIMMED,
  TRIMMED_TO_AN_EMPTY_SEGMENT,
  TRIM_REFUSED,
  READ_BELOW_THE_LOG_START,
  LAGGARD,
  NODE_DRAINED,
  HANDED_OVER,
  PARTITION_REASSIGNED,
  WRITER_FENCED,
  WRITER_RESIGNED,
  QUORUM_STALLED,
  SEAL_BEGUN,
  SEALER_REPLACED,
  SEAL_OUTCOME_UNKNOWN,
  SEAL_WAITED_FOR_MORE,
  SEAL_COUNTED_SHORT,
  EMPTY_SEGMENT_SEALED,
  FENCED_BEFORE_OPEN,
  FENCE_REFUSED,
  APPEND_AFTER_THE_FENCE,
  COPY_RECOVERED,
  RECOVERY_FAILED,
  NEW_COPY_FOR_A_SEAL,
  COPY_SHORT,
  COPY_LEFT_OUT,
  COPY_DELETED,
  TAIL_DROPPED,
  COPY_REPAIRED,
  REPLICA_REPLACED,
  NACK,
  REJOINED_WITH_LESS,
  TABLE_FETCHED,
  LEADERSHIP_HELD,
  LEADERSHIP_UNKNOWN,
  OUT_OF_RANGE_ANSWERED,
  READ_FROM_FOLLOWER,
  READ_FROM_WRITER,
  READ_OF_SEALED,
  READ_OF_DAMAGED,
  CONNECTION_BROKEN,
  REQUEST_LATE,
  REPLY_LOST,
  PRODUCER_RESTARTED,
  PRODUCER_FENCED,
  DUPLICATE_ANSWERED,

  /// A batch without a producer id was acknowledged at a second offset.
  RETRY_APPENDED_AGAIN,

  /// A duplicate of a batch that the writer does not remember one by one any more.
  ANSWERED_WITHOUT_OFFSET,
  APPEND_UNKNOWN,
  APPEND_OVERLOADED,
  APPEND_OUT_OF_ORDER,
  FIRST_BATCH_OVERTAKEN,
  APPEND_TO_NO_WRITER;

  /// What a run can go through.
  ///
  /// @param special of the run
  public static ClusterFault[] of(ClusterSimulation.Special special) {
    return Arrays.stream(values())
        .filter(fault -> special == ClusterSimulation.Special.TRIMS || !OF_TRIMS.contains(fault))
        .filter(
            fault -> special == ClusterSimulation.Special.WRITTEN || fault != ACKED_LOST_BY_A_COPY)
        .filter(fault -> special == ClusterSimulation.Special.DRAINS || fault != NODE_DRAINED)
        .filter(fault -> special == ClusterSimulation.Special.HANDOVERS || fault != HANDED_OVER)
        .filter(
            fault ->
                special == ClusterSimulation.Special.ASSIGNMENTS || fault != PARTITION_REASSIGNED)
        .filter(
            fault ->
                special == ClusterSimulation.Special.CRASH_SIGNALS
                    || (fault != CRASH_SIGNAL && fault != FALSE_CRASH_SIGNAL))
        .filter(
            fault ->
                special == ClusterSimulation.Special.MIXED_PRODUCERS
                    || (fault != RETRY_APPENDED_AGAIN && fault != PRODUCER_FENCED))
        // It needs two crashes or a wipe and a crash, which are rare in these mild runs.
        .filter(
            fault -> special != ClusterSimulation.Special.HARD_SEALS || fault != SEAL_COUNTED_SHORT)
        .toArray(ClusterFault[]::new);
  }

  private static final EnumSet<ClusterFault> OF_TRIMS =
      EnumSet.of(TRIMMED, TRIMMED_TO_AN_EMPTY_SEGMENT, TRIM_REFUSED, READ_BELOW_THE_LOG_START);
}
