package io.floe.persistence;

import java.util.LinkedHashMap;
import java.util.Map;

/// The sequence numbers that rejected events have used up. An entity continues after them, so its
/// next event must name the last stored one as its predecessor.
///
/// Thread-safety: any thread.
final class Gaps {
  /// An entity whose gap was forgotten fails one write with a conflict, and recovers.
  private static final int ENTITIES_MAX = 100_000;

  /// The entity is at `used`, and its last event is `stored`.
  private record Gap(long stored, long used) {}

  private final Map<String, Gap> gaps = new LinkedHashMap<>();

  /// The last stored event of an entity that has used the numbers up to `used`.
  synchronized long lastStored(String persistenceId, long used) {
    Gap gap = gaps.get(persistenceId);
    return gap != null && gap.used == used ? gap.stored : used;
  }

  synchronized void update(String persistenceId, long stored, long used) {
    gaps.remove(persistenceId);
    if (stored < used) {
      gaps.put(persistenceId, new Gap(stored, used));
    }
    if (gaps.size() > ENTITIES_MAX) {
      gaps.remove(gaps.keySet().iterator().next());
    }
  }

  /// Forgets a gap that another incarnation has written past.
  synchronized void recovered(String persistenceId, long highest) {
    gaps.computeIfPresent(persistenceId, (id, gap) -> gap.stored == highest ? gap : null);
  }
}
