package io.floe.consensus.placement;

import io.floe.model.NodeId;
import io.floe.model.SegmentId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Tells copies that stay behind from those that a busy writer is always a little ahead of: a copy
/// is late while it lacks something that its segment had [#TIMEOUT_NANOS] ago.
///
/// Thread-safety: none.
public final class LaggingReplicas {
  /// A copy that keeps up is milliseconds behind.
  static final long TIMEOUT_NANOS = 3_000_000_000L;

  /// A copy that lacks some of an open segment.
  ///
  /// @param durableEnd end of what it has synced
  /// @param endOffset end of the segment
  public record Behind(SegmentId segment, NodeId node, long durableEnd, long endOffset) {}

  private record Copy(SegmentId segment, NodeId node) {}

  /// What a copy has to reach.
  ///
  /// @param sinceNanos when the segment ended there
  private record Debt(long endOffset, long sinceNanos, boolean isLate) {}

  private Map<Copy, Debt> debts = new HashMap<>();

  /// Looks once more; the more often, the more exact.
  ///
  /// @param behind all copies that are behind now
  /// @return by node the segments whose copies there are late
  public SortedMap<NodeId, SortedSet<SegmentId>> look(List<Behind> behind, long nowNanos) {
    Map<Copy, Debt> next = new HashMap<>();
    SortedMap<NodeId, SortedSet<SegmentId>> late = new TreeMap<>();
    for (Behind each : behind) {
      Copy copy = new Copy(each.segment(), each.node());
      Debt debt = debt(debts.get(copy), each, nowNanos);
      next.put(copy, debt);
      if (debt.isLate()) {
        late.computeIfAbsent(each.node(), _ -> new TreeSet<>()).add(each.segment());
      }
    }
    debts = next;
    return late;
  }

  private static Debt debt(@Nullable Debt before, Behind copy, long nowNanos) {
    if (before == null) {
      return new Debt(copy.endOffset(), nowNanos, false);
    }
    boolean isOverdue = nowNanos - before.sinceNanos() > TIMEOUT_NANOS;
    return copy.durableEnd() >= before.endOffset()
        // One that took too long stays late until it has come the next stretch in time.
        ? new Debt(copy.endOffset(), nowNanos, isOverdue)
        : new Debt(before.endOffset(), before.sinceNanos(), before.isLate() || isOverdue);
  }
}
