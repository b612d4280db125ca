package io.floe.gateway.network;

import io.floe.api.metrics.Metric;
import io.floe.api.metrics.MetricSink;
import io.floe.api.metrics.MetricSource;
import io.floe.model.metadata.KafkaEndpoint;
import java.nio.channels.ServerSocketChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.metrics.Metrics;

/// The listening sockets of a node, and the network threads that serve their connections. All
/// listeners share the threads, the connection limits and the memory.
///
/// Thread-safety: any thread.
public final class SocketServer implements MetricSource, AutoCloseable {
  private final NetworkSettings settings;
  private final ConnectionCount counts;
  private final RequestMemory memory;
  private final ResponseMemory responseMemory;
  private final List<String> listenerNames;
  private final Metrics metrics = new Metrics();
  private final List<NetworkThread> threads = new ArrayList<>();
  private final List<Acceptor> acceptors = new ArrayList<>();

  /// Serves bound sockets, which it then owns.
  ///
  /// @param listeners the sockets by their listeners
  public SocketServer(
      Map<Listener, ServerSocketChannel> listeners,
      NetworkSettings settings,
      ResponseMemory responseMemory,
      RequestHandler handler) {
    this.settings = settings;
    this.responseMemory = responseMemory;
    this.listenerNames = listeners.keySet().stream().map(Listener::name).toList();
    this.counts =
        new ConnectionCount(settings.connectionsMax(), settings.connectionsPerAddressMax());
    memory =
        new RequestMemory(
            settings.requestMemoryBytes(), () -> threads.forEach(NetworkThread::wakeUp));
    for (int i = 0; i < settings.networkThreads(); i++) {
      threads.add(new NetworkThread(i, metrics, memory, responseMemory, settings, handler, counts));
    }
    listeners.forEach(
        (listener, socket) ->
            acceptors.add(new Acceptor(listener, socket, settings, counts, threads)));
  }

  public void start() {
    threads.forEach(NetworkThread::start);
    acceptors.forEach(Acceptor::start);
  }

  /// Connections that are open.
  public int connections() {
    return counts.total();
  }

  /// Bytes of requests that are being received or handled.
  public long requestMemoryUsed() {
    return memory.usedBytes();
  }

  /// The label `listener` of a Kafka listener's metrics.
  public static String metricLabel(String listener) {
    return listener.equals(KafkaEndpoint.DEFAULT_LISTENER) ? "kafka" : "kafka:" + listener;
  }

  @Override
  public void collect(MetricSink sink) {
    listenerNames.forEach(listener -> counts.collect(sink, listener));
    sink.value(Metric.BUFFER_USED_BYTES, (double) memory.usedBytes(), "kafka-requests");
    sink.value(Metric.BUFFER_LIMIT_BYTES, (double) memory.size(), "kafka-requests");
    sink.value(Metric.BUFFER_USED_BYTES, (double) responseMemory.usedBytes(), "kafka-responses");
    sink.value(Metric.BUFFER_LIMIT_BYTES, (double) responseMemory.totalBytes(), "kafka-responses");
  }

  /// Stops accepting and reading, waits until everything in flight was answered, for at most the
  /// shutdown timeout, and closes all connections.
  @Override
  public void close() {
    acceptors.forEach(Acceptor::close);
    long timeoutNanos = settings.shutdownTimeout().toNanos();
    long deadlineNanos = System.nanoTime() + timeoutNanos;
    threads.forEach(thread -> thread.beginShutdown(deadlineNanos));
    try {
      for (NetworkThread thread : threads) {
        // A little longer than their own deadline, for the closing itself.
        thread.join(settings.shutdownTimeout().toMillis() + 1_000);
      }
      for (Acceptor acceptor : acceptors) {
        acceptor.join(1_000);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    metrics.close();
  }
}
