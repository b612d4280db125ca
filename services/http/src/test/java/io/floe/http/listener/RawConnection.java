package io.floe.http.listener;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.floe.http.rest.Json;
import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.util.Map;
import java.util.TreeMap;

/// A connection that sends what an HTTP client would refuse to.
final class RawConnection implements AutoCloseable {
  private final Socket socket = new Socket();
  private final InputStream in;

  /// @param body one character for each byte
  record Reply(int status, Map<String, String> headers, String body) {
    /// The detail of a problem with this status.
    String problem(int expected) {
      assertThat(status).as(body).isEqualTo(expected);
      assertThat(headers)
          .containsEntry("Content-Type", "application/problem+json")
          .containsKey("Content-Security-Policy");
      return Json.parse(body.getBytes(ISO_8859_1)).path("detail").asText();
    }
  }

  RawConnection(int port) throws IOException {
    socket.setReceiveBufferSize(16 << 10);
    socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
    socket.setSoTimeout(60_000);
    in = new BufferedInputStream(socket.getInputStream());
  }

  /// Sends the request line, a Host unless there is one, and the headers.
  RawConnection request(String methodAndTarget, String... headers) throws IOException {
    String lines = headers.length == 0 ? "" : String.join("\r\n", headers) + "\r\n";
    String host = lines.startsWith("Host:") ? "" : "Host: localhost:9640\r\n";
    return send(methodAndTarget + " HTTP/1.1\r\n" + host + lines + "\r\n");
  }

  RawConnection send(String text) throws IOException {
    socket.getOutputStream().write(text.getBytes(ISO_8859_1));
    return this;
  }

  Reply head() throws IOException {
    int status = Integer.parseInt(line().split(" ", 3)[1]);
    Map<String, String> headers = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
    for (String line = line(); !line.isEmpty(); line = line()) {
      String[] parts = line.split(": ", 2);
      headers.put(parts[0], parts[1]);
    }
    return new Reply(status, headers, "");
  }

  Reply reply() throws IOException {
    Reply head = head();
    int length = Integer.parseInt(head.headers.getOrDefault("Content-Length", "0"));
    return new Reply(head.status, head.headers, new String(in.readNBytes(length), ISO_8859_1));
  }

  boolean hasReply() throws IOException {
    return in.available() > 0;
  }

  /// Waits for the next byte, and tells whether the connection ends instead.
  boolean ends() throws IOException {
    try {
      return in.read() < 0;
    } catch (SocketException _) {
      return true;
    }
  }

  private String line() throws IOException {
    StringBuilder line = new StringBuilder();
    for (int next = in.read(); next != '\n'; next = in.read()) {
      if (next < 0) {
        throw new EOFException("the connection ended after '" + line + "'");
      }
      line.append((char) next);
    }
    return line.toString().strip();
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
