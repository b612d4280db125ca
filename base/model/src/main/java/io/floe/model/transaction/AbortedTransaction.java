package io.floe.model.transaction;

/// The offsets that an aborted transaction spans in one partition.
///
/// @param lastOffset the offset of its marker
public record AbortedTransaction(long producerId, long firstOffset, long lastOffset) {}
