package io.floe.consensus.compaction;

import io.floe.model.PartitionId;
import io.floe.model.SegmentId;

/// The owner of a rewrite asks a target to hold its output. It repeats this until the target does.
public record CopyRequest(PartitionId partition, SegmentId output, long digest, long sizeBytes) {}
