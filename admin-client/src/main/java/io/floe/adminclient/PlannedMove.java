package io.floe.adminclient;

/// Something that would move to make a cluster even.
///
/// @param from node that gives it away
/// @param reason DRAINING or LEADERS: the leadership moves; COPIES: the copy of the open segment
public record PlannedMove(
    String topic, int partition, long segment, int from, int to, String reason) {}
