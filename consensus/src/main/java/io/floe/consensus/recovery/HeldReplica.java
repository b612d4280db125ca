package io.floe.consensus.recovery;

import io.floe.consensus.replication.message.OffsetRange;
import io.floe.model.PartitionId;
import io.floe.model.SegmentId;
import io.floe.model.metadata.RecordAges;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A replica in a surviving store, as its own files describe it. A store creates a replica only for
/// a segment that the metadata log has committed, so this outranks any [MetadataCopy]. Of the
/// output of a rewrite, the log has committed only the id.
///
/// @param isSealed whether it has a footer, which proves that the segment was sealed at `end`
/// @param damaged ranges below `end` that cannot be read, in order
/// @param earlierEnds batch boundaries before `end` and before any damage, in order. A replica
///   without a footer can be cut there if a later segment has taken its last offsets
/// @param rewritten null unless it is the output of a rewrite, which then has a footer
public record HeldReplica(
    SegmentId id,
    PartitionId partition,
    int epoch,
    long baseOffset,
    End end,
    boolean isSealed,
    List<OffsetRange> damaged,
    List<End> earlierEnds,
    @Nullable RecordAges rewritten) {
  public HeldReplica {
    damaged = List.copyOf(damaged);
    earlierEnds = List.copyOf(earlierEnds);
  }

  /// Of a segment that a writer appended to.
  public HeldReplica(
      SegmentId id,
      PartitionId partition,
      int epoch,
      long baseOffset,
      End end,
      boolean isSealed,
      List<OffsetRange> damaged,
      List<End> earlierEnds) {
    this(id, partition, epoch, baseOffset, end, isSealed, damaged, earlierEnds, null);
  }

  public boolean isRewritten() {
    return rewritten != null;
  }

  /// A batch boundary and the chain digest there.
  public record End(long offset, long digest) {}

  /// The last known boundary at or below `limit`, or null.
  @Nullable End lastEndUpTo(long limit) {
    if (end.offset() <= limit) {
      return end;
    }
    return earlierEnds.reversed().stream()
        .filter(earlier -> earlier.offset() <= limit)
        .findFirst()
        .orElse(null);
  }

  /// Whether the store can seal this replica at a batch boundary. A cut needs a scan, which damage
  /// before it prevents.
  boolean canEndAt(long offset) {
    return offset == end.offset() || (offset < end.offset() && !isSealed && isIntactBelow(offset));
  }

  boolean isIntactBelow(long offset) {
    return damaged.stream().allMatch(range -> range.from() >= offset);
  }
}
