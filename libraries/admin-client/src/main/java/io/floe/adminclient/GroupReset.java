package io.floe.adminclient;

/// What a reset of a group does to a partition.
///
/// @param before the committed offset, -1 for none
/// @param after the new one
public record GroupReset(String topic, int partition, long before, long after) {}
