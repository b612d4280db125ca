package io.floe.client;

import io.floe.api.group.GroupError;
import io.floe.api.group.GroupException;
import org.jspecify.annotations.Nullable;

/// How heartbeats, offset lookups and commits treat a failed request.
final class GroupRequests {
  private GroupRequests() {}

  /// The coordinator's refusal. A refusal for security is not retried, and any other failure counts
  /// as an unavailable coordinator.
  static GroupException refusal(@Nullable Throwable failure) {
    Throwable cause = ClientErrors.unwrap(failure);
    return cause instanceof GroupException refusal
        ? refusal
        : new GroupException(
            cause instanceof ClientSecurityException
                ? GroupError.INVALID_REQUEST
                : GroupError.COORDINATOR_UNAVAILABLE,
            String.valueOf(cause.getMessage()));
  }
}
