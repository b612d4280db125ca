package io.floe.actors.partition;

import io.floe.api.transaction.TransactionalWrite;
import io.floe.consensus.replication.core.VersionClaim;

/// Who an append comes from, which decides how the writer checks it.
sealed interface AppendKind {
  /// A client's records outside a transaction.
  enum Plain implements AppendKind {
    PLAIN
  }

  /// A client's records in a transaction.
  record Transactional(TransactionalWrite write) implements AppendKind {}

  /// A client's records for a versioned topic, after their lookup.
  record Versioned(VersionClaim claim) implements AppendKind {}

  /// The marker that ends the transaction with this number.
  record TransactionEnd(int number) implements AppendKind {}

  /// Committed records of another cluster, which keep their offsets and timestamps.
  record Mirrored(long baseOffset) implements AppendKind {}
}
