package io.floe.model.metadata;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// How far a partition is compacted.
///
/// @param generation counts the committed steps of all passes. A step applies only to the
///   generation that its pass knows
/// @param cleanOffset no record below it has an older one of its key, and no transactional batch or
///   marker lies below it. It never falls
/// @param firstTombstone no tombstone below the clean offset lies before this offset;
///   [#NO_TOMBSTONE] if there is none
/// @param marks when the clean offset passed which offsets, in ascending order of both
/// @param lastPass the latest pass that reached its end
public record CompactionState(
    long generation,
    long cleanOffset,
    long firstTombstone,
    List<Mark> marks,
    @Nullable PendingRewrite pending,
    @Nullable Pass lastPass) {
  public static final long NO_TOMBSTONE = Long.MAX_VALUE;
  public static final int MARKS_MAX = 16;

  /// A partition that was never compacted.
  public static final CompactionState NONE =
      new CompactionState(0, 0, NO_TOMBSTONE, List.of(), null, null);

  public CompactionState {
    marks = List.copyOf(marks);
  }

  /// The clean offset had reached `offset` by this time, in milliseconds since 1970.
  public record Mark(long offset, long timeMillis) {}

  /// A finished pass. The sizes are those of the segments that it covered.
  public record Pass(long finishedMillis, long durationMillis, long bytesBefore, long bytesAfter) {}

  public CompactionState withPending(@Nullable PendingRewrite other) {
    return new CompactionState(generation, cleanOffset, firstTombstone, marks, other, lastPass);
  }

  /// The offset below which tombstones have been clean for `retentionMillis`.
  public long tombstonesExpiredBelow(long nowMillis, long retentionMillis) {
    long offset = 0;
    for (Mark mark : marks) {
      if (nowMillis - mark.timeMillis() >= retentionMillis) {
        offset = mark.offset();
      }
    }
    return offset;
  }
}
