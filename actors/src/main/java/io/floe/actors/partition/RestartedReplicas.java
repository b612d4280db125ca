package io.floe.actors.partition;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/// Followers whose process began again while a segment was open, and whether they hold again what
/// the segment had then.
///
/// Thread-safety: none.
final class RestartedReplicas {
  private final Set<Integer> heardOf = new HashSet<>();

  /// How far each has to come, by its place in R.
  private final Map<Integer, Long> missing = new HashMap<>();

  private boolean isAnyComplete;

  /// A follower said in a new life where it stands. The first one is no return.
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

  void clear() {
    isAnyComplete = false;
  }
}
