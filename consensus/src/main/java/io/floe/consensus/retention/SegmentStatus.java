package io.floe.consensus.retention;

/// What retention knows of a sealed segment without reading its records.
///
/// Units: times in milliseconds since 1970.
///
/// @param sizeBytes of its batches
/// @param maxTimestamp largest timestamp that its batch headers state; negative when there is none
/// @param writtenMillis a time by which all of its records had been written
public record SegmentStatus(long sizeBytes, long maxTimestamp, long writtenMillis) {}
