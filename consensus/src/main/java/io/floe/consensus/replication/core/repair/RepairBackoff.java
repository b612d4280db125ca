package io.floe.consensus.replication.core.repair;

import io.floe.model.NodeId;
import io.floe.model.SegmentId;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The segments that a [RepairScheduler] leaves alone for a while, so that one which cannot be
/// repaired does not keep the others waiting.
final class RepairBackoff {
  static final long BACKOFF_NANOS = 10_000_000_000L;

  /// @param awaitedSource ends the deferral early when it connects; null if only time does
  private record Deferral(long untilNanos, @Nullable NodeId awaitedSource) {}

  private final Map<SegmentId, Deferral> deferrals = new TreeMap<>();

  /// Consecutive failed repairs.
  private final Map<SegmentId, Integer> failures = new TreeMap<>();

  boolean isDeferred(SegmentId segment) {
    return deferrals.containsKey(segment);
  }

  void defer(SegmentId segment, long untilNanos) {
    defer(segment, untilNanos, null);
  }

  private void defer(SegmentId segment, long untilNanos, @Nullable NodeId awaitedSource) {
    Deferral before = deferrals.get(segment);
    NodeId awaited = awaitedSource == null && before != null ? before.awaitedSource : awaitedSource;
    deferrals.put(segment, new Deferral(untilNanos, awaited));
  }

  /// @param unconnectedSource a source that had no session when the repair began, as after a start
  void failed(SegmentId segment, @Nullable NodeId unconnectedSource, long nowNanos) {
    failures.merge(segment, 1, Integer::sum);
    defer(segment, nowNanos + BACKOFF_NANOS, unconnectedSource);
  }

  int failures(SegmentId segment) {
    return failures.getOrDefault(segment, 0);
  }

  void forgetFailures(SegmentId segment) {
    failures.remove(segment);
  }

  /// Ends the deferrals that are over, and returns whether there were any.
  boolean tick(long nowNanos, Predicate<NodeId> isConnected) {
    return deferrals
        .values()
        .removeIf(
            each ->
                each.untilNanos - nowNanos < 0
                    || (each.awaitedSource != null && isConnected.test(each.awaitedSource)));
  }
}
