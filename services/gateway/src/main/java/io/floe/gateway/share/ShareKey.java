package io.floe.gateway.share;

import io.floe.model.PartitionId;

/// Names a share partition: one group's progress in one partition.
public record ShareKey(String groupId, PartitionId partition) {}
