package io.floe.api.group;

import org.jspecify.annotations.Nullable;

/// How far a group is behind in one or more partitions. Neither value is negative, and each is null
/// if it is unknown for any of the partitions.
///
/// A group's position is its committed offset, or the log start offset if that is higher or nothing
/// is committed. There is no lag in a partition if only markers, aborted records and compacted
/// offsets follow the position.
///
/// A share group's position is its start offset, and the records that it has finished above it do
/// not count. It has no lag in a partition without a start offset.
///
/// @param records the offsets from the position to the high watermark that are in no gap, added up
/// @param millis the age of the next record to read, where that is greatest; 0 without lag
public record Lag(@Nullable Long records, @Nullable Long millis) {
  public static final Lag NONE = new Lag(0L, 0L);
  public static final Lag UNKNOWN = new Lag(null, null);

  /// The lag in the partitions of both.
  public Lag plus(Lag other) {
    return new Lag(
        records == null || other.records == null ? null : Long.valueOf(records + other.records),
        millis == null || other.millis == null
            ? null
            : Long.valueOf(Math.max(millis, other.millis)));
  }

  public @Nullable Double seconds() {
    return millis == null ? null : Double.valueOf(millis / 1000.0);
  }
}
