package io.floe.gateway.network;

import io.floe.api.metrics.Metric;
import io.floe.api.metrics.MetricSink;
import java.net.InetAddress;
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

  private static final class OfListener {
    int open;
    long refusedAtMax;
    long refusedAtAddressMax;
  }

  ConnectionCount(int max, int perAddressMax) {
    this.max = max;
    this.perAddressMax = perAddressMax;
  }

  /// Counts a connection, or says why it must be refused.
  synchronized @Nullable String add(String listener, InetAddress address) {
    if (total >= max) {
      of(listener).refusedAtMax++;
      return "there are " + max + " connections (floe.gateway.connections-max)";
    }
    int there = byAddress.getOrDefault(address, 0);
    if (there >= perAddressMax) {
      of(listener).refusedAtAddressMax++;
      return "there are "
          + perAddressMax
          + " connections from this address (floe.gateway.connections-per-address-max)";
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

  synchronized int total() {
    return total;
  }

  void collect(MetricSink sink, String listener) {
    int open;
    long refusedAtMax;
    long refusedAtAddressMax;
    synchronized (this) {
      OfListener counts = of(listener);
      open = counts.open;
      refusedAtMax = counts.refusedAtMax;
      refusedAtAddressMax = counts.refusedAtAddressMax;
    }
    String label = SocketServer.metricLabel(listener);
    Metric rejected = Metric.CONNECTIONS_REJECTED_TOTAL;
    sink.value(Metric.CONNECTIONS, open, label);
    sink.value(rejected, (double) refusedAtMax, label, "connections-max");
    sink.value(rejected, (double) refusedAtAddressMax, label, "connections-per-address-max");
  }

  private OfListener of(String listener) {
    return byListener.computeIfAbsent(listener, _ -> new OfListener());
  }
}
