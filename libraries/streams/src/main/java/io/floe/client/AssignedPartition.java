package io.floe.client;

import io.floe.model.PartitionId;

/// A partition that a source reads, and where it starts.
record AssignedPartition(TopicPartition name, PartitionId id, StartAt start) {}
