package io.floe.consensus.transaction;

import io.floe.model.PartitionId;
import io.floe.model.transaction.Marker;

/// What a shell tells a [TransactionCore].
public sealed interface TransactionEvent {
  /// The next committed record, from the start of the log. Only before [Loaded].
  record Replayed(TransactionRecord record) implements TransactionEvent {}

  /// Damaged records were skipped. A checkpoint follows the load, so that no later one meets them.
  record RecordsLost() implements TransactionEvent {}

  /// Every committed record was replayed, and the next one will get `endOffset`.
  record Loaded(long endOffset) implements TransactionEvent {}

  /// A request, which gets one answer unless the core is dropped first.
  ///
  /// @param call the shell's name for it
  record Requested(long call, TransactionRequest request) implements TransactionEvent {}

  /// The shell has no further event at hand. Records are appended only now, so that all changes
  /// since the last flush share a batch.
  record Flush() implements TransactionEvent {}

  /// All appends below `endOffset` are committed, at the offsets that they named and in this
  /// coordinator's epoch. After any other result of an append the shell drops the core.
  record Committed(long endOffset) implements TransactionEvent {}

  /// The result of [TransactionEffects#sendMarker]. It may be lost, late or repeated.
  record MarkerAnswered(PartitionId partition, Marker marker, boolean isCommitted)
      implements TransactionEvent {}

  /// Time has passed. Drives timeouts, retries and expiration, and nothing on the normal path.
  record Tick() implements TransactionEvent {}
}
