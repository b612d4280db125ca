package io.floe.adminclient;

import java.util.UUID;

/// A topic that was created.
///
/// @param replicas of each partition; fewer than requested if the cluster has fewer nodes
public record CreatedTopic(UUID id, int partitions, int replicas) {}
