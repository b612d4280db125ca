package io.floe.api.group;

import java.io.Serial;

/// An operation of [GroupAdmin] failed. It changed nothing, unless the reason says otherwise.
public final class GroupAdminException extends RuntimeException {
  @Serial private static final long serialVersionUID = 1;

  /// The kind of failure.
  public enum Reason {
    UNKNOWN_GROUP,
    UNKNOWN_TOPIC,
    UNKNOWN_PARTITION,
    /// The operation needs a committed offset that the group does not have.
    NO_COMMITTED_OFFSET,
    GROUP_HAS_MEMBERS,
    INVALID_REQUEST,
    /// The coordinator or a partition's leader cannot answer now.
    UNAVAILABLE,
    /// The change may have taken effect, wholly or in part.
    OUTCOME_UNKNOWN
  }

  private final Reason reason;

  public GroupAdminException(Reason reason, String message) {
    super(message);
    this.reason = reason;
  }

  public Reason reason() {
    return reason;
  }
}
