package io.floe.adminclient;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import org.junit.jupiter.api.Test;

class ProbeSocketTest {
  @Test
  void readsTheLastBytesOfAServerThatClosedDuringAWrite() throws Exception {
    byte[] alert = {0x15, 3, 3};
    try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        Socket client = new ProbeSocket()) {
      client.connect(server.getLocalSocketAddress());
      try (Socket accepted = server.accept()) {
        accepted.setSoLinger(true, 0);
        accepted.getOutputStream().write(alert);
      }

      // More than the socket's buffers take, so the write lasts until the reset has arrived.
      client.getOutputStream().write(new byte[32 << 20]);

      assertThat(client.getInputStream().readNBytes(alert.length)).isEqualTo(alert);
    }
  }
}
