package io.floe.actors.node;

import io.floe.consensus.node.CrashDetector;
import java.io.IOException;
import java.io.OutputStream;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.net.SocketOption;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import jdk.net.ExtendedSocketOptions;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Holds one idle TCP connection to a peer's cluster port, and runs a [CrashDetector] on it.
///
/// Nothing is ever sent, so the connection needs no TLS handshake, and a peer of any release
/// accepts it. The peer's name is looked up for each attempt.
///
/// Thread-safety: any thread. The watch runs on a virtual thread of its own. Source: ADR 51.
final class CrashWatch implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(CrashWatch.class);

  /// Firewalls and NAT gateways forget idle connections, some after a few minutes.
  private static final int KEEPALIVE_SECONDS = 30;

  private final HostPort address;
  private final Runnable onSignal;
  private final CrashDetector detector =
      new CrashDetector(CrashDetector.SIGNAL_INTERVAL_NANOS, System.nanoTime());
  private final Thread thread = Thread.ofVirtual().name("floe-crash-watch").unstarted(this::run);
  private volatile boolean isConnected;
  private volatile boolean isClosed;

  private CrashWatch(HostPort address, Runnable onSignal) {
    this.address = address;
    this.onSignal = onSignal;
  }

  /// Starts watching.
  ///
  /// @param onSignal runs on the watch's thread
  static CrashWatch start(HostPort address, Runnable onSignal) {
    CrashWatch watch = new CrashWatch(address, onSignal);
    watch.thread.start();
    return watch;
  }

  boolean isConnected() {
    return isConnected;
  }

  private void run() {
    try {
      while (!isClosed) {
        attempt();
        Thread.sleep(Duration.ofNanos(detector.pauseNanos()));
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void attempt() {
    // A socket without arguments would use the JVM's SOCKS proxy, and Pekko does not.
    try (Socket socket = new Socket(Proxy.NO_PROXY)) {
      keepAlive(socket);
      socket.connect(
          new InetSocketAddress(address.host(), address.port()),
          (int) TimeUnit.NANOSECONDS.toMillis(detector.connectTimeoutNanos()));
      hold(socket);
    } catch (ConnectException e) {
      // The kernel's own timeout would be one too, but it is far longer than the detector's.
      if (detector.refused(System.nanoTime()) && !isClosed) {
        onSignal.run();
      }
    } catch (IOException e) {
      LOG.atDebug().addKeyValue("address", address).log("cannot watch a peer: {}", e.toString());
      detector.failed();
    }
  }

  /// The idle time applies only to the first probe; the later ones follow at the interval.
  static void keepAlive(Socket socket) throws IOException {
    socket.setKeepAlive(true);
    for (SocketOption<Integer> option :
        List.of(ExtendedSocketOptions.TCP_KEEPIDLE, ExtendedSocketOptions.TCP_KEEPINTERVAL)) {
      if (socket.supportedOptions().contains(option)) {
        socket.setOption(option, KEEPALIVE_SECONDS);
      }
    }
  }

  private void hold(Socket socket) {
    detector.connected(System.nanoTime());
    isConnected = true;
    try {
      socket.getInputStream().transferTo(OutputStream.nullOutputStream());
    } catch (IOException e) {
      LOG.atDebug().addKeyValue("address", address).log("a watch was reset: {}", e.toString());
    }
    isConnected = false;
    detector.closed(System.nanoTime());
  }

  /// Does not wait. Interrupting a virtual thread closes the socket on which it blocks.
  @Override
  public void close() {
    isClosed = true;
    thread.interrupt();
  }
}
