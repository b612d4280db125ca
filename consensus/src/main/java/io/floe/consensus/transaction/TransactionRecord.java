package io.floe.consensus.transaction;

/// A record of `__transaction_state`. Each is complete in itself, so the last one of an id is its
/// state.
public sealed interface TransactionRecord
    permits TransactionEntry, TransactionRecord.Expired, TransactionRecord.NextProducer {

  /// The id was idle for too long and is forgotten.
  record Expired(String transactionalId) implements TransactionRecord {}

  /// No producer id with this sequence or a higher one was issued. It begins a checkpoint, and is
  /// also the record whose commit proves leadership when there is no other to write.
  record NextProducer(long sequence) implements TransactionRecord {}
}
