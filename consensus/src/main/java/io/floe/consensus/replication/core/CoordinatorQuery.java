package io.floe.consensus.replication.core;

import io.floe.model.SegmentId;

/// Identifies one request from a partition's writer to a transaction coordinator. The answer
/// carries it back, so that a late answer is never taken for that of a newer request.
///
/// @param origin the first segment of the writer and its successors; a segment has only one writer
/// @param serial unique among the requests of that origin
public record CoordinatorQuery(SegmentId origin, long serial, long producerId) {}
