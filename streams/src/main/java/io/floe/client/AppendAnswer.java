package io.floe.client;

import io.floe.api.log.AppendResult;

/// What became of an append.
sealed interface AppendAnswer {

  /// The log has answered.
  record Of(AppendResult result) implements AppendAnswer {}

  /// The node's edge refuses the batch as it is, now and later.
  record Invalid(String message) implements AppendAnswer {}
}
