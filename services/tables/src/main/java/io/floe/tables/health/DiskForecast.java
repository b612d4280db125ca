package io.floe.tables.health;

import io.floe.model.NodeId;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/// Extrapolates when disks will be full from their free space in the last hour. It uses the growth
/// of whole disks, because other topics and programs fill them too.
///
/// Thread-safety: any thread.
final class DiskForecast {
  private static final long WINDOW_NANOS = Duration.ofHours(1).toNanos();

  /// Files grow in steps, so a shorter time gives no useful rate.
  private static final long SPAN_NANOS_MIN = Duration.ofSeconds(30).toNanos();

  private record Sample(long nanos, long freeBytes) {}

  private record Trend(NodeId node, Sample first, Sample last) {
    boolean isMeasured() {
      return last.nanos - first.nanos >= SPAN_NANOS_MIN;
    }

    double secondsLeft() {
      double grownBytes = (double) (first.freeBytes - last.freeBytes);
      return isMeasured() && grownBytes > 0
          ? last.freeBytes / grownBytes * (last.nanos - first.nanos) / 1e9
          : Double.POSITIVE_INFINITY;
    }
  }

  private final Map<NodeId, Deque<Sample>> samples = new HashMap<>();

  /// Adds a sample of each node, and forgets all other nodes.
  synchronized void record(long nowNanos, Map<NodeId, Long> freeBytes) {
    samples.keySet().retainAll(freeBytes.keySet());
    freeBytes.forEach(
        (node, bytes) -> {
          Deque<Sample> history = samples.computeIfAbsent(node, _ -> new ArrayDeque<>());
          history.add(new Sample(nowNanos, bytes));
          // Measure from the peak, or space that was freed or added would hide the growth since.
          while (nowNanos - history.getFirst().nanos > WINDOW_NANOS
              || history.getFirst().freeBytes < bytes) {
            history.removeFirst();
          }
        });
  }

  /// A sentence about the node that will be full first, without its full stop.
  synchronized String describe(Set<NodeId> nodes) {
    return samples.entrySet().stream()
        .filter(each -> nodes.contains(each.getKey()))
        .map(
            each -> new Trend(each.getKey(), each.getValue().getFirst(), each.getValue().getLast()))
        .min(
            Comparator.comparingDouble(Trend::secondsLeft)
                .thenComparingLong(trend -> trend.last.freeBytes))
        .map(DiskForecast::describe)
        .orElse("The free space of its nodes is not known yet");
  }

  private static String describe(Trend trend) {
    String free =
        String.format(
            Locale.ROOT, "Node %s has %.1f GiB free", trend.node, trend.last.freeBytes / 0x1p30);
    if (!trend.isMeasured()) {
      return free + ", and its growth is not known yet";
    }
    return Double.isInfinite(trend.secondsLeft())
        ? free + ", and is not filling up at present"
        : free + ", and at the present growth will be full in " + time(trend.secondsLeft());
  }

  static String time(double seconds) {
    long minutes = Math.round(seconds / 60);
    long hours = minutes / 60;
    if (hours < 2) {
      return minutes < 2 ? "a minute" : minutes + " minutes";
    }
    if (hours < 48) {
      return hours + " hours";
    }
    return hours > 365 * 24 ? "over a year" : hours / 24 + " days";
  }
}
