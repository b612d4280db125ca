package io.floe.security.listener;

import io.floe.actors.log.LogService;
import io.floe.api.Caller;
import io.floe.api.limits.Limit;
import io.floe.api.limits.LimitRefusals;
import io.floe.api.metrics.Metric;
import io.floe.api.metrics.MetricSink;
import io.floe.api.security.Authenticator.PendingLogin;
import io.floe.api.security.Security;
import io.floe.api.tls.TlsFiles;
import io.floe.model.security.QuotaKind;
import io.floe.security.settings.ListenerSecurity;
import io.floe.security.tls.ReloadingTls;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import javax.net.ssl.SSLEngine;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Admits the new connections of one blocking listener, and bounds their number and lifetime until
/// they have logged in. It owns the listener's certificate.
///
/// Thread-safety: any thread; nothing blocks.
public final class LoginGate implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(LoginGate.class);

  /// As in Kafka, a connection that its address's quota would delay for longer is closed.
  private static final long THROTTLE_MILLIS_MAX = 1_000;

  private final String listener;
  private final ListenerSecurity settings;
  private final Security security;
  private final LimitRefusals refusals;
  private final @Nullable ReloadingTls tls;
  private final Set<LoginAttempt> attempts = ConcurrentHashMap.newKeySet();
  private final LongAdder overPendingMax = new LongAdder();
  private final LongAdder overConnectionRate = new LongAdder();

  private LoginGate(
      String listener, ListenerSecurity settings, LogService node, @Nullable ReloadingTls tls) {
    this.listener = listener;
    this.settings = settings;
    this.security = node.security();
    this.refusals = node.log().refusals();
    this.tls = tls;
  }

  /// Loads the listener's certificate, and warns if the listener is exposed without protection.
  ///
  /// Errors: `TlsFileException`.
  ///
  /// @param listener its label in the metrics and the audit log
  public static LoginGate start(
      String listener, ListenerSecurity settings, LogService node, InetSocketAddress bound) {
    TlsFiles files = settings.tls();
    ReloadingTls tls = null;
    if (files != null) {
      tls = ReloadingTls.start(node.jobs(), listener, files, settings.node().reloadInterval());
      node.metrics().register(tls);
    }
    boolean hasLogin = settings.authentication() != ListenerSecurity.Method.NONE;
    if (!bound.getAddress().isLoopbackAddress() && (tls == null || !hasLogin)) {
      LOG.atWarn()
          .addKeyValue("listener", listener)
          .addKeyValue("address", bound.getHostString() + ":" + bound.getPort())
          .log(
              "a listener is reachable from other machines without {}; see floe.security",
              hasLogin ? "TLS" : tls == null ? "TLS or a login" : "a login");
    }
    LoginGate gate = new LoginGate(listener, settings, node, tls);
    node.metrics().register(gate::collect);
    return gate;
  }

  public ListenerSecurity settings() {
    return settings;
  }

  public LimitRefusals refusals() {
    return refusals;
  }

  /// Whether every connection is a client at once, with neither TLS nor a login.
  public boolean isOpen() {
    return tls == null && settings.authentication() == ListenerSecurity.Method.NONE;
  }

  /// Takes over an accepted socket. Null if a limit refuses it, and then it is closed.
  public @Nullable LoginAttempt admit(SocketChannel socket) throws IOException {
    InetAddress client = ((InetSocketAddress) socket.getRemoteAddress()).getAddress();
    Caller caller = new Caller(Caller.ANONYMOUS.principal(), client.getHostAddress(), listener, "");
    long throttleMillis = security.quotas().charge(caller, QuotaKind.CONNECTIONS, 1);
    if (throttleMillis > THROTTLE_MILLIS_MAX) {
      refusals.record(Limit.CONNECTION_RATE, "an address connects too often", caller);
      return refuse(socket, overConnectionRate);
    }
    PendingLogin pending = isOpen() ? () -> {} : security.authenticator().admit(client);
    if (pending == null) {
      return refuse(socket, overPendingMax);
    }
    LoginAttempt attempt =
        new LoginAttempt(this, socket, caller, pending, Duration.ofMillis(throttleMillis));
    attempts.add(attempt);
    return attempt;
  }

  private static @Nullable LoginAttempt refuse(SocketChannel socket, LongAdder count)
      throws IOException {
    count.increment();
    socket.close();
    return null;
  }

  /// The connections that count toward the listener's `connections-max` although they are not
  /// served yet. Those that must still prove anything do not.
  public int countedAttempts() {
    return isOpen() ? attempts.size() : 0;
  }

  /// Closes the connections that have run out of time. Call it about once a second.
  ///
  /// @param idleTimeout applies instead of the login timeout if the gate [is open][#isOpen]
  public void sweep(long nowNanos, Duration idleTimeout) {
    Duration timeout = isOpen() ? idleTimeout : settings.node().authentication().timeout();
    attempts.forEach(attempt -> attempt.expire(nowNanos, timeout));
  }

  Security security() {
    return security;
  }

  SSLEngine engine(InetSocketAddress client) {
    return Objects.requireNonNull(tls)
        .serverEngine(client.getHostString(), client.getPort(), settings.authentication());
  }

  void ended(LoginAttempt attempt) {
    attempts.remove(attempt);
  }

  private void collect(MetricSink sink) {
    if (!isOpen()) {
      sink.value(
          Metric.CONNECTIONS_REJECTED_TOTAL, overPendingMax.doubleValue(), listener, "pending-max");
    }
    if (overConnectionRate.sum() > 0) {
      sink.value(
          Metric.CONNECTIONS_REJECTED_TOTAL,
          overConnectionRate.doubleValue(),
          listener,
          "connection-rate");
    }
  }

  /// Closes the connections that have not logged in.
  @Override
  public void close() {
    attempts.forEach(LoginAttempt::close);
    if (tls != null) {
      tls.close();
    }
  }
}
