package io.floe.compatibility;

import io.floe.actors.node.FreePorts;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.concurrent.ThreadLocalRandom;

/// Addresses in 127.0.0.0/8, with a random host for each node.
///
/// The addresses that a fixture stores are then not those of any other test.
final class Loopback {
  private Loopback() {}

  /// A `host:port` that is free.
  static String freeAddress() {
    ThreadLocalRandom random = ThreadLocalRandom.current();
    String host =
        "127.%d.%d.%d"
            .formatted(random.nextInt(1, 255), random.nextInt(1, 255), random.nextInt(1, 255));
    return host + ":" + FreePorts.next();
  }

  /// The host of `address` with port 0.
  static String anyPort(String address) {
    return address.substring(0, address.lastIndexOf(':')) + ":0";
  }

  static Socket connect(String address) throws IOException {
    int colon = address.lastIndexOf(':');
    Socket socket = new Socket();
    socket.setSoTimeout(Math.toIntExact(Await.TIMEOUT.toMillis()));
    socket.setTcpNoDelay(true);
    socket.connect(
        new InetSocketAddress(
            address.substring(0, colon), Integer.parseInt(address.substring(colon + 1))));
    return socket;
  }
}
