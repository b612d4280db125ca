package io.floe.api.group;

import org.jspecify.annotations.Nullable;

/// Where to move a group in some partitions. A target outside the log means its start or its end.
///
/// @param topic null for every topic in which the group has offsets; a [Shift] then skips the
///   partitions that have none
/// @param partition null for all
public record OffsetReset(@Nullable String topic, @Nullable Integer partition, Target target) {
  /// A place in a partition.
  public sealed interface Target {}

  public record Earliest() implements Target {}

  public record Latest() implements Target {}

  /// The first record at or after a time, or the end if there is none.
  public record Timestamp(long epochMillis) implements Target {}

  public record Offset(long offset) implements Target {}

  /// The committed offset plus a number, which may be negative.
  public record Shift(long records) implements Target {}
}
