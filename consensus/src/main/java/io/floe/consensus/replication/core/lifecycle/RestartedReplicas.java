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

  private boolean isAnyComplete;

  /// A new incarnation of a follower reported its end. The first report is not a restart.
  void rejoined(int replica, long durableEnd, long segmentEnd) {
    if (!heardOf.add(replica)) {
      missing.put(replica, segmentEnd);
      durable(replica, durableEnd);
    }
  }

  void durable(int replica, long durableEnd) {
    Long wanted = missing.get(replica);
    if (wanted != null && durableEnd >= wanted) {
      missing.remove(replica);
      isAnyComplete = true;
    }
  }

  boolean isAnyComplete() {
    return isAnyComplete;
  }
}
