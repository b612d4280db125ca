package io.floe.http.listener;

import io.floe.api.limits.Limit;
import io.floe.api.limits.LimitRefusals;
import io.floe.api.metrics.Metric;
import io.floe.api.metrics.MetricSink;
import io.floe.api.metrics.MetricSource;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.eclipse.jetty.io.Connection;
import org.eclipse.jetty.io.EndPoint;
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

  /// @param bytesIn what the socket had received when the phase began
  /// @param hasLoggedIn whether a request on it has had valid credentials, or needs none
  private record State(Phase phase, long sinceNanos, long bytesIn, boolean hasLoggedIn) {
    State enter(Phase next, EndPoint socket) {
      return new State(next, System.nanoTime(), received(socket), hasLoggedIn);
    }
  }

  private final Limits limits;
  private final Supplier<LimitRefusals> refusals;
  private final @Nullable Duration loginTimeout;

  /// By socket, because one has several of Jetty's connections with TLS. In the order in which they
  /// opened or last finished a request.
  private final Map<EndPoint, State> open = new LinkedHashMap<>();

  private long replaced;

  /// @param loginTimeout caps every deadline before a login; null if none is required
  Connections(Limits limits, @Nullable Duration loginTimeout, Supplier<LimitRefusals> refusals) {
    this.refusals = refusals;
    this.limits = limits;
    this.loginTimeout = loginTimeout;
  }

  private static EndPoint socket(Connection connection) {
    EndPoint end = connection.getEndPoint();
    return end instanceof EndPoint.Wrapper tls ? tls.unwrap() : end;
  }

  private static long received(EndPoint socket) {
    return socket.getConnection().getBytesIn();
  }

  @Override
  public void onOpened(Connection connection) {
    EndPoint excess = add(socket(connection));
    if (excess != null) {
      refusals
          .get()
          .record(
              Limit.HTTP_CONNECTIONS,
              limits.connectionsMax()
                  + " connections are open, so the one that has waited longest was closed",
              String.valueOf(excess.getRemoteSocketAddress()));
      excess.close();
    }
  }

  /// Returns the socket that has to make room, if any.
  private synchronized @Nullable EndPoint add(EndPoint socket) {
    if (socket.isOpen()) {
      open.putIfAbsent(socket, new State(Phase.IDLE, System.nanoTime(), 0, loginTimeout == null));
    }
    if (open.size() <= limits.connectionsMax()) {
      return null;
    }
    // A flood of clients that do not log in must replace its own connections.
    boolean isFlood =
        open.values().stream()
                .filter(state -> !state.hasLoggedIn() && state.phase() != Phase.HANDLING)
                .count()
            > limits.connectionsMax() / 4;
    EndPoint oldest =
        open.entrySet().stream()
            .filter(each -> each.getValue().phase() != Phase.HANDLING)
            .filter(each -> !isFlood || !each.getValue().hasLoggedIn())
            .map(Map.Entry::getKey)
            .findFirst()
            .orElse(socket);
    open.remove(oldest);
    replaced++;
    return oldest;
  }

  @Override
  public synchronized void onClosed(Connection connection) {
    // The connection that detects TLS closes when it hands its socket on.
    if (!socket(connection).isOpen()) {
      open.remove(socket(connection));
    }
  }

  synchronized void loggedIn(Connection connection) {
    open.computeIfPresent(
        socket(connection),
        (_, state) -> new State(state.phase(), state.sinceNanos(), state.bytesIn(), true));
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
    EndPoint socket = socket(connection);
    State state = open.remove(socket);
    if (state != null) {
      open.put(socket, state.enter(phase, socket));
    }
  }

  /// Closes the connections that have missed their deadline. To be called periodically.
  void closeOverdue() {
    overdue().forEach(EndPoint::close);
  }

  private synchronized List<EndPoint> overdue() {
    open.replaceAll(
        (socket, state) ->
            state.phase() == Phase.IDLE && received(socket) > state.bytesIn()
                ? state.enter(Phase.RECEIVING, socket)
                : state);
    List<EndPoint> overdue = new ArrayList<>();
    open.forEach(
        (socket, state) -> {
          Duration limit =
              switch (state.phase()) {
                case IDLE -> limits.idleTimeout();
                case RECEIVING -> limits.receiveTimeout();
                case HANDLING -> null;
                case SENDING -> limits.sendTimeout();
              };
          if (limit != null
              && loginTimeout != null
              && !state.hasLoggedIn()
              && loginTimeout.compareTo(limit) < 0) {
            limit = loginTimeout;
          }
          if (limit != null && System.nanoTime() - state.sinceNanos() > limit.toNanos()) {
            overdue.add(socket);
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
