package io.floe.adminclient;

import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.Socket;
import java.net.SocketException;

/// A socket that reports a closed connection only to a read.
///
/// A server that rejects a client's certificate sends an alert and closes, possibly while the
/// client is still writing its handshake. A failed write would hide that alert.
final class ProbeSocket extends Socket {
  @Override
  public OutputStream getOutputStream() throws IOException {
    return new FilterOutputStream(super.getOutputStream()) {
      @Override
      public void write(byte[] bytes, int offset, int length) throws IOException {
        try {
          out.write(bytes, offset, length);
        } catch (SocketException _) {
          // The next read returns the server's last bytes, or fails too.
        }
      }
    };
  }
}
