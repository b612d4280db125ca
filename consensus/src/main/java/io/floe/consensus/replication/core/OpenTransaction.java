package io.floe.consensus.replication.core;

/// A transaction that is open in a partition.
///
/// @param ageNanos for how long the partition's current leader has seen it open
public record OpenTransaction(long producerId, long firstOffset, long ageNanos) {}
