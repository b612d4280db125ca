package io.floe.http.listener;

import io.floe.api.metrics.MetricSink;
import io.floe.api.metrics.MetricSource;
import io.floe.http.login.Logins;
import io.floe.security.settings.ListenerSecurity;
import io.floe.security.tls.ReloadingTls;
import java.io.IOException;
import java.nio.channels.ServerSocketChannel;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.eclipse.jetty.http.UriCompliance;
import org.eclipse.jetty.server.HttpConfiguration;
import org.eclipse.jetty.server.HttpConnectionFactory;
import org.eclipse.jetty.server.Server;
import org.eclipse.jetty.server.ServerConnector;
import org.eclipse.jetty.util.thread.QueuedThreadPool;
import org.eclipse.jetty.util.thread.ScheduledExecutorScheduler;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Serves [Endpoints] on a socket, with Jetty.
///
/// Thread-safety: any thread.
public final class Listener implements MetricSource, AutoCloseable {
  /// The value of the label `listener`.
  public static final String NAME = "http";

  private static final Logger LOG = LoggerFactory.getLogger(Listener.class);
  private static final long DEADLINE_CHECK_MILLIS = 250;

  /// A stop waits this long for handlers, and again for their responses to be written. With the
  /// node's own waits, that stays within the 9 s that a stop may take.
  private static final Duration STOP_WAIT = Duration.ofMillis(500);

  private final Server server;
  private final Dispatcher dispatcher;

  private Listener(Server server, Dispatcher dispatcher) {
    this.server = server;
    this.dispatcher = dispatcher;
  }

  /// Starts to accept connections.
  ///
  /// @param socket bound; the listener closes it
  /// @param certificates null for plaintext
  public static Listener start(
      ServerSocketChannel socket,
      Limits limits,
      AllowedHosts hosts,
      Logins logins,
      @Nullable ReloadingTls certificates,
      Endpoints endpoints)
      throws IOException {
    ListenerSecurity security = logins.settings();
    ListenerTls tls =
        certificates == null
            ? null
            : new ListenerTls(certificates, security.authentication(), endpoints);
    Connections connections =
        new Connections(
            limits,
            logins.isRequired() ? security.node().authentication().timeout() : null,
            endpoints::refusals);
    boolean isLoopback = socket.socket().getInetAddress().isLoopbackAddress();
    Dispatcher dispatcher =
        new Dispatcher(endpoints, limits, hosts, isLoopback, connections, logins, tls);
    Listener listener = new Listener(newServer(), dispatcher);
    Server server = listener.server;
    HttpConnectionFactory http = protocol(limits);
    ServerConnector connector =
        tls == null
            ? new ServerConnector(server, 1, 1, http)
            : new ServerConnector(server, 1, 1, tls.before(http), http);
    connector.setIdleTimeout(0); // Connections and RequestBodies keep the deadlines.
    connector.addBean(connections);
    connector.open(socket);
    server.addConnector(connector);
    server.setHandler(dispatcher);
    server.setErrorHandler(dispatcher::handleError);
    try {
      server.start();
    } catch (Exception e) {
      listener.close();
      throw new IOException("the HTTP listener did not start: " + e.getMessage(), e);
    }
    listener.checkDeadlinesLater(connections);
    return listener;
  }

  /// On Jetty's scheduler, which stops with the listener: there may be no node to run a job.
  private void checkDeadlinesLater(Connections connections) {
    Runnable check =
        () -> {
          try {
            connections.closeOverdue();
          } catch (RuntimeException | Error e) {
            // The scheduler would hide the failure (ADR 45).
            Thread thread = Thread.currentThread();
            thread.getUncaughtExceptionHandler().uncaughtException(thread, e);
          }
          checkDeadlinesLater(connections);
        };
    server.getScheduler().schedule(check, DEADLINE_CHECK_MILLIS, TimeUnit.MILLISECONDS);
  }

  /// An acceptor, a selector, and a few threads that parse requests.
  private static Server newServer() {
    QueuedThreadPool threads = new QueuedThreadPool(8, 3);
    threads.setName("floe-http");
    threads.setDaemon(true);
    threads.setReservedThreads(0);
    threads.setStopTimeout(STOP_WAIT.toMillis());
    return new Server(threads, new ScheduledExecutorScheduler("floe-http-timeouts", true), null);
  }

  private static HttpConnectionFactory protocol(Limits limits) {
    HttpConfiguration http = new HttpConfiguration();
    http.setSendServerVersion(false);
    http.setRequestHeaderSize(limits.headerBytesMax());
    // A group's id may contain an encoded '/' or '%'. That is ambiguous only to code that decodes a
    // path before it splits it, which nothing here does.
    http.setUriCompliance(UriCompliance.UNSAFE);
    return new HttpConnectionFactory(http);
  }

  /// Waits briefly for the requests in progress, and answers the rest with an error.
  public void finishRequests() {
    dispatcher.finishRequests(STOP_WAIT);
  }

  @Override
  public void collect(MetricSink sink) {
    dispatcher.collect(sink);
  }

  @Override
  public void close() {
    finishRequests();
    try {
      server.stop();
    } catch (Exception e) {
      LOG.atWarn().setCause(e).log("The HTTP listener did not stop cleanly");
    }
  }
}
