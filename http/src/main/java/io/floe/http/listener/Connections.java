package io.floe.http.listener;

import io.floe.api.metrics.Metric;
import io.floe.api.metrics.MetricSink;
import io.floe.api.metrics.MetricSource;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.eclipse.jetty.io.Connection;
import org.jspecify.annotations.Nullable;

/// The open connections, their limit and their deadlines.
///
/// Jetty's own timeout starts again with every byte, so a slow client could keep a connection for
/// ever. Its connection limit stops accepting, which would keep the probes out.
///
/// Thread-safety: any thread. Connections are closed outside the lock, because that calls back.
final class Connections implements Connection.Listener, MetricSource {
  private enum Phase {
    IDLE,
    /// The headers of a request, or the body of one that was refused.
    RECEIVING,
    HANDLING,
    SENDING
  }

  /// @param bytesIn what the connection had received when the phase began
  private record State(Phase phase, long sinceNanos, long bytesIn) {
    static State of(Phase phase, Connection connection) {
      return new State(phase, System.nanoTime(), connection.getBytesIn());
    }
  }

  private final Limits limits;

  /// In the order in which they opened or last finished a request.
  private final Map<Connection, State> open = new LinkedHashMap<>();

  private long replaced;

  Connections(Limits limits) {
    this.limits = limits;
  }

  @Override
  public void onOpened(Connection connection) {
    Connection excess = add(connection);
    if (excess != null) {
      excess.getEndPoint().close();
    }
  }

  /// Returns the connection that has to make room, if any.
  private synchronized @Nullable Connection add(Connection connection) {
    open.put(connection, new State(Phase.IDLE, System.nanoTime(), 0));
    if (open.size() <= limits.connectionsMax()) {
      return null;
    }
    Connection oldest =
        open.entrySet().stream()
            .filter(each -> each.getValue().phase() != Phase.HANDLING)
            .map(Map.Entry::getKey)
            .findFirst()
            .orElseThrow();
    open.remove(oldest);
    replaced++;
    return oldest;
  }

  @Override
  public synchronized void onClosed(Connection connection) {
    open.remove(connection);
  }

  void receiving(Connection connection) {
    enter(Phase.RECEIVING, connection);
  }

  void handling(Connection connection) {
    enter(Phase.HANDLING, connection);
  }

  void sending(Connection connection) {
    enter(Phase.SENDING, connection);
  }

  void idle(Connection connection) {
    enter(Phase.IDLE, connection);
  }

  private synchronized void enter(Phase phase, Connection connection) {
    if (open.remove(connection) != null) {
      open.put(connection, State.of(phase, connection));
    }
  }

  /// Closes the connections that have missed their deadline. To be called periodically.
  void closeOverdue() {
    overdue().forEach(connection -> connection.getEndPoint().close());
  }

  private synchronized List<Connection> overdue() {
    open.replaceAll(
        (connection, state) ->
            state.phase() == Phase.IDLE && connection.getBytesIn() > state.bytesIn()
                ? State.of(Phase.RECEIVING, connection)
                : state);
    List<Connection> overdue = new ArrayList<>();
    open.forEach(
        (connection, state) -> {
          Duration limit =
              switch (state.phase()) {
                case IDLE -> limits.idleTimeout();
                case RECEIVING -> limits.receiveTimeout();
                case HANDLING -> null;
                case SENDING -> limits.sendTimeout();
              };
          if (limit != null && System.nanoTime() - state.sinceNanos() > limit.toNanos()) {
            overdue.add(connection);
          }
        });
    return overdue;
  }

  @Override
  public synchronized void collect(MetricSink sink) {
    sink.value(Metric.CONNECTIONS, open.size(), Listener.NAME);
    sink.value(
        Metric.CONNECTIONS_REJECTED_TOTAL, (double) replaced, Listener.NAME, "connections-max");
  }
}
