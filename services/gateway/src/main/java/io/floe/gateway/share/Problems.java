package io.floe.gateway.share;

import io.floe.model.share.SharePartitionCore;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/// The failing activities of one share partition, each of which pauses between its attempts.
///
/// Thread-safety: none.
final class Problems {
  private final Map<Problem.Kind, Problem> current = new EnumMap<>(Problem.Kind.class);
  private final Map<Problem.Kind, Long> pausedUntil = new EnumMap<>(Problem.Kind.class);

  void failed(Problem.Kind kind, String text, long nowMillis) {
    report(kind, text, nowMillis);
    pause(kind, nowMillis + kind.pauseMillis);
  }

  /// As [#failed], without a pause.
  void report(Problem.Kind kind, String text, long nowMillis) {
    Problem before = current.get(kind);
    current.put(kind, new Problem(kind, text, before == null ? nowMillis : before.sinceMillis()));
  }

  void succeeded(Problem.Kind kind) {
    current.remove(kind);
  }

  void pause(Problem.Kind kind, long untilMillis) {
    pausedUntil.put(kind, untilMillis);
  }

  boolean isPaused(Problem.Kind kind) {
    return pausedUntil.containsKey(kind);
  }

  /// Ends the pauses that are due.
  void tick(long nowMillis) {
    pausedUntil.values().removeIf(untilMillis -> untilMillis <= nowMillis);
  }

  long nextDeadlineMillis() {
    return pausedUntil.isEmpty() ? SharePartitionCore.NEVER : Collections.min(pausedUntil.values());
  }

  List<Problem> all() {
    return List.copyOf(current.values());
  }
}
