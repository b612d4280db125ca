package io.floe.client;

import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/// Finds the cause in the failure of a completion stage.
final class ClientErrors {
  private ClientErrors() {}

  /// The refusal behind a failure; null if it has another cause.
  static @Nullable ClientSecurityException refusal(@Nullable Throwable failure) {
    return failure != null && unwrap(failure) instanceof ClientSecurityException refusal
        ? refusal
        : null;
  }

  /// A refusal with the name of what was asked for, which the node does not repeat.
  static ClientSecurityException about(String subject, ClientSecurityException refusal) {
    return new ClientSecurityException(
        refusal.reason(), subject + ": " + refusal.getMessage(), refusal.getCause());
  }

  /// The failure of a completion stage, without its `CompletionException`.
  static Throwable unwrap(@Nullable Throwable failure) {
    if (failure == null) {
      return new IllegalStateException("completed with neither a result nor a failure");
    }
    return failure instanceof CompletionException wrapped && wrapped.getCause() != null
        ? wrapped.getCause()
        : failure;
  }
}
