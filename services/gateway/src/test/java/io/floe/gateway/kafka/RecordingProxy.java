package io.floe.gateway.kafka;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/// Forwards connections to a local port, and keeps what passes.
final class RecordingProxy implements AutoCloseable {
  private final ServerSocket listening = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
  private final Queue<ByteArrayOutputStream> streams = new ConcurrentLinkedQueue<>();

  RecordingProxy(int targetPort) throws IOException {
    Thread.ofVirtual().start(() -> accept(targetPort));
  }

  int port() {
    return listening.getLocalPort();
  }

  /// Both directions of all connections, a character for each byte.
  String traffic() {
    StringBuilder all = new StringBuilder();
    streams.forEach(stream -> all.append(stream.toString(ISO_8859_1)));
    return all.toString();
  }

  private void accept(int targetPort) {
    try {
      while (true) {
        Socket client = listening.accept();
        Socket server = new Socket(InetAddress.getLoopbackAddress(), targetPort);
        Thread.ofVirtual().start(() -> copy(client, server));
        Thread.ofVirtual().start(() -> copy(server, client));
      }
    } catch (IOException e) {
      // The proxy was closed.
    }
  }

  private void copy(Socket from, Socket to) {
    ByteArrayOutputStream seen = new ByteArrayOutputStream();
    streams.add(seen);
    byte[] buffer = new byte[4096];
    try (from;
        to) {
      int count;
      while ((count = from.getInputStream().read(buffer)) > 0) {
        seen.write(buffer, 0, count);
        to.getOutputStream().write(buffer, 0, count);
      }
    } catch (IOException e) {
      // The other direction has closed the sockets.
    }
  }

  @Override
  public void close() throws IOException {
    listening.close();
  }
}
