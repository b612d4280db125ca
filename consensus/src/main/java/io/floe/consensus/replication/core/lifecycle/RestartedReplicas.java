package io.floe.consensus.replication.core.lifecycle;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/// Tracks followers that restarted while the segment was open, and whether one of them has caught
/// up with the end that the segment had at its return.
///
/// Thread-safety: none.
final class RestartedReplicas {
  private final Set<Integer> heardOf = new HashSet<>();

  /// The offset that each must reach, by its index in the replica set.
  private final Map<Integer, Long> missing = new HashMap<>();

  /// Followers that have reported a doubt which catching up does not end.
  private final Set<Integer> inDoubt = new HashSet<>();

  private boolean isAnyComplete;
  private boolean isAnyCompleteInDoubt;

  /// A new incarnation of a follower reported its end. The first report is not a restart, unless it
  /// has a doubt.
  void rejoined(int replica, long durableEnd, long doubtEnd, long segmentEnd) {
    if (doubtEnd > segmentEnd) {
      inDoubt.add(replica);
    }
    if (!heardOf.add(replica) || inDoubt.contains(replica)) {
      missing.put(replica, segmentEnd);
      durable(replica, durableEnd);
    }
  }

  void durable(int replica, long durableEnd) {
    Long wanted = missing.get(replica);
    if (wanted != null && durableEnd >= wanted) {
      missing.remove(replica);
      isAnyComplete = true;
      isAnyCompleteInDoubt |= inDoubt.contains(replica);
    }
  }

  boolean isAnyComplete() {
    return isAnyComplete;
  }

  boolean isAnyCompleteInDoubt() {
    return isAnyCompleteInDoubt;
  }
}
