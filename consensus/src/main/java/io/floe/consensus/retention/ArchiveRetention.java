package io.floe.consensus.retention;

import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.RemoteSegment;
import io.floe.model.metadata.SegmentRecord;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.pcollections.PVector;

/// Plans the retention of a chain that may begin with an archive. Where the plan stops at one that
/// may have expired segments, it puts that archive's entries in its place and plans again.
public final class ArchiveRetention {
  /// The next check goes on where this one stops.
  private static final int PAGES_MAX = 16;

  private ArchiveRetention() {}

  /// As [RetentionPlan#of].
  ///
  /// @param pages gives an archive's entries, or null if they cannot be read now
  public static RetentionPlan plan(
      PartitionRecord partition,
      RetentionPolicy policy,
      long nowMillis,
      RetentionPlan.OpenSegment open,
      RetentionPlan.SealedSegments segments,
      Function<SegmentRecord, @Nullable List<SegmentRecord>> pages) {
    PartitionRecord view = partition;
    for (int loaded = 0; ; loaded++) {
      RetentionPlan plan = RetentionPlan.of(view, policy, nowMillis, open, segments);
      PVector<SegmentRecord> chain = view.chain();
      int index = 0;
      while (chain.get(index).isSealed()
          && chain.get(index).sealed().endOffset() <= plan.logStartOffset()) {
        index++;
      }
      boolean mayShrink =
          chain.get(index).remote() instanceof RemoteSegment.Archived archive
              && (policy.isTooOld(archive.oldestMillis(), nowMillis)
                  || (policy.isBySize() && sizeBytes(chain, open, segments) > policy.keptBytes()));
      List<SegmentRecord> entries =
          mayShrink && loaded < PAGES_MAX ? pages.apply(chain.get(index)) : null;
      if (entries == null) {
        return plan;
      }
      view = view.withChain(chain.minus(index).plusAll(index, entries));
    }
  }

  private static long sizeBytes(
      List<SegmentRecord> chain,
      RetentionPlan.OpenSegment open,
      RetentionPlan.SealedSegments segments) {
    return open.sizeBytes()
        + chain.stream()
            .map(segments::status)
            .filter(Objects::nonNull)
            .mapToLong(SegmentStatus::sizeBytes)
            .sum();
  }
}
