package io.floe.storage;

import io.floe.model.metrics.DurationHistogram;

/// What a store has done since it was opened.
///
/// @param writtenBytes of all completed writes: data files, the tail journal and its growth
/// @param inflightBytes appended and not yet durable
/// @param syncDurations of the commit groups; the store may go on recording into it
public record StoreStatistics(
    long writtenBytes, long inflightBytes, DurationHistogram syncDurations) {}
