package io.floe.api.group;

/// Why a group refused, and what to do.
public enum GroupError {
  /// No coordinator now: it is being replaced, loads, or did not answer in time. Try again after a
  /// pause; a commit may have happened.
  COORDINATOR_UNAVAILABLE(true),
  /// The node has no group coordinator and gets none: it was started without that module.
  NO_COORDINATOR(false),
  /// The group does not know the member (any more): stop reading, join anew.
  UNKNOWN_MEMBER(false),
  /// The member was replaced or forgotten: stop reading, join anew with epoch 0.
  FENCED_EPOCH(false),
  /// The epoch of a commit or question is older than the member's: beat, then try again.
  STALE_EPOCH(true),
  /// A rebalance of a classic group is under way: beat, then try again.
  REBALANCE_IN_PROGRESS(true),
  /// Another member has this instance id and has not left: the same one before a restart, or a
  /// mistake.
  INSTANCE_ID_IN_USE(false),
  /// Another member took over this instance id: end.
  FENCED_INSTANCE_ID(false),
  /// The group has as many members as it may.
  GROUP_FULL(true),
  /// The group id or another field is not valid; the message says which.
  INVALID_REQUEST(false),
  /// The assignor is not known to the coordinator.
  UNSUPPORTED_ASSIGNOR(false),
  /// The group is of another kind, or does not exist where it must.
  GROUP_NOT_FOUND(false),
  /// The topic or partition does not exist (any more).
  UNKNOWN_PARTITION(false),
  /// The words that go with an offset are too long.
  METADATA_TOO_LARGE(false),
  /// Not foreseen; see the message.
  INTERNAL(false);

  private final boolean isRetriable;

  GroupError(boolean isRetriable) {
    this.isRetriable = isRetriable;
  }

  /// Whether the same call may succeed later.
  public boolean isRetriable() {
    return isRetriable;
  }
}
