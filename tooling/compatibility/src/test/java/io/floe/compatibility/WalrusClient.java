package io.floe.compatibility;

import java.io.DataInputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;

/// One connection in the Walrus text protocol.
final class WalrusClient implements AutoCloseable {
  private final Socket socket;

  WalrusClient(String address) throws IOException {
    socket = Loopback.connect(address);
  }

  String call(String command) throws IOException {
    byte[] request = Fixture.utf8(command);
    ByteBuffer frame = ByteBuffer.allocate(4 + request.length).order(ByteOrder.LITTLE_ENDIAN);
    socket.getOutputStream().write(frame.putInt(request.length).put(request).array());
    DataInputStream in = new DataInputStream(socket.getInputStream());
    return new String(in.readNBytes(Integer.reverseBytes(in.readInt())), StandardCharsets.UTF_8);
  }

  void expect(String command, String reply) throws IOException {
    String actual = call(command);
    if (!actual.equals(reply)) {
      throw new AssertionError(command + ": expected '" + reply + "' but got '" + actual + "'");
    }
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
