package io.floe.http.v1.admin;

import java.util.List;

/// An item of `GET /v1/reassignments`.
///
/// @param adding the nodes that are getting a replica
/// @param removing the nodes that are losing theirs
public record MovingPartition(
    String topic, int partition, List<Integer> adding, List<Integer> removing) {}
