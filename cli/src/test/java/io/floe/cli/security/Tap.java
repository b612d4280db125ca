package io.floe.cli.security;

import java.io.ByteArrayOutputStream;
import java.io.Closeable;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;

/// A proxy in front of a port on loopback that records what passes, in both directions.
final class Tap implements AutoCloseable {
  private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

  private interface Loop {
    void run() throws IOException;
  }

  private final ByteArrayOutputStream recorded = new ByteArrayOutputStream();
  private final List<Closeable> sockets = new CopyOnWriteArrayList<>();
  private int port;

  private Tap() {}

  static Tap tcp(int target) throws IOException {
    Tap tap = new Tap();
    ServerSocket front = tap.own(new ServerSocket(0, 50, LOOPBACK));
    tap.port = front.getLocalPort();
    spawn(
        () -> {
          while (true) {
            Socket client = tap.own(front.accept());
            try {
              Socket server = tap.own(new Socket(LOOPBACK, target));
              spawn(() -> tap.copy(client, server));
              spawn(() -> tap.copy(server, client));
            } catch (IOException e) {
              client.close(); // The node is not up yet.
            }
          }
        });
    return tap;
  }

  private void copy(Socket from, Socket to) throws IOException {
    try (from;
        to) {
      to.setTcpNoDelay(true);
      byte[] buffer = new byte[1 << 16];
      for (int length; (length = from.getInputStream().read(buffer)) >= 0; ) {
        recorded.write(buffer, 0, length);
        to.getOutputStream().write(buffer, 0, length);
      }
    }
  }

  static Tap udp(InetSocketAddress target) throws IOException {
    Tap tap = new Tap();
    DatagramSocket front = tap.own(new DatagramSocket(0, LOOPBACK));
    tap.port = front.getLocalPort();
    Map<SocketAddress, DatagramSocket> backs = new HashMap<>();
    spawn(
        () -> {
          while (true) {
            DatagramPacket packet = tap.receive(front);
            SocketAddress source = packet.getSocketAddress();
            if (!backs.containsKey(source)) {
              DatagramSocket back = tap.own(new DatagramSocket(0, LOOPBACK));
              backs.put(source, back);
              spawn(() -> tap.answer(back, front, source));
            }
            packet.setSocketAddress(target);
            backs.get(source).send(packet);
          }
        });
    return tap;
  }

  private void answer(DatagramSocket back, DatagramSocket front, SocketAddress source)
      throws IOException {
    while (true) {
      DatagramPacket packet = receive(back);
      packet.setSocketAddress(source);
      front.send(packet);
    }
  }

  private DatagramPacket receive(DatagramSocket socket) throws IOException {
    DatagramPacket packet = new DatagramPacket(new byte[1 << 16], 1 << 16);
    socket.receive(packet);
    recorded.write(packet.getData(), 0, packet.getLength());
    return packet;
  }

  private <T extends Closeable> T own(T socket) {
    sockets.add(socket);
    return socket;
  }

  private static void spawn(Loop loop) {
    Thread.ofPlatform()
        .daemon()
        .start(
            () -> {
              try {
                loop.run();
              } catch (IOException expected) {
                // One of its sockets was closed.
              }
            });
  }

  int port() {
    return port;
  }

  /// One character for each byte.
  String recorded() {
    return recorded.toString(StandardCharsets.ISO_8859_1);
  }

  @Override
  public void close() throws IOException {
    for (Closeable socket : sockets) {
      socket.close();
    }
  }
}
