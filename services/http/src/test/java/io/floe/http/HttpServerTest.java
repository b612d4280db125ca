package io.floe.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import io.floe.actors.node.HostPort;
import io.floe.api.metrics.Metric;
import io.floe.api.spi.ListenException;
import io.floe.http.testing.Client;
import io.floe.http.testing.FakeDiagnostics;
import io.floe.http.testing.Scrape;
import io.floe.http.testing.TestCluster;
import io.floe.model.InvalidSettingsException;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

final class HttpServerTest {
  private static final HostPort ANY = new HostPort("127.0.0.1", 0);
  private static final String ANY_PORT = "floe.http.listen = \"127.0.0.1:0\"";

  private static HttpSettings settings(String text) {
    return HttpSettings.of(
        ConfigFactory.parseString(text).withFallback(ConfigFactory.defaultReference()));
  }

  private static HttpServer start(HttpSettings settings) throws ListenException {
    return HttpServer.start(settings, new FakeDiagnostics(1));
  }

  @Test
  void onlyTheDefaultAddressFallsBackOnAFreePort() throws Exception {
    assertThat(settings("").addresses()).containsExactly(new HostPort("127.0.0.1", 9640), ANY);
    assertThat(settings("floe.http.listen = off").addresses()).isEmpty();
    try (HttpServer first = start(settings(ANY_PORT))) {
      HttpSettings taken = settings("floe.http.listen = \"" + first.address() + "\"");
      assertThatThrownBy(() -> start(taken))
          .isInstanceOf(ListenException.class)
          .hasMessageStartingWith("cannot listen for HTTP on " + first.address());
      try (HttpServer second =
          start(
              new HttpSettings(
                  List.of(first.address(), ANY),
                  taken.allowedHosts(),
                  taken.limits(),
                  taken.security(),
                  taken.sessions(),
                  1))) {
        assertThat(second.address()).isNotEqualTo(first.address());
        assertThat(new Client(second.address()).get("/livez").status()).isEqualTo(200);
      }
    }
  }

  @Test
  void leavesTheDefaultPortToAnotherListenerThatIsConfiguredWithIt() {
    assertThat(settings("floe.gateway.listen-port = 9640").addresses()).containsExactly(ANY);
    assertThat(settings("floe.native.listen = \"h:9640\"").addresses()).containsExactly(ANY);
    assertThat(settings("floe.gateway.listen-port = 19640").addresses()).hasSize(2);
  }

  @Test
  void reportsEveryMistakeInItsSettings() {
    String wrong =
        """
        floe.http {
          allowed-hosts = ["http://a", "b:80"], requests-max = 257, header-bytes-max = 1
          body-bytes-max = 64MiB, idle-timeout = 0s
        }
        """;
    assertThat(InvalidSettingsException.collect(() -> settings(wrong)))
        .map(mistake -> mistake.split(" ", 2)[0].replace("floe.http.", ""))
        .containsExactlyInAnyOrder(
            "allowed-hosts",
            "allowed-hosts",
            "requests-max",
            "header-bytes-max",
            "request-memory",
            "idle-timeout");
  }

  @Test
  void isLiveButNotReadyWithoutANode() throws Exception {
    try (HttpServer server = start(settings(ANY_PORT))) {
      Client client = new Client(server.address());
      assertThat(client.get("/livez").status()).isEqualTo(200);
      assertThat(client.get("/metrics").status()).isEqualTo(200);
      assertThat(missing(client)).contains("starting");
      assertThat(client.get("/v1/openapi.yaml").status()).isEqualTo(503);
      server.drain();
      assertThat(client.get("/livez").status()).isEqualTo(200);
      assertThat(missing(client)).isEqualTo("the node is stopping");
    }
  }

  @Test
  void countsRequestsByTheTemplateOfTheirRoute() {
    Client client = TestCluster.shared().client(1);
    client.get("/v1/topics/no-such-topic-for-counting");
    client.send("BREW", "/no-such-route");
    Scrape scrape = Scrape.of(client);
    assertThat(scrape.sum(Metric.REQUESTS_TOTAL, "api", "GET /v1/topics/{topic}", "error", "404"))
        .isPositive();
    assertThat(scrape.sum(Metric.CONNECTIONS, "listener", "http")).isPositive();
    assertThat(client.get("/metrics").text())
        .doesNotContain("for-counting", "no-such-route", "BREW");
  }

  @Test
  @Tag("full")
  void isReadyFromItsFirstMembershipUntilItStops() {
    try (TestCluster cluster = TestCluster.start(1, "")) {
      Client client = cluster.client(1);
      cluster.http(1).detach();
      assertThat(missing(client)).contains("joining it again");
      AtomicBoolean isMember = new AtomicBoolean();
      cluster.http(1).attach(cluster.node(1), isMember::get);
      assertThat(missing(client)).contains("as a member");
      isMember.set(true);
      assertThat(client.get("/readyz").status()).isEqualTo(200);
      isMember.set(false);
      assertThat(client.get("/readyz").status()).isEqualTo(200);
      cluster.http(1).drain();
      assertThat(missing(client)).isEqualTo("the node is stopping");
    }
  }

  @Test
  @Tag("full")
  void aListenerWithALoginDoesNotTellAnonymousClientsWhyItsNodeIsNotReady() throws Exception {
    String login = "floe.http.security { authentication = credentials, behind-tls-proxy = true }";
    try (TestCluster cluster = TestCluster.startAlone(login)) {
      cluster.http(1).detach();
      cluster.http(1).attach(cluster.node(1), () -> false);

      assertThat(missing(cluster.client(1))).isEqualTo("the node is catching up with its cluster");
    }
  }

  private static String missing(Client client) {
    return client.get("/readyz").json(503).path("detail").asText();
  }
}
