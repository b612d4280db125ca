package io.floe.consensus.transaction;

/// The limits and periods of one coordinator, that is of one partition of `__transaction_state`.
///
/// @param idBytesMax the longest transactional id, in UTF-8
/// @param openMax transactions that have begun and are not complete
/// @param partitionsMax partitions in one transaction
/// @param waitingMax requests that are not answered yet
/// @param holdMillis how long a request waits for the previous transaction's markers
/// @param checkpointBytes the least log between two checkpoints
/// @param epochMax the highest producer epoch. Only markers carry it; a producer gets a new id
public record CoordinatorSettings(
    int timeoutMillisMax,
    long idExpirationMillis,
    int idsMax,
    int idBytesMax,
    int openMax,
    int partitionsMax,
    int waitingMax,
    long holdMillis,
    long checkpointBytes,
    short epochMax) {}
