package io.floe.gateway.kafka.protocol;

import io.floe.model.PartitionId;

/// A partition that this node can neither serve nor name another leader for.
///
/// @param epoch the partition's leader epoch when that was found
public record Vacancy(PartitionId partition, int epoch) {}
