package io.floe.simulation.mirror;

/// What happened in a run. A set of seeds that lacks one of these proves nothing about it.
public enum MirrorCase {
  BATCH_COPIED,
  GAP_COVERED,
  APPEND_REFUSED,
  LEADER_CHANGED,
  EPOCH_PROPOSAL_LATE,
  OLDER_EPOCH_ANSWERED,
  SOURCE_OVERTOOK,
  DIVERGENCE_FOUND,
  CORRUPTION_FOUND,
  SOURCE_RECREATED,
  OFFSET_CLAMPED,
  LOCAL_COMMIT_KEPT,
  PROMOTION_HELD_BACK,
  PROMOTED,
  FAILED_OVER,
  CLIENT_WROTE
}
