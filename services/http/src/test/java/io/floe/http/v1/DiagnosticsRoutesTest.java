package io.floe.http.v1;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.typesafe.config.ConfigFactory;
import io.floe.http.HttpServer;
import io.floe.http.HttpSettings;
import io.floe.http.testing.Client;
import io.floe.http.testing.FakeDiagnostics;
import io.floe.http.testing.TestCluster;
import java.util.Map;
import org.junit.jupiter.api.Test;

class DiagnosticsRoutesTest {
  private static final String LOGGER = "/v1/nodes/2/log-levels/io.floe";

  private final Client client = TestCluster.shared().client(1);

  @Test
  void describesTheProcessOfAnyNode() {
    assertThat(client.get("/v1/nodes/self/process").json(200).get("node").asInt()).isEqualTo(1);
    assertThat(client.get("/v1/nodes/2/process").json(200).get("node").asInt()).isEqualTo(2);
    assertThat(client.get("/v1/nodes/2/threads").text()).isEqualTo("threads of node 2");
    assertThat(client.get("/v1/nodes/2/metrics").text())
        .contains("floe_peer_connected{peer=\"1\"}")
        .doesNotContain("floe_peer_connected{peer=\"2\"}");
    assertThat(client.get("/v1/nodes/2/config?search=pass").json(200).findValuesAsText("key"))
        .containsExactly("pekko.password");
    assertThat(client.get("/v1/nodes/2/logs?after=9").json(200).findValuesAsText("message"))
        .containsExactly("second");
    client.get("/v1/nodes/9/process").json(404);
    client.get("/v1/nodes/me/process").json(400);
  }

  @Test
  void changesALevelOnlyOnTheNamedNode() {
    JsonNode changed =
        client.send("PUT", LOGGER, "{\"level\":\"DEBUG\",\"durationSeconds\":60}").json(200);

    assertThat(changed.get("expiresAt").asLong()).isEqualTo(60_000);
    assertThat(level(2)).isEqualTo("debug");
    assertThat(level(1)).isEqualTo("info");
    client.send("DELETE", LOGGER).json(200);
    assertThat(level(2)).isEqualTo("info");
  }

  private String level(int node) {
    return client.get("/v1/nodes/" + node + "/log-levels").json(200).at("/items/0/level").asText();
  }

  @Test
  void refusesAWrongLevelDurationOrLogger() {
    Map.of(
            "{}", "level",
            "{\"level\":\"loud\"}", "level",
            "{\"level\":\"info\",\"durationSeconds\":0}", "durationSeconds",
            "{\"level\":\"info\",\"durationSeconds\":604801}", "durationSeconds")
        .forEach(
            (body, field) ->
                assertThat(client.send("PUT", LOGGER, body).json(400).get("field").asText())
                    .isEqualTo(field));
    client.send("PUT", LOGGER + ".none", "{\"level\":\"info\"}").json(404);
    client.send("DELETE", LOGGER + ".none").json(404);
  }

  @Test
  void saysSoWhenAResponseIsTooLargeToForward() {
    JsonNode problem =
        client.get("/v1/nodes/" + FakeDiagnostics.NODE_WITH_HUGE_DUMP + "/threads").json(502);

    assertThat(problem.get("detail").asText()).contains("send the request to node 3");
  }

  @Test
  void answersAboutItsOwnProcessBeforeTheNodeHasStarted() throws Exception {
    HttpSettings settings =
        HttpSettings.of(
            ConfigFactory.parseString("floe.http.listen = \"127.0.0.1:0\"")
                .withFallback(ConfigFactory.defaultReference()));
    try (HttpServer http = HttpServer.start(settings, new FakeDiagnostics(7))) {
      Client starting = new Client(http.address());

      assertThat(starting.get("/v1/nodes/self/threads").text()).isEqualTo("threads of node 7");
      assertThat(starting.get("/v1/nodes/7/metrics").text()).contains("jvm_memory_used_bytes");
      assertThat(starting.get("/v1/nodes/2/threads").json(503).get("detail").asText())
          .contains("starting");
    }
  }
}
