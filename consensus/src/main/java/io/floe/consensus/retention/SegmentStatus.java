package io.floe.consensus.retention;

import io.floe.model.metadata.RemoteSegment;

/// What retention knows of a sealed segment without reading its records.
///
/// Units: times in milliseconds since 1970.
///
/// @param sizeBytes of its batches
/// @param maxTimestamp largest timestamp that its batch headers state; negative when there is none
/// @param writtenMillis a time by which all of its records had been written
public record SegmentStatus(long sizeBytes, long maxTimestamp, long writtenMillis) {
  /// Needs no replica.
  public static SegmentStatus of(RemoteSegment remote) {
    return new SegmentStatus(remote.sizeBytes(), remote.maxTimestamp(), remote.writtenMillis());
  }

  /// A plausible timestamp wins over the write time, so a node whose clock was behind when it wrote
  /// the segment does not delete it early.
  public long newestMillis(long nowMillis) {
    return RetentionPolicy.isPlausible(maxTimestamp, nowMillis) ? maxTimestamp : writtenMillis;
  }
}
