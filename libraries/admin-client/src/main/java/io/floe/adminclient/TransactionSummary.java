package io.floe.adminclient;

/// A transactional id in a list.
///
/// @param state Kafka's name for it, such as `Ongoing`
/// @param coordinator the node that coordinates the id
/// @param startMillis when its open transaction began, or -1 if none is open
public record TransactionSummary(
    String transactionalId, String state, long producerId, int coordinator, long startMillis) {}
