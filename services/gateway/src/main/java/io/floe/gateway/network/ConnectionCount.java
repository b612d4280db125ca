package io.floe.gateway.network;

import io.floe.api.limits.Limit;
import io.floe.api.metrics.Metric;
import io.floe.api.metrics.MetricSink;
import java.net.InetAddress;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// How many connections there are, in all, from each address and on each listener.
///
/// Thread-safety: any thread.
final class ConnectionCount {
  private final int max;
  private final int perAddressMax;
  private final Map<InetAddress, Integer> byAddress = new HashMap<>();
  private final Map<String, OfListener> byListener = new HashMap<>();
  private int total;

  /// Why a connection is refused.
  enum Refusal {
    TOTAL("connections-max"),
    ADDRESS("connections-per-address-max"),
    PENDING_LOGINS("pending-logins"),
    RATE("connection-rate");

    private final String label;

    Refusal(String label) {
      this.label = label;
    }
  }

  private static final class OfListener {
    int open;
    final EnumMap<Refusal, Long> refused = new EnumMap<>(Refusal.class);
  }

  ConnectionCount(int max, int perAddressMax) {
    this.max = max;
    this.perAddressMax = perAddressMax;
  }

  /// Counts a connection, or returns the limit that refuses it.
  synchronized @Nullable Limit add(String listener, InetAddress address) {
    if (total >= max) {
      refused(listener, Refusal.TOTAL);
      return Limit.KAFKA_CONNECTIONS;
    }
    int there = byAddress.getOrDefault(address, 0);
    if (there >= perAddressMax) {
      refused(listener, Refusal.ADDRESS);
      return Limit.KAFKA_CONNECTIONS_PER_ADDRESS;
    }
    byAddress.put(address, there + 1);
    of(listener).open++;
    total++;
    return null;
  }

  synchronized void remove(String listener, InetAddress address) {
    byAddress.computeIfPresent(address, (a, there) -> there == 1 ? null : there - 1);
    of(listener).open--;
    total--;
  }

  synchronized void refused(String listener, Refusal why) {
    of(listener).refused.merge(why, 1L, Long::sum);
  }

  synchronized int total() {
    return total;
  }

  void collect(MetricSink sink, String listener) {
    int open;
    Map<Refusal, Long> refused;
    synchronized (this) {
      open = of(listener).open;
      refused = new EnumMap<>(of(listener).refused);
    }
    String label = SocketServer.metricLabel(listener);
    sink.value(Metric.CONNECTIONS, open, label);
    for (Refusal why : Refusal.values()) {
      sink.value(
          Metric.CONNECTIONS_REJECTED_TOTAL,
          (double) refused.getOrDefault(why, 0L),
          label,
          why.label);
    }
  }

  private OfListener of(String listener) {
    return byListener.computeIfAbsent(listener, _ -> new OfListener());
  }
}
