package io.floe.consensus.placement;

import io.floe.model.NodeId;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;

/// Nodes that are to take copies of sealed segments and take none, most often since their disk is
/// full. Others are asked before them for a while.
///
/// Only the target hears why a copy fails. The others see that the metadata lists no new copy
/// there, and each judges for itself: where two come to different targets, one of two copies was
/// made in vain.
///
/// Units: nanoseconds of a clock that does not go back. Thread-safety: none.
public final class IdleTargets {
  /// Four large segments at a time come in well within this.
  private static final long TIMEOUT_NANOS = 600_000_000_000L;

  private static final long PAUSE_NANOS = 3_600_000_000_000L;

  /// Since when a node is to take copies, or when it took the last one.
  private final Map<NodeId, Long> waitingSince = new TreeMap<>();

  private final Map<NodeId, Long> idleUntil = new TreeMap<>();

  /// Takes the copies of a new plan, for all nodes.
  public void planned(List<RepairJob> copies, long nowNanos) {
    TreeSet<NodeId> targets = new TreeSet<>();
    copies.forEach(job -> targets.add(job.target().node()));
    waitingSince.keySet().retainAll(targets);
    targets.forEach(node -> waitingSince.putIfAbsent(node, nowNanos));
  }

  /// The metadata lists a new copy on a node.
  public void copied(NodeId node, long nowNanos) {
    waitingSince.replace(node, nowNanos);
  }

  /// Time went by. Whether another plan may follow from it.
  public boolean tick(long nowNanos) {
    boolean isChanged = idleUntil.values().removeIf(until -> until - nowNanos <= 0);
    for (Map.Entry<NodeId, Long> each : waitingSince.entrySet()) {
      if (nowNanos - each.getValue() >= TIMEOUT_NANOS) {
        each.setValue(nowNanos);
        isChanged |= idleUntil.put(each.getKey(), nowNanos + PAUSE_NANOS) == null;
      }
    }
    return isChanged;
  }

  /// Whether others are to be asked before it.
  public boolean isIdle(NodeId node) {
    return idleUntil.containsKey(node);
  }
}
