package io.floe.model.transaction;

/// A coordinator's committed decision, as it is sent to each partition of the transaction.
///
/// @param producer the id and epoch that the marker batch carries
/// @param number the transaction's number: 0 or more, and never the same for two transactions of a
///   producer id that can meet. It never reaches a data partition's log
public record Marker(
    ProducerIdentity producer, int number, boolean isCommit, int coordinatorEpoch) {}
