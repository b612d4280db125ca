package io.floe.actors.transit;

import io.floe.consensus.transit.Route;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/// The bytes of each route in about the last minute.
///
/// Units: nanoseconds of a monotonic clock. Thread-safety: any thread.
final class RecentRoutes {
  private static final long WINDOW_NANOS = TimeUnit.MINUTES.toNanos(1);

  private record Sample(long nanos, Map<Route, Long> totals) {}

  private final Deque<Sample> samples = new ArrayDeque<>();

  synchronized void sample(Map<Route, Long> totals, long nowNanos) {
    samples.add(new Sample(nowNanos, totals));
    while (nowNanos - samples.getFirst().nanos() > WINDOW_NANOS) {
      samples.removeFirst();
    }
  }

  /// Has only the routes that were used.
  synchronized Map<Route, Long> bytes() {
    Map<Route, Long> bytes = new EnumMap<>(Route.class);
    if (!samples.isEmpty()) {
      bytes.putAll(samples.getLast().totals());
      samples.getFirst().totals().forEach((route, old) -> bytes.merge(route, -old, Long::sum));
      bytes.values().removeIf(each -> each == 0);
    }
    return bytes;
  }
}
