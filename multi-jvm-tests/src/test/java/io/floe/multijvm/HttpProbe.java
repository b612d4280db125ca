package io.floe.multijvm;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.floe.actors.node.HostPort;
import io.floe.testsupport.Waits;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.function.Predicate;

/// GET requests on a new connection each, as a kubelet makes them. A URL is `HOST:PORT/PATH`.
final class HttpProbe {
  private static final Duration LIMIT = Duration.ofMinutes(2);

  /// @param status 0 if nothing listens
  record Reply(int status, String body) {
    JsonNode json() {
      try {
        return new ObjectMapper().readTree(body);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }

  private HttpProbe() {}

  static Reply get(String url) throws IOException {
    return get(url, url.substring(0, url.indexOf('/')));
  }

  /// @param host the value of the header `Host`
  static Reply get(String url, String host) throws IOException {
    try (Socket socket = send(url, host)) {
      return receive(socket);
    } catch (ConnectException e) {
      return new Reply(0, e.toString());
    }
  }

  static Socket send(String url, String host) throws IOException {
    HostPort address = HostPort.parse(url.substring(0, url.indexOf('/')));
    Socket socket = new Socket(InetAddress.ofLiteral(address.host()), address.port());
    socket.setSoTimeout((int) LIMIT.toMillis());
    String path = url.substring(url.indexOf('/'));
    socket
        .getOutputStream()
        .write(("GET " + path + " HTTP/1.0\r\nHost: " + host + "\r\n\r\n").getBytes(UTF_8));
    return socket;
  }

  static Reply receive(Socket socket) throws IOException {
    String[] parts = new String(socket.getInputStream().readAllBytes(), UTF_8).split("\r\n\r\n", 2);
    assertThat(parts).as("a response").hasSize(2);
    return new Reply(Integer.parseInt(parts[0].split(" ", 3)[1]), parts[1]);
  }

  static void await(String url, int status) throws IOException, InterruptedException {
    await(url, reply -> reply.status() == status);
  }

  static void await(String url, Predicate<Reply> isWanted)
      throws IOException, InterruptedException {
    Waits.awaitSlowly(LIMIT).alias(url).until(() -> get(url), isWanted);
  }
}
