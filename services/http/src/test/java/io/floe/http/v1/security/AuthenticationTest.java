package io.floe.http.v1.security;

import static io.floe.http.v1.security.SecuredCluster.SECRET;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.floe.actors.log.LogService;
import io.floe.actors.node.HostPort;
import io.floe.api.metrics.Metrics;
import io.floe.api.peer.PeerRpc;
import io.floe.api.security.Authenticator;
import io.floe.http.HttpServer;
import io.floe.http.HttpSettings;
import io.floe.http.testing.ClassOrder;
import io.floe.http.testing.Client;
import io.floe.http.testing.Eventually;
import io.floe.http.testing.FakeDiagnostics;
import io.floe.http.testing.FakeNode;
import io.floe.security.setup.CertificateAuthority;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// TLS, logins and sessions.
@Tag("full")
@Order(ClassOrder.SECURED_NODES)
final class AuthenticationTest {
  private static final List<String> HOSTS = List.of("localhost", "127.0.0.1");

  private final SecuredCluster cluster = SecuredCluster.shared();
  private final Instant tomorrow = Instant.now().plus(Duration.ofDays(1));
  @TempDir Path files;

  @Test
  void challengesToolsForAPasswordButNotBrowsers() {
    Client anonymous = cluster.anonymous(1);
    Client.Reply toTool = anonymous.get("/v1/no-such-route");
    assertThat(toTool.header("WWW-Authenticate")).startsWith("Basic ").contains("Bearer ");
    assertThat(toTool.json(401).get("loginMethods").toString())
        .isEqualTo("[\"password\",\"token\",\"certificate\"]");
    assertThat(
            anonymous
                .with("Sec-Fetch-Site", "same-origin")
                .get("/v1/session")
                .header("WWW-Authenticate"))
        .doesNotContain("Basic");
    for (String open : List.of("/", "/main.js", "/livez")) {
      assertThat(anonymous.get(open).status()).as(open).isEqualTo(200);
    }
  }

  @Test
  void refusesWrongCredentialsAlikeAndAuditsThemWithoutSecrets() {
    Client right = cluster.user("audited");
    JsonNode wrong = cluster.as(1, "audited", SECRET + "x").get("/v1/cluster").json(401);
    assertThat(cluster.as(1, "nobody", SECRET).get("/v1/cluster").json(401)).isEqualTo(wrong);
    for (String header :
        List.of(SECRET, "Basic " + SECRET, "Basic", "Basic eA==", "Bearer " + SECRET)) {
      assertThat(
              cluster
                  .anonymous(1)
                  .with("Authorization", header)
                  .get("/v1/cluster")
                  .json(401)
                  .toString())
          .doesNotContain(SECRET);
    }
    for (int i = 0; i < 5; i++) {
      assertThat(right.get("/v1/session").json(200).get("loginMethod").asText())
          .isEqualTo("password");
    }
    right.get("/v1/health").json(403);

    Eventually.holds(() -> assertThat(cluster.audited(1, "User:audited", "denied")).isNotEmpty());
    assertThat(cluster.audited(1, "User:audited", "\"login\"", "failed", "\"http\"")).hasSize(1);
    assertThat(cluster.audited(1, "User:audited", "\"login\"", "succeeded"))
        .singleElement()
        .asString()
        .doesNotContain("\"count\":5");
    assertThat(cluster.audited(1, SECRET)).isEmpty();
  }

  @Test
  void delaysAFailedLoginAndLimitsThePendingOnes() throws Exception {
    InetAddress guesser = InetAddress.ofLiteral("127.0.0.8");
    String guess = "Authorization: Bearer guess\r\n";
    Authenticator authenticator = cluster.nodes.server(1).api().security().authenticator();
    List<Authenticator.PendingLogin> taken = new ArrayList<>();
    try (HttpServer server = listener("floe.security.authentication.failure-delay = 300 ms");
        Socket socket = connect(attached(server), guesser)) {
      write(socket, "HEAD /livez", "localhost", "");
      assertThat(status(socket)).isEqualTo("200");
      long startNanos = System.nanoTime();
      write(socket, "HEAD /v1/session", "localhost", guess);
      assertThat(status(socket)).isEqualTo("401");
      // A slow machine can only make it longer.
      assertThat(Duration.ofNanos(System.nanoTime() - startNanos))
          .isGreaterThan(Duration.ofMillis(299));

      Stream.generate(() -> authenticator.admit(guesser))
          .takeWhile(Objects::nonNull)
          .forEach(taken::add);
      write(socket, "HEAD /v1/session", "localhost", guess);
      assertThat(status(socket)).isEqualTo("503");
    } finally {
      taken.forEach(Authenticator.PendingLogin::close);
    }
  }

  @Test
  void acceptsATokenUntilItExpires() throws Exception {
    String token = cluster.token("robot", tomorrow);
    JsonNode session =
        cluster.anonymous(1).with("Authorization", "bearer " + token).get("/v1/session").json(200);
    assertThat(session.get("principal").asText()).isEqualTo("User:robot");
    assertThat(
            logIn(1, "{\"token\": \"" + token + "\"}")
                .get("/v1/session")
                .json(200)
                .get("loginMethod")
                .asText())
        .isEqualTo("token");
    String expired = cluster.token("robot", Instant.now().minusSeconds(3_600));
    assertThat(
            cluster
                .anonymous(1)
                .with("Authorization", "Bearer " + expired)
                .get("/v1/session")
                .json(401)
                .toString())
        .contains("expired");
  }

  @Test
  void acceptsAClientCertificateAndAuditsWhyItRefusesOne() {
    CertificateAuthority authority = cluster.secrets.clientAuthority();
    SSLContext valid = cluster.tls(authority.issue("carol", List.of(), true, tomorrow));
    assertThat(cluster.client(1, valid).get("/v1/session").json(200).get("principal").asText())
        .isEqualTo("User:CN=carol");

    // With the right name, so that the client offers its certificate.
    CertificateAuthority foreign = CertificateAuthority.create("Floe client CA", tomorrow);
    Client stranger =
        cluster.client(1, cluster.tls(foreign.issue("eve", List.of(), true, tomorrow)));
    assertThatThrownBy(() -> stranger.get("/v1/session")).isInstanceOf(UncheckedIOException.class);
    Eventually.holds(
        () ->
            assertThat(cluster.audited(1, "\"http\"", "failed", "127.0.0.1", "trusted CA"))
                .isNotEmpty());
  }

  @Test
  void tellsPlaintextClientsToUseHttpsButAnswersTheirProbes() {
    HostPort address = cluster.nodes.http(1).address();
    Client plaintext = new Client(address);
    for (String target : List.of("/", "/metrics")) {
      Client.Reply reply = plaintext.get(target);
      assertThat(reply.status()).isEqualTo(400);
      assertThat(reply.text()).isEqualTo("This port uses TLS. Use https://" + address + "/\n");
    }
    assertThat(plaintext.get("/livez").status()).isEqualTo(200);
    assertThat(cluster.nodes.http(1).url()).isEqualTo("https://" + address);
    Eventually.holds(() -> assertThat(cluster.audited(1, "\"http\"", "plaintext")).isNotEmpty());
  }

  @Test
  void aSessionEndsAtLogoutWithItsPasswordAndWithItsUser() {
    cluster.user("visitor");
    String login = "{\"user\": \"visitor\", \"password\": \"" + SECRET + "\"}";
    assertThat(cluster.anonymous(1).send("POST", "/v1/session", login).header("Set-Cookie"))
        .matches("__Host-floe-1-\\d+=[\\w-]{43}; Path=/; Secure; HttpOnly; SameSite=Strict");
    Client.Reply refused =
        cluster.anonymous(1).send("POST", "/v1/session", login.replace(SECRET, "x"));
    assertThat(refused.status()).isEqualTo(401);
    assertThat(refused.header("Set-Cookie")).isNull();

    Client session = logIn(1, login);
    assertThat(session.get("/v1/session").json(200).get("canLogOut").asBoolean()).isTrue();
    session.with("Sec-Fetch-Site", "same-site").send("DELETE", "/v1/session").json(403);
    cluster
        .anonymous(1)
        .with("Origin", "https://other.test")
        .send("POST", "/v1/session", login)
        .json(403);
    assertThat(session.send("DELETE", "/v1/session").header("Set-Cookie")).contains("Max-Age=0");
    assertEnded(session);

    session = logIn(2, login);
    cluster.change("PUT", "/v1/users/visitor/password", "{'password': '" + SECRET + "'}", 200);
    assertEnded(session);

    session = logIn(2, login);
    cluster.change("DELETE", "/v1/users/visitor", "", 200);
    assertEnded(session);
  }

  private static void assertEnded(Client session) {
    assertThat(session.get("/v1/session").json(401).get("type").asText())
        .endsWith(":session-ended");
  }

  private Client logIn(int node, String body) {
    Client.Reply reply = cluster.anonymous(node).send("POST", "/v1/session", body);
    reply.json(200);
    String cookie = reply.header("Set-Cookie").split(";", 2)[0];
    return cluster.anonymous(node).with("Cookie", "other=\"a b; " + cookie);
  }

  @Test
  void givesLittleMemoryAndTimeBeforeALogin() throws IOException {
    HostPort address = cluster.nodes.http(2).address();
    try (Socket silent = new Socket(address.host(), address.port());
        Socket stalled = connect(cluster.nodes.http(2))) {
      write(stalled, "POST /v1/session", "localhost", "Content-Length: 100\r\n");
      // Both get their answers without sending the body.
      assertThat(status(cluster.nodes.http(1), "POST /v1/topics", "Content-Length: 1000000\r\n"))
          .isEqualTo("401");
      assertThat(status(cluster.nodes.http(1), "POST /v1/session", "Content-Length: 20000\r\n"))
          .isEqualTo("413");
      // Shorter than floe.http.receive-timeout and idle-timeout.
      silent.setSoTimeout(25_000);
      stalled.setSoTimeout(25_000);
      assertThat(silent.getInputStream().read()).isEqualTo(-1);
      assertThat(stalled.getInputStream().read()).isEqualTo(-1);
    }
  }

  @Test
  void connectionsWithoutALoginReplaceOnlyEachOther() throws Exception {
    List<Socket> flood = new ArrayList<>();
    String token = "Authorization: Bearer " + cluster.token("robot", tomorrow) + "\r\n";
    try (HttpServer server = listener("floe.http { connections-max = 16, requests-max = 8 }");
        Socket known = connect(attached(server))) {
      write(known, "HEAD /v1/session", "localhost", token);
      assertThat(status(known)).isEqualTo("200");
      for (int i = 0; i < 32; i++) {
        flood.add(new Socket(server.address().host(), server.address().port()));
      }
      assertThat(flood.getFirst().getInputStream().read()).isEqualTo(-1);
      write(known, "HEAD /v1/session", "localhost", token);
      assertThat(status(known)).isEqualTo("200");
    } finally {
      for (Socket socket : flood) {
        socket.close();
      }
    }
  }

  @Test
  void limitsTheNewConnectionsOfAnAddress() throws IOException {
    cluster.change(
        "PATCH",
        "/v1/quotas",
        "{'ip': '127.0.0.9', 'limits': {'connection_creation_rate': 1}}",
        200);
    Eventually.holds(
        () -> {
          try (Socket socket = connect(cluster.nodes.http(1), InetAddress.ofLiteral("127.0.0.9"))) {
            write(socket, "GET /v1/session", "localhost", "");
            assertThat(status(socket)).isEqualTo("429");
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
        });
  }

  @Test
  void servesOnlyProbesAndFilesWithoutANode() throws Exception {
    for (String settings : List.of("", "floe.http.security.principal = \"User:proxy\"")) {
      try (HttpServer server = listener(settings)) {
        Client client = new Client(server.address(), cluster.tls(null));
        assertThat(client.get("/livez").status()).isEqualTo(200);
        assertThat(client.get("/").status()).isEqualTo(200);
        client.get("/metrics").json(503);
        client.get("/v1/nodes/self/logs").json(503);
      }
    }
  }

  @Test
  void aListenerCanHaveAFixedPrincipalOrAcceptOnlyCertificates() throws Exception {
    try (HttpServer server =
        listener("floe.http.security { principal = \"User:proxy\", tls = off }")) {
      Client client = new Client(attached(server).address());
      assertThat(client.get("/v1/session").json(200).get("principal").asText())
          .isEqualTo("User:proxy");
      client.get("/v1/health").json(403);
    }
    try (HttpServer server = listener("floe.http.security.authentication = certificate")) {
      Client client = new Client(attached(server).address(), cluster.tls(null));
      String login = "{\"user\": \"admin\", \"password\": \"" + cluster.secrets.password() + "\"}";
      assertThat(client.send("POST", "/v1/session", login).json(401).get("detail").asText())
          .isEqualTo("passwords are not accepted; log in with a certificate");
      assertThat(client.get("/livez").status()).isEqualTo(200);
    }
  }

  @Test
  void reloadsItsCertificateAndAllowsTheNamesInIt() throws Exception {
    try (HttpServer server = listener("floe.security.reload-interval = 50 ms");
        Socket old = connect(server)) {
      write(old, "HEAD /", "renewed.test", "");
      assertThat(status(old)).isEqualTo("403");
      cluster.secrets.writeNode(files, List.of("127.0.0.1", "renewed.test"));
      Eventually.holds(
          () -> {
            try (SSLSocket socket = (SSLSocket) connect(server)) {
              assertThat(socket.getSession().getPeerPrincipal().getName())
                  .isEqualTo("CN=127.0.0.1");
            } catch (IOException e) {
              throw new UncheckedIOException(e);
            }
          });
      write(old, "HEAD /", "renewed.test", "");
      assertThat(status(old)).isEqualTo("200");
    }
  }

  /// Another listener, with files of its own.
  private HttpServer listener(String settings) throws IOException {
    Config config =
        ConfigFactory.parseString(
                """
                floe.http.listen = "127.0.0.1:0"
                floe.security.authentication.timeout = 60 s
                """
                    + settings)
            .withFallback(cluster.secrets.writeNode(files, HOSTS))
            .withFallback(ConfigFactory.defaultReference());
    return HttpServer.start(HttpSettings.of(config), new FakeDiagnostics(1));
  }

  /// Lets a listener use node 1's users and ACLs, without taking its forwarded requests or adding
  /// to its metrics.
  private HttpServer attached(HttpServer server) {
    LogService node = cluster.nodes.server(1).api();
    var peers = FakeNode.stub(PeerRpc.class, Map.of("serve", _ -> null));
    Metrics metrics = new Metrics();
    server.attach(
        FakeNode.stub(
            LogService.class,
            Map.of(
                "log",
                _ -> node.log(),
                "admin",
                _ -> node.admin(),
                "security",
                _ -> node.security(),
                "provideRoutes",
                _ -> null,
                "peers",
                _ -> peers,
                "jobs",
                _ -> node.jobs(),
                "metrics",
                _ -> metrics)),
        () -> true);
    return server;
  }

  private Socket connect(HttpServer server) throws IOException {
    return connect(server, InetAddress.ofLiteral("127.0.0.1"));
  }

  private Socket connect(HttpServer server, InetAddress from) throws IOException {
    HostPort to = server.address();
    return cluster.tls(null).getSocketFactory().createSocket(to.host(), to.port(), from, 0);
  }

  private static void write(Socket socket, String request, String host, String headers)
      throws IOException {
    String text = request + " HTTP/1.1\r\nHost: " + host + "\r\n" + headers + "\r\n";
    socket.getOutputStream().write(text.getBytes(StandardCharsets.US_ASCII));
  }

  private String status(HttpServer server, String request, String headers) throws IOException {
    try (Socket socket = connect(server)) {
      write(socket, request, "localhost", headers);
      return status(socket);
    }
  }

  /// Reads the headers of a response.
  private static String status(Socket socket) throws IOException {
    StringBuilder head = new StringBuilder();
    while (!head.toString().endsWith("\r\n\r\n")) {
      int next = socket.getInputStream().read();
      assertThat(next).as("the connection was closed after '%s'", head).isNotNegative();
      head.append((char) next);
    }
    return head.toString().split(" ", 3)[1];
  }
}
