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

  private record Replica(SegmentId segment, NodeId node) {}

  /// What a copy has to reach.
  ///
  /// @param sinceNanos when the segment ended there
  private record Debt(long endOffset, long sinceNanos, boolean isLate) {}

  private Map<Replica, Debt> debts = new HashMap<>();

  /// Looks once more; the more often, the more exact.
  ///
  /// @param behind all copies that are behind now
  /// @return by node the segments whose copies there are late
  public SortedMap<NodeId, SortedSet<SegmentId>> check(List<Behind> behind, long nowNanos) {
    Map<Replica, Debt> next = new HashMap<>();
    SortedMap<NodeId, SortedSet<SegmentId>> late = new TreeMap<>();
    for (Behind each : behind) {
      Replica replica = new Replica(each.segment(), each.node());
      Debt debt = debt(debts.get(replica), each, nowNanos);
      next.put(replica, debt);
      if (debt.isLate()) {
        late.computeIfAbsent(each.node(), _ -> new TreeSet<>()).add(each.segment());
      }
    }
    debts = next;
    return late;
  }

  private static Debt debt(@Nullable Debt before, Behind replica, long nowNanos) {
    if (before == null) {
      return new Debt(replica.endOffset(), nowNanos, false);
    }
    boolean isOverdue = nowNanos - before.sinceNanos() > TIMEOUT_NANOS;
    return replica.durableEnd() >= before.endOffset()
        // One that took too long stays late until it has come the next stretch in time.
        ? new Debt(replica.endOffset(), nowNanos, isOverdue)
        : new Debt(before.endOffset(), before.sinceNanos(), before.isLate() || isOverdue);
  }
}
