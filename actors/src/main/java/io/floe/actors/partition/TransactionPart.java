package io.floe.actors.partition;

import io.floe.api.transaction.TransactionalWrite;

/// What an append is to a transaction, or to a mirror.
sealed interface TransactionPart {
  /// Records of the transaction.
  record Records(TransactionalWrite write) implements TransactionPart {}

  /// The marker that ends the transaction with this number.
  record End(int number) implements TransactionPart {}

  /// Committed records of another cluster, which must get the offsets that they have there.
  record Mirrored(long baseOffset) implements TransactionPart {}
}
