package io.floe.cli.debug;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.floe.actors.node.FreePorts;
import io.floe.actors.node.HostPort;
import io.floe.cli.Floe;
import io.floe.cli.http.ApiClient;
import io.floe.cli.output.ExitCodes;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// `floe debug` against a server that is not a node. `DiagnosticsMultiJvmTest` has real ones.
final class DebugCommandTest {
  private static final Map<String, String> RESPONSES =
      Map.of(
          "/v1/nodes/self/process", "<html>",
          "/list?limit=1000", "{\"items\":[1],\"next\":\"a &\",\"total\":1001}",
          "/list?limit=1000&after=a%20%26", "{\"items\":[2],\"next\":null,\"total\":1001}");

  @TempDir Path directory;
  private final StringWriter err = new StringWriter();
  private HttpServer server;
  private String address;

  @BeforeEach
  void start() throws IOException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext(
        "/",
        exchange -> {
          String body = RESPONSES.get(exchange.getRequestURI().toString());
          exchange.sendResponseHeaders(body == null ? 404 : 200, 0);
          exchange.getResponseBody().write(String.valueOf(body).getBytes(UTF_8));
          exchange.close();
        });
    server.start();
    address = "127.0.0.1:" + server.getAddress().getPort();
  }

  @AfterEach
  void stop() {
    server.stop(0);
  }

  private int run(String... arguments) {
    return Floe.commandLine().setErr(new PrintWriter(err, true)).execute(arguments);
  }

  private int bundle(String http, Path output) {
    return run("debug", "bundle", "--http", http, "--output", output.toString());
  }

  @Test
  void writesNoBundleUnlessANodeAnswers() {
    String closed = "127.0.0.1:" + FreePorts.next();

    assertThat(bundle(closed, directory.resolve("a.zip"))).isOne();
    assertThat(bundle("http://" + address + "/", directory.resolve("a.zip"))).isOne();

    assertThat(err.toString())
        .contains("no answer from http://" + closed, address + " is not Floe's admin API");
    assertThat(directory).isEmptyDirectory();
  }

  @Test
  void refusesAnOutputThatExistsOrCannotBeCreated() throws IOException {
    Path file = Files.writeString(directory.resolve("a.zip"), "precious");

    assertThat(bundle(address, file)).isOne();
    assertThat(bundle(address, directory.resolve("none/a.zip"))).isOne();

    assertThat(err.toString()).contains("a.zip' exists", "there is no directory");
    assertThat(file).hasContent("precious");
  }

  @Test
  void refusesIncompleteAndContradictoryChangesOfLevel() {
    for (String line :
        new String[] {
          "a",
          "--reset",
          "a debug --reset",
          "a loud",
          "--for 1m",
          "a debug --for 10",
          "a info --for 8d"
        }) {
      assertThat(run(("debug log-level --http " + address + " " + line).split(" ", -1)))
          .as(line)
          .isEqualTo(ExitCodes.USAGE);
    }
  }

  @Test
  void readsEveryPageOfAList() {
    assertThat(new ApiClient(HostPort.parse(address)).list("/list").get("items").toString())
        .isEqualTo("[1,2]");
  }
}
