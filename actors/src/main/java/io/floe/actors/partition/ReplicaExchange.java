package io.floe.actors.partition;

import io.floe.model.NodeId;

/// The copy of a next segment that one node is to have instead of another.
record ReplicaExchange(NodeId from, NodeId to) {}
