package io.floe.multijvm.net;

import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/// Sends a datagram from one node to another and back, about 50 times a second. One thread has both
/// ends. A lost datagram gives no sample.
///
/// Thread-safety: none.
public final class RoundTrips implements AutoCloseable {
  private static final int PAUSE_MILLIS = 19;
  private static final int LOST_MILLIS = 500;
  private static final int SAMPLES_MIN = 20;
  private static final Duration SAMPLES_LIMIT = Duration.ofMinutes(1);

  private final DatagramSocket near;
  private final DatagramSocket far;
  private final SocketAddress nearAddress;
  private final SocketAddress farAddress;
  private final List<Long> nanos = new ArrayList<>();
  private final CountDownLatch enough = new CountDownLatch(SAMPLES_MIN);
  private final Thread thread =
      Thread.ofPlatform().daemon().name("round-trips").unstarted(this::run);

  private RoundTrips(DatagramSocket near, DatagramSocket far) {
    this.near = near;
    this.far = far;
    // A closed socket no longer tells.
    nearAddress = near.getLocalSocketAddress();
    farAddress = far.getLocalSocketAddress();
  }

  static RoundTrips start(Namespaces network, int from, int to) throws IOException {
    RoundTrips trips = new RoundTrips(socket(network, from), socket(network, to));
    trips.thread.start();
    return trips;
  }

  private static DatagramSocket socket(Namespaces network, int node) throws IOException {
    InetSocketAddress address = new InetSocketAddress(network.address(node), 0);
    DatagramSocket socket = Libc.inNamespace(network.file(node), () -> new DatagramSocket(address));
    socket.setSoTimeout(LOST_MILLIS);
    return socket;
  }

  private void run() {
    Libc.wakePromptly();
    try {
      for (long number = 0; ; number++) {
        long beganNanos = System.nanoTime();
        if (passes(near, far, farAddress, number) && passes(far, near, nearAddress, number)) {
          nanos.add(System.nanoTime() - beganNanos);
          enough.countDown();
        }
        Thread.sleep(PAUSE_MILLIS);
      }
    } catch (IOException | InterruptedException closed) {
      // After any other error, median() misses its samples and says so.
    }
  }

  private static boolean passes(
      DatagramSocket from, DatagramSocket to, SocketAddress address, long number)
      throws IOException {
    ByteBuffer bytes = ByteBuffer.allocate(Long.BYTES).putLong(0, number);
    DatagramPacket packet = new DatagramPacket(bytes.array(), Long.BYTES, address);
    from.send(packet);
    try {
      do {
        to.receive(packet);
      } while (bytes.getLong(0) != number);
      return true;
    } catch (SocketTimeoutException lost) {
      return false;
    }
  }

  /// Waits until there are enough samples, and ends the measurement.
  public Duration median() throws IOException, InterruptedException {
    boolean hasEnough = enough.await(SAMPLES_LIMIT.toSeconds(), TimeUnit.SECONDS);
    close();
    thread.join();
    if (!hasEnough) {
      throw new IOException("only " + nanos.size() + " datagrams passed between two nodes");
    }
    return Duration.ofNanos(nanos.stream().sorted().toList().get(nanos.size() / 2));
  }

  @Override
  public void close() {
    near.close();
    far.close();
  }
}
