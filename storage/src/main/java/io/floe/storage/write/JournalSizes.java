package io.floe.storage.write;

/// How large the journal's files should be, and when they grow.
///
/// The checkpoint flushes each dirty segment once for each file, so many segments need large files.
/// The files grow just ahead of their writes, so the growth ends with the load that needed it.
final class JournalSizes {
  /// About what a checkpoint should write to each file. Such a write costs little beside its bytes.
  private static final long CHECKPOINT_SEGMENT_BYTES = 384 << 10;

  /// The same if the journal has its own volume, where a larger one costs the segments nothing.
  private static final long OWN_VOLUME_SEGMENT_BYTES = 1 << 20;

  /// A checkpoint of fewer segments is cheap in a journal of any size.
  private static final int FEW_SEGMENTS = 8;

  /// The files grow when less than this is left for appends.
  private static final long LEAD_BYTES = 8 << 20;

  /// The part of a file that is kept for releases. On a full disk write-back stops, and only
  /// deletions can make room for it.
  private static final int RELEASES_SHARE = 16;

  private JournalSizes() {}

  /// The size that a checkpoint of so many segments counts on. Files never shrink.
  static long plannedBytes(
      long capacityBytes, int checkpointSegments, long bytesMax, boolean hasOwnVolume) {
    long segmentBytes = hasOwnVolume ? OWN_VOLUME_SEGMENT_BYTES : CHECKPOINT_SEGMENT_BYTES;
    long wantedBytes = Math.min(bytesMax, checkpointSegments * segmentBytes);
    return checkpointSegments < FEW_SEGMENTS ? capacityBytes : Math.max(capacityBytes, wantedBytes);
  }

  static boolean isGrowthDue(long capacityBytes, long position, long plannedBytes) {
    return plannedBytes > capacityBytes
        && capacityBytes - position < LEAD_BYTES + bytesForReleases(capacityBytes);
  }

  static long bytesForReleases(long capacityBytes) {
    return capacityBytes / RELEASES_SHARE;
  }
}
