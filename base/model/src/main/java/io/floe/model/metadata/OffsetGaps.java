package io.floe.model.metadata;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// Offset arithmetic that leaves out the gaps of one partition. Offsets that compaction has
/// emptied, markers and aborted records still count, as in Kafka.
///
/// @param gaps in offset order, without overlaps
public record OffsetGaps(List<ForcedGap> gaps) {
  public static final OffsetGaps NONE = new OffsetGaps(List.of());

  public OffsetGaps {
    gaps = List.copyOf(gaps);
  }

  /// The gaps of a partition; none for null, which stands for one that the metadata lacks.
  public static OffsetGaps of(@Nullable PartitionRecord partition) {
    return partition == null || partition.gaps().isEmpty()
        ? NONE
        : new OffsetGaps(partition.gaps());
  }

  /// The number of offsets in [from, to) that are in no gap; 0 if the range is empty.
  public long count(long from, long to) {
    long count = Math.max(0, to - from);
    for (ForcedGap gap : gaps) {
      count -= Math.max(0, Math.min(to, gap.toOffset()) - Math.max(from, gap.fromOffset()));
    }
    return count;
  }

  /// The offset that lies `distance` counted offsets after `offset`, or before it if `distance` is
  /// negative. The result is at least 0, and does not overflow.
  public long shift(long offset, long distance) {
    return distance < 0
        ? back(offset, -Math.max(distance, -Long.MAX_VALUE))
        : forward(offset, distance);
  }

  private long forward(long offset, long distance) {
    long position = offset;
    long left = distance;
    for (ForcedGap gap : gaps) {
      long before = Math.max(0, gap.fromOffset() - position);
      if (gap.toOffset() > position && left > before) {
        left -= before;
        position = gap.toOffset();
      }
    }
    return position + Math.min(left, Long.MAX_VALUE - position);
  }

  private long back(long offset, long distance) {
    long position = offset;
    long left = distance;
    for (int i = gaps.size() - 1; i >= 0; i--) {
      ForcedGap gap = gaps.get(i);
      long after = Math.max(0, position - gap.toOffset());
      if (gap.fromOffset() < position && left > after) {
        left -= after;
        position = gap.fromOffset();
      }
    }
    return Math.max(0, position - left);
  }

  /// The last gap that begins below `offset`, or null.
  public @Nullable ForcedGap lastBelow(long offset) {
    for (int i = gaps.size() - 1; i >= 0; i--) {
      if (gaps.get(i).fromOffset() < offset) {
        return gaps.get(i);
      }
    }
    return null;
  }
}
