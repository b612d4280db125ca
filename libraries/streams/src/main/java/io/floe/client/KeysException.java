package io.floe.client;

import org.jspecify.annotations.Nullable;

/// A call of [Keys] has failed.
public final class KeysException extends RuntimeException {
  private static final long serialVersionUID = 1;

  /// What the caller can conclude.
  public enum Reason {
    /// The topic does not exist, or the request does not suit it. Nothing was written.
    INVALID,
    /// The cluster did not serve the request in time. Nothing was written.
    UNAVAILABLE,
    /// The append may be stored or not. Read the key to find out.
    OUTCOME_UNKNOWN,
    /// Records that the read needs are damaged on all replicas.
    DAMAGED
  }

  private final Reason reason;

  KeysException(Reason reason, String topic, @Nullable String message) {
    super("topic " + topic + ": " + message);
    this.reason = reason;
  }

  public Reason reason() {
    return reason;
  }
}
