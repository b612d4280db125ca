package io.floe.api.admin;

import io.floe.model.SegmentId;
import org.jspecify.annotations.Nullable;

/// A node's replica of a segment.
///
/// @param maxTimestamp the largest of its records; null if it has none or they cannot be read
public record StoredReplica(SegmentId segment, long sizeBytes, @Nullable Long maxTimestamp) {}
