package io.floe.gateway.walrus;

import java.io.DataInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import javax.net.ssl.SSLContext;

/// A Walrus client, from the protocol's description: `u32` little-endian length, then UTF-8 text,
/// the same both ways.
final class WalrusClient implements AutoCloseable {
  private final Socket socket;
  private final DataInputStream in;
  private final OutputStream out;

  WalrusClient(InetSocketAddress server) throws IOException {
    this(server, new Socket());
  }

  WalrusClient(InetSocketAddress server, SSLContext tls) throws IOException {
    this(server, tls.getSocketFactory().createSocket());
  }

  private WalrusClient(InetSocketAddress server, Socket socket) throws IOException {
    this.socket = socket;
    socket.setTcpNoDelay(true);
    socket.connect(server, 5_000);
    socket.setSoTimeout(60_000);
    in = new DataInputStream(socket.getInputStream());
    out = socket.getOutputStream();
  }

  /// One command and its reply.
  String ask(String command) throws IOException {
    send(command);
    return reply();
  }

  void send(String command) throws IOException {
    send(command.getBytes(StandardCharsets.UTF_8));
  }

  void send(byte[] frame) throws IOException {
    raw(length(frame.length), frame);
  }

  /// Bytes as they are.
  void raw(byte[]... parts) throws IOException {
    int bytes = 0;
    for (byte[] part : parts) {
      bytes += part.length;
    }
    ByteBuffer all = ByteBuffer.allocate(bytes);
    for (byte[] part : parts) {
      all.put(part);
    }
    out.write(all.array());
    out.flush();
  }

  static byte[] length(long length) {
    return ByteBuffer.allocate(4).order(ByteOrder.LITTLE_ENDIAN).putInt((int) length).array();
  }

  String reply() throws IOException {
    return new String(replyBytes(), StandardCharsets.UTF_8);
  }

  byte[] replyBytes() throws IOException {
    byte[] length = new byte[4];
    in.readFully(length);
    byte[] bytes = new byte[ByteBuffer.wrap(length).order(ByteOrder.LITTLE_ENDIAN).getInt()];
    in.readFully(bytes);
    return bytes;
  }

  /// What is left until the server closes.
  byte[] rest() throws IOException {
    return in.readAllBytes();
  }

  void shutdownOutput() throws IOException {
    socket.shutdownOutput();
  }

  /// Bytes of a reply that wait to be read.
  int available() throws IOException {
    return in.available();
  }

  /// Ends as a crash does before anything was read: with a reset.
  void crash() throws IOException {
    socket.setSoLinger(true, 0);
    socket.close();
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
