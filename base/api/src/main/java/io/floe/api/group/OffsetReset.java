package io.floe.api.group;

import org.jspecify.annotations.Nullable;

/// Where to move a group in some partitions. A target outside the log means its start or its end.
///
/// @param topic null for every topic in which the group has offsets; a [Shift] then skips the
///   partitions that have none
/// @param partition null for all
public record OffsetReset(@Nullable String topic, @Nullable Integer partition, Target target) {
  /// A place in a partition.
  public sealed interface Target {
    /// The offset that is asked for, which may be outside the log.
    ///
    /// @param committed the group's offset, which only a [Shift] uses
    /// @param found the result of a [Timestamp]'s lookup; negative if there is no such record
    long wanted(long committed, long found);

    /// The offset to commit. The command line and the node both decide it here.
    default long resolve(long committed, long found, long startOffset, long endOffset) {
      return Math.max(startOffset, Math.min(wanted(committed, found), endOffset));
    }
  }

  public record Earliest() implements Target {
    @Override
    public long wanted(long committed, long found) {
      return 0;
    }
  }

  public record Latest() implements Target {
    @Override
    public long wanted(long committed, long found) {
      return Long.MAX_VALUE;
    }
  }

  /// The first record at or after a time, or the end if there is none.
  public record Timestamp(long epochMillis) implements Target {
    @Override
    public long wanted(long committed, long found) {
      return found < 0 ? Long.MAX_VALUE : found;
    }
  }

  public record Offset(long offset) implements Target {
    @Override
    public long wanted(long committed, long found) {
      return offset;
    }
  }

  /// The committed offset plus a number, which may be negative. A node does not count the offsets
  /// of gaps.
  public record Shift(long records) implements Target {
    @Override
    public long wanted(long committed, long found) {
      return committed + Math.min(records, Long.MAX_VALUE - committed);
    }
  }
}
