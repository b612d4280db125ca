package io.floe.gateway.kafka.session;

import java.time.Duration;

/// Bounds on the memory of fetch sessions. Meanings stand in `reference.conf`.
///
/// @param slots sessions at most; 0 turns them off
/// @param partitionsMax partitions of all sessions together
/// @param evictionAge a session that was not used, or that is smaller than a new one and was made,
///   this long ago may make room
public record FetchSessionSettings(int slots, int partitionsMax, Duration evictionAge) {}
