package io.floe.http.listener;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.floe.http.rest.Problem;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.List;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/// The checks of Host and Origin, the console's files, and the headers of responses.
final class BrowserProtectionTest {
  private static final String SCRIPT = "/vendor/uplot/uPlot.esm.js";
  private static ListenerFixture http;

  @BeforeAll
  static void start() throws IOException {
    http = new ListenerFixture("allowed-hosts = [\"console.test, *.nodes.test\"]");
  }

  @AfterAll
  static void stop() throws IOException {
    http.close();
  }

  @Test
  void acceptsAddressesAndKnownNamesWithAnyPort() throws Exception {
    for (String host :
        List.of(
            "127.0.0.1:1",
            "192.0.2.7",
            "[::1]:8080",
            "LOCALHOST.:2",
            "floe.localhost",
            "node-1:9640",
            "console.test",
            "a.b.nodes.test:443")) {
      assertThat(http.ask("GET /v1/x", "Host: " + host).status()).as(host).isEqualTo(200);
    }
  }

  @Test
  void refusesOtherNamesExceptForProbes() throws Exception {
    for (String host :
        List.of("other.test", "127.0.0.1.other.test", "localhost.other.test", "xnodes.test")) {
      for (String path : List.of("/v1/x", "/", "/metrics")) {
        assertThat(http.ask("GET " + path, "Host: " + host).problem(403))
            .contains(host, "floe.http.allowed-hosts");
      }
      assertThat(http.ask("GET /livez", "Host: " + host).status()).isEqualTo(200);
      assertThat(http.ask("GET /readyz", "Host: " + host).status()).isEqualTo(200);
    }
  }

  @Test
  void refusesPagesOfOtherOrigins() throws Exception {
    for (String header :
        List.of(
            "Origin: http://other.test",
            "Origin: http://localhost:3000",
            "Origin: null",
            "Sec-Fetch-Site: same-site",
            "Sec-Fetch-Site: cross-site")) {
      for (String request : List.of("POST /v1/x", "GET /v1/x", "OPTIONS /v1/x", "GET /metrics")) {
        RawConnection.Reply reply = http.ask(request, header);
        assertThat(reply.problem(403)).contains("Origin");
        assertThat(reply.headers()).doesNotContainKey("Access-Control-Allow-Origin");
      }
    }
    assertThat(
            http.ask("POST /v1/x", "Sec-Fetch-Site: cross-site", "Sec-Fetch-Dest: document")
                .status())
        .as("a form")
        .isEqualTo(403);
  }

  @Test
  void acceptsItsOwnPagesAlsoBehindAProxyAndLinks() throws Exception {
    for (String[] headers :
        new String[][] {
          {"Origin: http://localhost:9640"},
          {"Host: console.test", "Origin: https://console.test"},
          {"Origin: https://proxy.test", "Sec-Fetch-Site: same-origin"}
        }) {
      assertThat(http.ask("POST /v1/x", headers).status()).isEqualTo(200);
    }
    assertThat(
            http.ask("GET /v1/x", "Sec-Fetch-Site: cross-site", "Sec-Fetch-Dest: document")
                .status())
        .isEqualTo(200);
  }

  @Test
  void forbidsForeignCodeSniffingAndCaching() throws Exception {
    RawConnection.Reply reply = http.ask("GET /v1/x");
    assertThat(reply.headers())
        .containsEntry("X-Content-Type-Options", "nosniff")
        .containsEntry("Cache-Control", "no-store")
        .doesNotContainKey("Server");
    assertThat(reply.headers().get("Content-Security-Policy"))
        .contains("default-src 'none'", "frame-ancestors 'none'", "require-trusted-types-for")
        .doesNotContain("unsafe", "*");
  }

  @Test
  void servesAFileAndRevalidatesIt() throws Exception {
    RawConnection client = http.connect();
    RawConnection.Reply file = client.request("GET " + SCRIPT + "?v=1").reply();
    assertThat(file.body()).contains("export { uPlot as default }");
    assertThat(file.headers())
        .containsEntry("Content-Type", "text/javascript; charset=utf-8")
        .containsEntry("Cache-Control", "no-cache");
    assertThat(client.request("HEAD " + SCRIPT).head().headers())
        .containsEntry("Content-Length", String.valueOf(file.body().length()));
    String cached = "If-None-Match: " + file.headers().get("ETag");
    assertThat(client.request("GET " + SCRIPT, cached).head().status()).isEqualTo(304);
    assertThat(client.request("GET /vendor/uplot/uPlot.min.css", cached).reply().headers())
        .containsEntry("Content-Type", "text/css; charset=utf-8");
    assertThat(http.ask("POST " + SCRIPT).problem(405)).contains("GET");
  }

  @Test
  void servesNothingOutsideTheConsole() throws Exception {
    for (String path :
        List.of(
            "/vendor/uplot/../dist/uPlot.esm.js",
            "/vendor/uplot/%2e%2e/dist/uPlot.esm.js",
            "/vendor/../../outside.js",
            "/../outside.js",
            "/..%2foutside.js",
            "//outside.js",
            "/vendor/uplot/",
            "/missing.js")) {
      RawConnection.Reply reply = http.ask("GET " + path);
      assertThat(reply.status()).as(path).isIn(400, 404);
    }
    // Jetty refuses that path itself. The file exists, and a class loader would find it.
    assertThatThrownBy(() -> new ConsoleFiles().get("/../outside.js", null))
        .isInstanceOf(Problem.class);
  }

  @Test
  void passesEncodedNamesOnAsTheyWereSent() throws Exception {
    String target = "/v1/groups/a%2Fb%25;c%5C/%2E%2E?x=%26+y";
    assertThat(http.ask("GET " + target).body()).startsWith("GET " + target + " ");
  }

  @Test
  void compressesOnlyForAClientThatAcceptsIt() throws Exception {
    String plain = http.ask("GET /metrics", "Accept-Encoding: gzip;q=0").body();
    assertThat(plain).startsWith("metric 1\n");
    RawConnection.Reply reply = http.ask("GET /metrics", "Accept-Encoding: br, gzip");
    assertThat(reply.headers()).containsEntry("Content-Encoding", "gzip");
    assertThat(new GZIPInputStream(new ByteArrayInputStream(reply.body().getBytes(ISO_8859_1))))
        .hasContent(plain);
  }
}
