package io.floe.api.transaction;

/// The settings of `floe.transactions` that a node shows to clients.
///
/// @param partitions of `__transaction_state`, if this node creates it
public record TransactionConfig(
    int partitions, int replicationFactor, int timeoutMillisMax, long idExpirationMillis) {}
