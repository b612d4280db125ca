package io.floe.multijvm.check;

import io.floe.multijvm.history.Event;
import io.floe.multijvm.history.History;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// How old an answer from a node's own state may be. A node shows what it has applied; one that
/// nothing happened to for a while has applied whatever was acknowledged before that while.
///
/// The nemesis says in the history from when to when a node was [#DISTURBED].
public final class Freshness {
  /// From here on the nemesis does something to the node.
  public static final String DISTURBED = "disturbed";

  /// From here on it does not.
  public static final String LEFT_ALONE = "left-alone";

  private final long lagNanos;
  private final Map<Integer, List<long[]>> disturbances = new HashMap<>();

  private Freshness(long lagNanos) {
    this.lagNanos = lagNanos;
  }

  /// Reads from a history what was done to whom.
  ///
  /// @param lagNanos how far a node that was left alone for so long may be behind
  public static Freshness of(List<Event> history, long lagNanos) {
    Freshness freshness = new Freshness(lagNanos);
    for (Event event : history) {
      if (!event.process().equals(History.NEMESIS)) {
        continue;
      }
      List<long[]> ofNode =
          freshness.disturbances.computeIfAbsent(event.node(), node -> new ArrayList<>());
      if (event.function().equals(DISTURBED)) {
        ofNode.add(new long[] {event.nanos(), Long.MAX_VALUE});
      } else if (event.function().equals(LEFT_ALONE)) {
        for (long[] disturbance : ofNode) {
          disturbance[1] = Math.min(disturbance[1], event.nanos());
        }
      }
    }
    return freshness;
  }

  /// Whether no node can have been behind between two moments.
  boolean areAllFresh(long fromNanos, long toNanos) {
    return disturbances.values().stream()
        .flatMap(List::stream)
        .noneMatch(each -> each[0] < toNanos && each[1] > fromNanos - lagNanos);
  }

  /// Whether a read must see what was acknowledged at some time by any node.
  boolean mustSee(long acknowledgedNanos, Operation read) {
    long since = read.invokedNanos() - lagNanos;
    if (read.node() == 0 || acknowledgedNanos > since) {
      return false;
    }
    for (long[] disturbance : disturbances.getOrDefault(read.node(), List.of())) {
      if (disturbance[0] < read.returnedNanos() && disturbance[1] > since) {
        return false;
      }
    }
    return true;
  }
}
