package io.floe.api.share;

/// Why a share partition or a session refused, and what to do.
public enum ShareError {
  /// This node does not lead the partition, or has just reloaded its state. The session's locks in
  /// it are lost. Look up the leader and acquire again.
  NOT_LEADER,
  UNKNOWN_PARTITION,
  /// The group has no state for the partition: it was deleted, or the partition was never assigned
  /// to a member. Send a heartbeat, and try again.
  NOT_INITIALIZED,
  /// The member does not hold the lock of an acknowledged record. Nothing has changed.
  LOCK_NOT_HELD,
  /// The acknowledgements may or may not take effect.
  OUTCOME_UNKNOWN,
  /// The node has as many sessions as it may. Try again later.
  SESSION_LIMIT,
  /// The request is malformed, or the topic cannot be a queue. Nothing has changed.
  INVALID_REQUEST,
  /// The node has no group coordinator, or the cluster's feature level is too low.
  UNSUPPORTED
}
