package io.floe.consensus.node;

import io.floe.model.SegmentId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/// The inputs of committed rewrites that a store still holds. They are kept for a while, because
/// other nodes read from them until they have applied the commit too.
///
/// Thread-safety: none.
final class ReplacedSegments {
  private record Waiting(SegmentId segment, long sinceNanos) {}

  /// Their wait begins with the next [#takeDue].
  private final List<SegmentId> added = new ArrayList<>();

  private final Deque<Waiting> waiting = new ArrayDeque<>();

  void add(SegmentId segment) {
    added.add(segment);
  }

  boolean isEmpty() {
    return added.isEmpty() && waiting.isEmpty();
  }

  /// Removes and returns those that have waited for `delayNanos`.
  List<SegmentId> takeDue(long nowNanos, long delayNanos) {
    added.forEach(segment -> waiting.add(new Waiting(segment, nowNanos)));
    added.clear();
    List<SegmentId> due = new ArrayList<>();
    while (!waiting.isEmpty() && nowNanos - waiting.getFirst().sinceNanos() >= delayNanos) {
      due.add(waiting.removeFirst().segment());
    }
    return due;
  }
}
