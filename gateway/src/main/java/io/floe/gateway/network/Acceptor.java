package io.floe.gateway.network;

import java.io.IOException;
import java.net.StandardSocketOptions;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.List;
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

  /// A refused connection is logged at most this often.
  private static final long REFUSAL_LOG_NANOS = Duration.ofSeconds(10).toNanos();

  private final Listener listener;
  private final ServerSocketChannel listening;
  private final NetworkSettings settings;
  private final ConnectionCount counts;
  private final List<NetworkThread> threads;
  private final Thread acceptor;
  private long nextRefusalLogNanos = System.nanoTime();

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
    String refusal = counts.add(listener.name(), socket.socket().getInetAddress());
    if (refusal != null) {
      logRefusal(socket, refusal);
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
      counts.remove(listener.name(), socket.socket().getInetAddress());
      NetworkThread.closeQuietly(socket);
      return false;
    }
    thread.adopt(socket, listener);
    return true;
  }

  private void logRefusal(SocketChannel socket, String refusal) {
    long now = System.nanoTime();
    if (now - nextRefusalLogNanos >= 0) {
      nextRefusalLogNanos = now + REFUSAL_LOG_NANOS;
      LOG.atWarn()
          .addKeyValue("peer", socket.socket().getInetAddress())
          .addKeyValue("listener", listener.name())
          .addKeyValue("cause", refusal)
          .log("connection refused");
    }
  }

  private static void pause() {
    try {
      Thread.sleep(ACCEPT_PAUSE);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
