package io.floe.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.http.testing.Client;
import io.floe.http.testing.TestCluster;
import org.junit.jupiter.api.Test;

class RoutingTest {
  private final Client client = TestCluster.shared().client(2);

  @Test
  void refusesUnknownRoutesMethodsAndParameters() {
    assertThat(client.get("/v1/nothing").json(404).get("type").asText())
        .isEqualTo("urn:floe:problem:unknown-route");
    Client.Reply wrongMethod = client.send("DELETE", "/v1/openapi.yaml");
    assertThat(wrongMethod.status()).isEqualTo(405);
    assertThat(wrongMethod.header("Allow")).isEqualTo("GET");
    assertThat(wrongMethod.header("Content-Type")).isEqualTo("application/problem+json");
    assertThat(client.get("/v1/openapi.yaml?dry%20run=1").json(400).get("field").asText())
        .isEqualTo("dry run");
  }
}
