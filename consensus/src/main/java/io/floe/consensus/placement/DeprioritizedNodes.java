package io.floe.consensus.placement;

import io.floe.model.NodeId;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/// Nodes that are given nothing new to write while others can take it: those that say that their
/// disk is full or that they are stopping, and those that a writer of this node has left behind.
///
/// Whoever was left behind is spared for a minute, and twice as long when that happens again soon
/// after its return. Without it a roll would leave a slow node out and the next plan bring it back,
/// for ever. A slow node still completes a quorum that lacks one; one that takes nothing does not
/// ([#excluded]). A node that says it is [impaired][#impaired(long)] is only spared leading.
///
/// Units: nanoseconds of a clock that does not go back. Thread-safety: any thread.
public final class DeprioritizedNodes {
  /// A node that is full says so again and again; without a word for so long it has room. Whoever
  /// took nothing for another reason may take records again by then, too, and be needed.
  public static final long EXCLUDED_NANOS = 10_000_000_000L;

  /// Longer than a controlled shutdown, which normally ends this by closing its session.
  private static final long STOPPING_NANOS = 10_000_000_000L;

  /// An impaired node says so every second.
  private static final long IMPAIRED_NANOS = 10_000_000_000L;

  private static final long PAUSE_MIN_NANOS = 60_000_000_000L;
  private static final long PAUSE_MAX_NANOS = 3_600_000_000_000L;

  private final Map<NodeId, Long> excludedUntil = new TreeMap<>();
  private final Map<NodeId, Pause> pauses = new TreeMap<>();
  private final Map<NodeId, Long> stoppingUntil = new TreeMap<>();
  private final Map<NodeId, Long> impairedUntil = new TreeMap<>();
  private final long speedUp;

  private record Pause(long untilNanos, long lengthNanos) {}

  public DeprioritizedNodes() {
    this(1);
  }

  /// For simulations: divides every duration by `speedUp`.
  public DeprioritizedNodes(long speedUp) {
    this.speedUp = speedUp;
  }

  /// A node says that its disk is full.
  public synchronized void full(NodeId node, long nowNanos) {
    excludedUntil.put(node, nowNanos + EXCLUDED_NANOS / speedUp);
  }

  /// A node says that it is stopping.
  public synchronized void stopping(NodeId node, long nowNanos) {
    stoppingUntil.put(node, nowNanos + STOPPING_NANOS / speedUp);
  }

  /// The nodes that have said so lately, and are still connected.
  public synchronized SortedSet<NodeId> stopping(long nowNanos) {
    stoppingUntil.values().removeIf(until -> until - nowNanos <= 0);
    return new TreeSet<>(stoppingUntil.keySet());
  }

  /// A node says that it should lead no partition.
  public synchronized void impaired(NodeId node, long nowNanos) {
    impairedUntil.put(node, nowNanos + IMPAIRED_NANOS / speedUp);
  }

  /// The nodes that have said so lately.
  public synchronized SortedSet<NodeId> impaired(long nowNanos) {
    impairedUntil.values().removeIf(until -> until - nowNanos <= 0);
    return new TreeSet<>(impairedUntil.keySet());
  }

  /// The session with a node has closed, so its next process is not taken for the stopping one.
  public synchronized void disconnected(NodeId node) {
    stoppingUntil.remove(node);
  }

  /// A writer goes on without a node that lives.
  ///
  /// @param tookNothing whether it did not even take records slowly
  public synchronized void leftBehind(NodeId node, long nowNanos, boolean tookNothing) {
    if (tookNothing) {
      excludedUntil.put(node, nowNanos + EXCLUDED_NANOS / speedUp);
    }
    Pause last = pauses.get(node);
    long sinceReturn = last == null ? Long.MAX_VALUE : nowNanos - last.untilNanos;
    if (sinceReturn < 0) {
      return; // Other partitions have said so.
    }
    long length =
        last == null || sinceReturn > last.lengthNanos
            ? PAUSE_MIN_NANOS / speedUp
            : Math.min(2 * last.lengthNanos, PAUSE_MAX_NANOS / speedUp);
    pauses.put(node, new Pause(nowNanos + length, length));
  }

  /// Who is to be spared now.
  public synchronized SortedSet<NodeId> at(long nowNanos) {
    SortedSet<NodeId> deprioritized = excluded(nowNanos);
    deprioritized.addAll(stopping(nowNanos));
    pauses.forEach(
        (node, pause) -> {
          if (pause.untilNanos - nowNanos > 0) {
            deprioritized.add(node);
          }
        });
    return deprioritized;
  }

  /// Those of them that take nothing.
  public synchronized SortedSet<NodeId> excluded(long nowNanos) {
    TreeSet<NodeId> excluded = new TreeSet<>();
    excludedUntil.forEach(
        (node, until) -> {
          if (until - nowNanos > 0) {
            excluded.add(node);
          }
        });
    return excluded;
  }
}
