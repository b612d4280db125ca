package io.floe.actors.node;

import io.floe.api.jobs.Jobs;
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
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Holds one idle TCP connection to a peer's cluster port, and runs a [CrashDetector] on it.
///
/// Nothing is ever sent, so the connection needs no TLS handshake, and a peer of any release
/// accepts it. The peer's name is looked up for each attempt.
///
/// Thread-safety: any thread. Each attempt is a task of the node's jobs. Source: ADR 51.
final class CrashWatch implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(CrashWatch.class);

  /// Firewalls and NAT gateways forget idle connections, some after a few minutes.
  private static final int KEEPALIVE_SECONDS = 30;

  private final Jobs jobs;
  private final HostPort address;
  private final Runnable onSignal;
  private final CrashDetector detector =
      new CrashDetector(CrashDetector.SIGNAL_INTERVAL_NANOS, System.nanoTime());
  private volatile @Nullable Socket current;
  private volatile boolean isConnected;
  private volatile boolean isClosed;

  private CrashWatch(Jobs jobs, HostPort address, Runnable onSignal) {
    this.jobs = jobs;
    this.address = address;
    this.onSignal = onSignal;
  }

  /// Starts watching.
  ///
  /// @param onSignal runs on the watch's thread
  static CrashWatch start(Jobs jobs, HostPort address, Runnable onSignal) {
    CrashWatch watch = new CrashWatch(jobs, address, onSignal);
    watch.attemptAfter(0);
    return watch;
  }

  boolean isConnected() {
    return isConnected;
  }

  private void attemptAfter(long pauseNanos) {
    var _ = jobs.after("crash-watch", Duration.ofNanos(pauseNanos), this::attempt);
  }

  private void attempt() {
    // A socket without arguments would use the JVM's SOCKS proxy, and Pekko does not.
    try (Socket socket = new Socket(Proxy.NO_PROXY)) {
      current = socket;
      if (isClosed) {
        return;
      }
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
    attemptAfter(detector.pauseNanos());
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

  /// Does not wait. Closing the socket ends the attempt that blocks on it.
  @Override
  public void close() {
    isClosed = true;
    Socket socket = current;
    try {
      if (socket != null) {
        socket.close();
      }
    } catch (IOException e) {
      LOG.atDebug().addKeyValue("address", address).log("cannot close a watch: {}", e.toString());
    }
  }
}
