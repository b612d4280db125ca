package io.floe.api.transaction;

/// The transaction that a batch or an offset commit claims to belong to.
///
/// @param addsPartition true for KIP-890's protocol, in which the first write adds the partition to
///   the transaction; otherwise the producer must have added it
public record TransactionalWrite(String transactionalId, boolean addsPartition) {}
