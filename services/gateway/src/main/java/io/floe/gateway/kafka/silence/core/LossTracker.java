package io.floe.gateway.kafka.silence.core;

import io.floe.model.NodeId;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Turns this node's changing view of its peers into at most one current [Loss].
///
/// - A loss begins when a node falls silent while most nodes still serve. Otherwise this node is
///   probably the one that was cut off or paused. It replaces an earlier loss.
/// - It ends when its nodes are no longer silent, when the majority is gone, or when clients have
///   reached their own timeouts.
/// - A node whose loss has prompted clients causes no other for a minute.
///
/// Units: nanoseconds of a monotonic clock. Thread-safety: none. Source: ADR 77.
public final class LossTracker {
  /// The default `request.timeout.ms` of Kafka's Java clients.
  static final long DURATION_NANOS = 30_000_000_000L;

  static final long FLAP_NANOS = 60_000_000_000L;

  private final NodeId self;

  /// The nodes whose present silence has been dealt with.
  private final Set<NodeId> known = new TreeSet<>();

  /// The silent nodes of the current loss, and of those that it replaced.
  private final Set<NodeId> lost = new TreeSet<>();

  private final Map<NodeId, Long> promptedNanos = new TreeMap<>();
  private @Nullable Loss current;
  private long losses;

  public LossTracker(NodeId self) {
    this.self = self;
  }

  /// The nodes with a Kafka listener.
  ///
  /// @param serving in id order, with this node
  /// @param silent those that were lost without closing their connections
  /// @param count all of them, also those that have crashed or stopped
  public record View(List<NodeId> serving, List<NodeId> silent, int count) {}

  /// Returns the current loss, or null.
  public @Nullable Loss step(View view, long nowNanos) {
    boolean hasMajority = 2 * view.serving().size() > view.count();
    known.retainAll(view.silent());
    lost.retainAll(view.silent());
    promptedNanos.values().removeIf(nanos -> nowNanos - nanos >= FLAP_NANOS);
    if (current != null
        && (lost.isEmpty()
            || !hasMajority
            || nowNanos - current.noticedNanos() >= DURATION_NANOS)) {
      current = null;
      lost.clear();
    }
    for (NodeId node : view.silent()) {
      if (known.add(node) && hasMajority && !promptedNanos.containsKey(node)) {
        lost.add(node);
        current = new Loss(++losses, node, nowNanos, Math.max(0, view.serving().indexOf(self)));
      }
    }
    if (current != null && current.isPromptDue(nowNanos)) {
      lost.forEach(node -> promptedNanos.putIfAbsent(node, nowNanos));
    }
    return current;
  }
}
