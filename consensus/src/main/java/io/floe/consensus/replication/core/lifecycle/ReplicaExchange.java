package io.floe.consensus.replication.core.lifecycle;

import io.floe.model.NodeId;

/// Moves one replica of the next segment from one node to another.
public record ReplicaExchange(NodeId from, NodeId to) {}
