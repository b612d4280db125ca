package io.floe.api.log;

/// A copy of a partition that another node writes, to read from.
///
/// @param log what the copy knows: its high watermark is the end of what it was told is committed
///   and has itself, which comes a little later than at the writer; takes no appends
/// @param quietNanos how long ago that end moved
public record PartitionReplica(PartitionLog log, long quietNanos) {}
