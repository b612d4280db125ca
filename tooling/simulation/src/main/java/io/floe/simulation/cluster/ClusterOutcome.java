package io.floe.simulation.cluster;

/// What became of a corner case: seen only when the cause came first and the right end followed on
/// the same segment, copy or batch. A [ClusterFault] says that something happened, this that the
/// protocol dealt with it as `docs/internals/replication.md` says.
public enum ClusterOutcome {
  /// A repair waited for the repair rate or the follower throttle.
  REPAIR_PACED,

  /// A source refused a repair's fetch because of its leader throttle.
  REPAIR_REFUSED_BY_A_BUSY_SOURCE,

  /// A node verified its replica, and then proposed to remove a surplus one.
  SURPLUS_REPLICA_VERIFIED,

  /// A writer was still at work when a recovery quorum of its copies was fenced, and stopped then.
  OLD_WRITER_STOPPED,
  /// What it could not tell the fate of was sent again, and acknowledged in a later segment.
  UNKNOWN_BATCH_ACKED_LATER,
  /// A roll that was due while the metadata did not answer was proposed afterwards.
  ROLL_WAITED_FOR_THE_METADATA,
  /// A copy that a roll left behind became a final one.
  LAGGARD_COMPLETED,
  /// In the place of a copy whose store is gone another one was listed.
  LOST_COPY_REPLACED,
  /// A sealed copy with flipped bits was whole again.
  DAMAGED_COPY_MADE_ANEW,
  /// An open copy was found damaged, and its segment sealed at or past all that was acknowledged.
  SEALED_IN_SPITE_OF_DAMAGE,
  /// A segment was sealed on fewer replicas than its ack quorum, because others were damaged.
  SEALED_BELOW_THE_ACK_QUORUM,
  /// A second or later attempt sealed, and it was the highest one.
  SEALED_BY_THE_HIGHEST_ATTEMPT,
  /// A writer that did not hear of its roll found in the metadata that it was committed.
  UNKNOWN_ROLL_FOUND_COMMITTED,
  /// A writer that proposed a roll gave way to a seal.
  ROLL_GAVE_WAY_TO_A_SEAL,
  /// A segment was sealed without the new store of a node that had lost its copy.
  SEALED_WITHOUT_THE_WIPED_STORE,
  /// A follower that rejoined with less than it had acked got it again.
  CAUGHT_UP_AFTER_REJOINING,
  /// A copy stayed that its node, which had older metadata, did not know of yet.
  UNHEARD_COPY_KEPT,
  /// A copy that a fence had created stayed fenced when its OPEN was applied.
  STAYED_FENCED_WHEN_OPENED,

  /// Startup recovery sealed a segment whose only replica is on the starting node.
  SEALED_AT_STARTUP,

  /// Startup recovery wrote the footer of a replica.
  FINISHED_AT_STARTUP,

  /// Startup recovery found a listed replica short or damaged.
  FOUND_INCOMPLETE_AT_STARTUP,

  /// Startup recovery deleted a replica that the metadata no longer lists.
  DELETED_AT_STARTUP,

  // Of runs in which an operator seals by force.

  /// A record was read while fewer copies of its unsealed segment were up than a seal needs.
  READ_WITHOUT_A_RECOVERY_QUORUM,
  /// A segment was sealed by force, and its successor begins past all that it ever had.
  SEALED_BY_FORCE,
  /// An acknowledged record was lost by that, inside of the gap that is on record.
  LOSS_ON_RECORD,
  /// A consumer was told of the gap, and read on behind it.
  CONSUMER_CROSSED_THE_GAP
}
