package io.floe.api.group;

import java.io.Serial;

/// A group refused, or could not be asked.
public final class GroupException extends RuntimeException {
  @Serial private static final long serialVersionUID = 1;

  private final GroupError error;
  private final String reason;

  public GroupException(GroupError error, String reason) {
    super(error + ": " + reason);
    this.error = error;
    this.reason = reason;
  }

  public GroupError error() {
    return error;
  }

  /// The message without the error before it.
  public String reason() {
    return reason;
  }
}
