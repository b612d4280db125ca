package io.floe.actors.metrics;

import io.floe.api.metrics.Metric;
import io.floe.api.metrics.MetricSink;
import io.floe.api.metrics.MetricSource;
import io.floe.transport.TransportStatistics;
import java.util.Locale;
import java.util.function.Supplier;

/// Reports the statistics of the replication transport.
public record TransportMetrics(Supplier<TransportStatistics> transport) implements MetricSource {
  @Override
  public void collect(MetricSink sink) {
    TransportStatistics statistics = transport.get();
    statistics.peers().forEach((node, peer) -> report(node.toString(), peer, sink));
    sink.value(Metric.TRANSPORT_RETRANSMITS_TOTAL, (double) statistics.retransmits());
    TransportStatistics.Network network = statistics.network();
    sink.value(Metric.TRANSPORT_SENT_DATAGRAMS_TOTAL, (double) network.datagramsSent());
    sink.value(Metric.TRANSPORT_SEND_CALLS_TOTAL, (double) network.sendCalls());
    sink.value(Metric.TRANSPORT_UDP_OFFLOAD, network.sendRefusal() == null ? 1 : 0, "send");
    sink.value(Metric.TRANSPORT_UDP_OFFLOAD, network.receiveRefusal() == null ? 1 : 0, "receive");
    sink.value(Metric.TRANSPORT_SHARED_MEMORY_BYTES, (double) statistics.sharedMemoryBytes());
  }

  private static void report(String node, TransportStatistics.Peer peer, MetricSink sink) {
    boolean isConnected = peer.sessionNumber() != 0;
    sink.value(Metric.PEER_CONNECTED, isConnected ? 1 : 0, node);
    if (isConnected && peer.roundTripNanos() >= 0) {
      sink.value(Metric.PEER_RTT_SECONDS, peer.roundTripNanos() / 1e9, node);
    }
    TransportStatistics.Congestion congestion = peer.congestion();
    if (congestion != null) {
      sink.value(Metric.PEER_CONGESTION_WINDOW_BYTES, congestion.windowBytes(), node);
      sink.value(Metric.PEER_CONGESTION_WAIT_SECONDS_TOTAL, congestion.waitedNanos() / 1e9, node);
    }
    peer.streams()
        .forEach(
            (lane, stream) ->
                sink.value(
                    Metric.PEER_SENT_BYTES_TOTAL,
                    (double) stream.bytesSent(),
                    node,
                    lane.name().toLowerCase(Locale.ROOT)));
  }
}
