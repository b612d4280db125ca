package io.floe.client.internal.connection;

import io.floe.client.StartAt;
import io.floe.client.TopicPartition;
import io.floe.model.PartitionId;

/// A partition that a source reads, and where it starts.
public record AssignedPartition(TopicPartition name, PartitionId id, StartAt start) {}
