package io.floe.api.log;

import java.util.Objects;
import java.util.concurrent.CompletionException;

/// A read by key has no answer.
public final class KeyReadException extends RuntimeException {
  private static final long serialVersionUID = 1;

  /// Its order is part of the native protocol.
  public enum Kind {
    /// Look up the partition's leader, and ask again.
    NOT_LEADER,
    /// The index or the log cannot answer now. Ask again.
    UNAVAILABLE,
    /// The topic has no index, or the request does not suit it.
    INVALID,
    /// Records are damaged on all replicas.
    DAMAGED
  }

  private final Kind kind;

  public KeyReadException(Kind kind, String message) {
    super(message);
    this.kind = kind;
  }

  public static KeyReadException unavailable(String message) {
    return new KeyReadException(Kind.UNAVAILABLE, message);
  }

  public static KeyReadException notLeader() {
    return new KeyReadException(
        Kind.NOT_LEADER, "this node does not lead the partition, or too few replicas confirm that");
  }

  /// The cause of a failed stage. Any other than this class counts as unavailable.
  public static KeyReadException from(Throwable failure) {
    Throwable cause =
        failure instanceof CompletionException
            ? Objects.requireNonNullElse(failure.getCause(), failure)
            : failure;
    return cause instanceof KeyReadException known
        ? known
        : unavailable(Objects.requireNonNullElse(cause.getMessage(), cause.toString()));
  }

  public Kind kind() {
    return kind;
  }

  public boolean isRetriable() {
    return kind == Kind.NOT_LEADER || kind == Kind.UNAVAILABLE;
  }
}
