package io.floe.consensus.recovery;

import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.SegmentRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The segments of one partition that survive in the object store. Where a survivor holds other
/// segments for the same offsets, the objects win, because restore points list them.
final class RemoteChain {
  /// By base offset.
  private final NavigableMap<Long, SegmentRecord> segments = new TreeMap<>();

  /// @param listed null for a partition that the surviving metadata lacks
  RemoteChain(@Nullable PartitionRecord listed, List<SurvivingChain.Held> replicas) {
    if (listed == null) {
      return;
    }
    for (SegmentRecord segment : listed.chain()) {
      if (segment.remote() != null && segment.sealed().endOffset() > listed.logStartOffset()) {
        segments.put(segment.baseOffset(), segment);
      }
    }
    long end = segments.isEmpty() ? 0 : segments.lastEntry().getValue().sealed().endOffset();
    for (SurvivingChain.Held held : replicas) {
      // A later rewrite that reaches beyond the objects may be all that is left of its inputs.
      if (held.replica().isRewritten() && held.endOffset() > end) {
        segments.tailMap(held.replica().baseOffset(), true).clear();
      }
    }
  }

  /// Whether objects have some of a replica's offsets, and it is not a whole replica of one of
  /// them.
  boolean replaces(SurvivingChain.Held held) {
    HeldReplica replica = held.replica();
    Map.Entry<Long, SegmentRecord> below =
        segments.lowerEntry(Math.max(held.endOffset(), replica.baseOffset() + 1));
    if (below == null || below.getValue().sealed().endOffset() <= replica.baseOffset()) {
      return false;
    }
    SegmentRecord segment = below.getValue();
    return segment.isArchive()
        || !segment.id().equals(replica.id())
        || !replica.canEndAt(segment.sealed().endOffset());
  }

  /// Gives the kept segments their objects, and adds the others as evicted.
  List<SegmentRecord> mergedWith(List<SegmentRecord> kept) {
    NavigableMap<Long, SegmentRecord> merged = new TreeMap<>();
    kept.forEach(segment -> merged.put(segment.baseOffset(), segment));
    segments.forEach(
        (base, segment) -> {
          SegmentRecord held = merged.get(base);
          merged.put(
              base,
              held == null
                  ? segment.withState(segment.sealed().evicted())
                  : held.withState(held.sealed().withRemote(segment.remote())));
        });
    return new ArrayList<>(merged.values());
  }
}
