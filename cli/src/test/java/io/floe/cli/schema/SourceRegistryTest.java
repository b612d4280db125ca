package io.floe.cli.schema;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.floe.adminclient.Profile;
import io.floe.cli.output.CapturedTerminal;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Reads a registry that ignores paging, and has features that Floe lacks.
final class SourceRegistryTest {
  private static final Map<String, String> RESPONSES =
      Map.of(
          "/subjects?deleted=true", "['a b']",
          "/subjects/a%20b/versions", "[2,3]",
          "/subjects/a%20b/versions?deleted=true", "[1,2,3]",
          "/subjects/a%20b/versions/1?deleted=true", "{'id':4,'schema':'{}','schemaType':'JSON'}",
          "/subjects/a%20b/versions/2?deleted=true",
              "{'id':5,'schema':'x','metadata':{'properties':{'confluent:version':'2'}}}",
          "/subjects/a%20b/versions/3?deleted=true",
              "{'id':6,'schema':'x','ruleSet':{'domainRules':[{'name':'encrypt'}]}}",
          "/config/a%20b", "{'compatibilityLevel':'FULL','compatibilityGroup':'major'}",
          "/config", "{'compatibilityLevel':'NONE','validateFields':false}",
          "/contexts", "['.','.team']",
          "/schemas/ids/6?fetchMaxId=true", "{'maxId':9}");

  private HttpServer server;

  @BeforeEach
  void start() throws IOException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext("/", SourceRegistryTest::answer);
    server.start();
  }

  @AfterEach
  void stop() {
    server.stop(0);
  }

  private static void answer(HttpExchange exchange) throws IOException {
    String body = RESPONSES.get(exchange.getRequestURI().toString().replaceFirst("&limit.*", ""));
    String login =
        "Basic " + Base64.getEncoder().encodeToString("me:p@ss+".getBytes(StandardCharsets.UTF_8));
    boolean isKnown = login.equals(exchange.getRequestHeaders().getFirst("Authorization"));
    try (exchange) {
      exchange.sendResponseHeaders(!isKnown ? 401 : body == null ? 404 : 200, 0);
      exchange
          .getResponseBody()
          .write(String.valueOf(body).replace('\'', '"').getBytes(StandardCharsets.UTF_8));
    }
  }

  private SourceRegistry read(String login) {
    String url = "http://" + login + "127.0.0.1:" + server.getAddress().getPort() + "/";
    return SourceRegistry.read(
        new SourceConnection(url, Profile.NONE), new CapturedTerminal().terminal());
  }

  @Test
  void readsVersionsAndListsWhatIsNotSupported() {
    SourceRegistry source = read("me:p%40ss+@");

    assertThat(source.versions)
        .map(each -> each.id() + " " + each.definition().format() + " " + each.isDeleted())
        .containsExactly("4 JSON true", "5 AVRO false");
    assertThat(source.configs).containsOnlyKeys("");
    assertThat(source.highestId).isEqualTo(9);
    assertThat(String.join("\n", source.unsupported))
        .hasLineCount(3)
        .containsSubsequence("version 3", "ruleSet", "compatibilityGroup", ".team");
  }

  @Test
  void namesALoginProblemWithoutThePassword() {
    assertThatThrownBy(() -> read("")).hasMessageContaining("needs a login");
    assertThatThrownBy(() -> read("me:wrong@"))
        .hasMessageContaining("refused the login")
        .hasMessageNotContaining("wrong");
    assertThatThrownBy(() -> read("me:a wrong@"))
        .hasMessageContaining("is not a URL")
        .hasMessageNotContaining("wrong");
  }
}
