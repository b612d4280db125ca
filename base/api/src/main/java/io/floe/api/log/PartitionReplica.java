package io.floe.api.log;

/// A follower's replica of a partition, for reading.
///
/// @param log takes no appends. Its high watermark is the end of what the follower has and knows to
///   be committed, which trails the leader's
/// @param quietNanos the time since that high watermark advanced
public record PartitionReplica(PartitionLog log, long quietNanos) {}
