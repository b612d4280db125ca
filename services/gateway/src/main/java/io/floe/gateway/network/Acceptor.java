package io.floe.gateway.network;

import io.floe.api.limits.Limit;
import io.floe.api.security.Quotas;
import io.floe.gateway.network.ConnectionCount.Refusal;
import io.floe.model.security.QuotaKind;
import java.io.IOException;
import java.net.InetAddress;
import java.net.StandardSocketOptions;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The thread that accepts the connections of one listener and gives them to the network threads in
/// turn.
///
/// Thread-safety: any thread.
final class Acceptor {
  private static final Logger LOG = LoggerFactory.getLogger(Acceptor.class);

  /// After an accept failed, most likely for want of file descriptors: time for some to be freed.
  private static final Duration ACCEPT_PAUSE = Duration.ofMillis(100);

  private final Listener listener;
  private final ServerSocketChannel listening;
  private final NetworkSettings settings;
  private final ConnectionCount counts;
  private final List<NetworkThread> threads;
  private final Thread acceptor;

  Acceptor(
      Listener listener,
      ServerSocketChannel listening,
      NetworkSettings settings,
      ConnectionCount counts,
      List<NetworkThread> threads) {
    this.listener = listener;
    this.listening = listening;
    this.settings = settings;
    this.counts = counts;
    this.threads = threads;
    this.acceptor = new Thread(this::accept, "floe-kafka-acceptor-" + listener.name());
    this.acceptor.setDaemon(true);
  }

  void start() {
    acceptor.start();
  }

  /// Closes the socket, which ends the thread.
  void close() {
    NetworkThread.closeQuietly(listening);
  }

  void join(long millis) throws InterruptedException {
    acceptor.join(millis);
  }

  private void accept() {
    int next = 0;
    while (listening.isOpen()) {
      try {
        SocketChannel socket = listening.accept();
        if (adopt(socket, threads.get(next))) {
          next = (next + 1) % threads.size();
        }
      } catch (ClosedChannelException e) {
        return;
      } catch (IOException | RuntimeException | Error e) {
        // Without this thread, clients would connect and wait in the backlog for ever.
        LOG.atWarn().addKeyValue("cause", e.toString()).log("a connection was not accepted");
        pause();
      }
    }
  }

  private boolean adopt(SocketChannel socket, NetworkThread thread) {
    InetAddress address = socket.socket().getInetAddress();
    long pauseMillis =
        listener
            .security()
            .quotas()
            .charge(Session.anonymous(listener, address), QuotaKind.CONNECTIONS, 1);
    Session session = admit(address, pauseMillis);
    if (session == null) {
      NetworkThread.closeQuietly(socket);
      return false;
    }
    try {
      socket.configureBlocking(false);
      socket.setOption(StandardSocketOptions.TCP_NODELAY, true);
      socket.setOption(StandardSocketOptions.SO_KEEPALIVE, true);
      if (settings.sendBufferBytes() > 0) {
        socket.setOption(StandardSocketOptions.SO_SNDBUF, settings.sendBufferBytes());
      }
    } catch (IOException e) {
      session.close();
      counts.remove(listener.name(), address);
      NetworkThread.closeQuietly(socket);
      return false;
    }
    thread.adopt(socket, session, pauseMillis);
    return true;
  }

  /// The session of a new connection, which is then counted; null if it is refused.
  private @Nullable Session admit(InetAddress address, long pauseMillis) {
    if (pauseMillis > Quotas.CONNECTION_PAUSE_MILLIS_MAX) {
      counts.refused(listener.name(), Refusal.RATE);
      report(Limit.CONNECTION_RATE, "an address connects too often", address);
      return null;
    }
    Limit limit = counts.add(listener.name(), address);
    if (limit != null) {
      report(
          limit,
          limit == Limit.KAFKA_CONNECTIONS
              ? settings.connectionsMax() + " connections are open"
              : settings.connectionsPerAddressMax() + " connections of one address are open",
          address);
      return null;
    }
    Session session = Session.open(listener, address);
    if (session == null) {
      counts.remove(listener.name(), address);
      counts.refused(listener.name(), Refusal.PENDING_LOGINS);

      return null;
    }
    return session;
  }

  private void report(Limit limit, String cause, InetAddress client) {
    listener
        .refusals()
        .record(limit, cause, client.getHostAddress() + " at listener " + listener.name());
  }

  private static void pause() {
    try {
      Thread.sleep(ACCEPT_PAUSE);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
