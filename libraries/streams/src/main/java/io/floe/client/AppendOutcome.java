package io.floe.client;

import io.floe.api.log.AppendResult;

/// The outcome of an append.
sealed interface AppendOutcome {

  /// The log's result.
  record Of(AppendResult result) implements AppendOutcome {}

  /// The batch failed validation and must not be retried.
  record Invalid(String message) implements AppendOutcome {}

  /// The node refused the client or this append, which must not be retried.
  record Denied(ClientSecurityException refusal) implements AppendOutcome {}
}
