package io.floe.simulation.cluster.bug;

/// A mistake that a [RecoverySimulation] is told to make, to show that its checkers catch it.
public enum RecoveryBug {
  /// The next segment id is raised past segments that are neither adopted nor quarantined, so the
  /// next start deletes them.
  UNLISTED_SEGMENTS_IGNORED,
  /// The quarantine is reported, but the replicas stay in the store.
  QUARANTINE_SKIPPED,
  /// Only the gaps are reported, as for a forced seal, and not the unconfirmed records below them.
  UNCONFIRMED_NOT_REPORTED,
  /// The offsets skip only what one open segment could hold, as in a forced seal.
  OFFSETS_SKIP_ONE_SEGMENT,
  SEGMENT_IDS_NOT_SKIPPED,
  EPOCHS_NOT_SKIPPED,
  PRODUCER_IDS_NOT_SKIPPED
}
