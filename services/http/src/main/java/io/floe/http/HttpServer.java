package io.floe.http;

import io.floe.actors.log.LogService;
import io.floe.actors.node.HostPort;
import io.floe.api.spi.ListenException;
import io.floe.api.tls.TlsFiles;
import io.floe.http.diagnostics.Diagnostics;
import io.floe.http.listener.Listener;
import io.floe.http.login.Logins;
import io.floe.security.settings.ListenerSecurity;
import io.floe.security.settings.SecuritySettings;
import io.floe.security.tls.ReloadingTls;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.channels.ServerSocketChannel;
import java.util.Iterator;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The HTTP side of a process. It outlives the node, which is replaced when it rejoins:
///
/// ```
///   start ─▶ attach ─▶ drain ─▶ close
///             ▲  ▼
///            detach
/// ```
///
/// If the listener is off, an attached node still answers the requests that other nodes forward,
/// and those that arrive on its Kafka listener.
///
/// Thread-safety: any thread.
public final class HttpServer implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(HttpServer.class);
  private static final int BACKLOG = 512;

  private final NodeEndpoints endpoints;
  private final @Nullable HostPort address;
  private final @Nullable CompletableFuture<Listener> listener;
  private final @Nullable ReloadingTls tls;

  private HttpServer(
      NodeEndpoints endpoints,
      @Nullable HostPort address,
      @Nullable CompletableFuture<Listener> listener,
      @Nullable ReloadingTls tls) {
    this.endpoints = endpoints;
    this.address = address;
    this.listener = listener;
    this.tls = tls;
  }

  /// Binds the address. The listener starts in the background, so that it does not delay the node.
  ///
  /// Errors: also [TlsFileException].
  public static HttpServer start(HttpSettings settings, Diagnostics diagnostics)
      throws ListenException {
    NodeEndpoints endpoints = new NodeEndpoints(diagnostics, settings);
    for (Iterator<HostPort> each = settings.addresses().iterator(); each.hasNext(); ) {
      HostPort wanted = each.next();
      try {
        return listen(bind(wanted), wanted.host(), settings, endpoints);
      } catch (IOException e) {
        if (!each.hasNext()) {
          throw new ListenException(
              "--http HOST:PORT", "cannot listen for HTTP on " + wanted + ": " + e.getMessage(), e);
        }
        LOG.atInfo()
            .addKeyValue("address", wanted)
            .addKeyValue("cause", e.getMessage())
            .log("the console and the HTTP API move to a free port; set --http to choose one");
      }
    }
    return new HttpServer(endpoints, null, null, null);
  }

  private static ServerSocketChannel bind(HostPort address) throws IOException {
    ServerSocketChannel channel = ServerSocketChannel.open();
    try {
      channel.socket().setReuseAddress(true);
      channel.socket().bind(new InetSocketAddress(address.host(), address.port()), BACKLOG);
      return channel;
    } catch (IOException e) {
      channel.close();
      throw e;
    }
  }

  private static HttpServer listen(
      ServerSocketChannel channel, String host, HttpSettings settings, NodeEndpoints endpoints)
      throws IOException {
    ServerSocket socket = channel.socket();
    HostPort address = new HostPort(host, socket.getLocalPort());
    ReloadingTls tls = startTls(settings.security(), channel);
    if (!socket.getInetAddress().isLoopbackAddress()) {
      warnIfOpen(settings, address);
    }
    CompletableFuture<Listener> listener =
        CompletableFuture.supplyAsync(
            () -> {
              try {
                return Listener.start(
                    channel,
                    settings.limits(),
                    settings.allowedHosts(),
                    new Logins(settings.security(), settings.sessions()),
                    tls,
                    endpoints);
              } catch (IOException e) {
                throw new UncheckedIOException(e);
              }
            },
            task -> Thread.ofPlatform().daemon().name("floe-http-start").start(task));
    return new HttpServer(endpoints, address, listener, tls);
  }

  /// Closes the channel if the files are invalid.
  private static @Nullable ReloadingTls startTls(
      ListenerSecurity security, ServerSocketChannel channel) throws IOException {
    TlsFiles files = security.tls();
    try {
      return files == null
          ? null
          : ReloadingTls.start(Listener.NAME, files, security.node().reloadInterval());
    } catch (RuntimeException e) {
      channel.close();
      throw e;
    }
  }

  private static void warnIfOpen(HttpSettings settings, HostPort address) {
    ListenerSecurity security = settings.security();
    if (security.authentication() == ListenerSecurity.Method.NONE) {
      LOG.warn(
          "The HTTP listener on {} has no authentication{}: whoever can connect to it {}",
          address,
          security.tls() == null ? " and no TLS" : "",
          security.node().mode() == SecuritySettings.Mode.ENFORCE
              ? "has the rights of " + security.principal()
              : "can read and delete all data");
    }
  }

  /// The address with its scheme, such as `https://127.0.0.1:9640`; null if the listener is off.
  public @Nullable String url() {
    return address == null ? null : (tls == null ? "http://" : "https://") + address;
  }

  /// Where the listener is bound; null if it is off.
  public @Nullable HostPort address() {
    return address;
  }

  /// Serves this node from now on. Fails if the listener did not start.
  ///
  /// @param isMember whether the other nodes count this one as a member; must not block
  public void attach(LogService node, BooleanSupplier isMember) {
    if (listener == null) {
      endpoints.serveWithoutListener(node);
    } else {
      node.metrics().register(listener.join());
      if (tls != null) {
        node.metrics().register(tls);
      }
      endpoints.attach(node, isMember);
    }
  }

  /// The node has ended, and another will be attached.
  public void detach() {
    endpoints.detach();
  }

  /// Prepares for the node's stop: `/readyz` and new API requests get 503, and the requests in
  /// progress are answered. Takes half a second at most.
  public void drain() {
    endpoints.stop();
    ifListening(Listener::finishRequests);
  }

  @Override
  public void close() {
    endpoints.stop();
    ifListening(Listener::close);
    if (tls != null) {
      tls.close();
    }
  }

  private void ifListening(Consumer<Listener> action) {
    if (listener != null && listener.handle((_, failure) -> failure == null).join()) {
      action.accept(listener.join());
    }
  }
}
