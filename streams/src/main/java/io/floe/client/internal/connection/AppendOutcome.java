package io.floe.client.internal.connection;

import io.floe.api.log.AppendResult;

/// What became of an append.
public sealed interface AppendOutcome {

  /// The log has answered.
  record Of(AppendResult result) implements AppendOutcome {}

  /// The node's edge refuses the batch as it is, now and later.
  record Invalid(String message) implements AppendOutcome {}
}
