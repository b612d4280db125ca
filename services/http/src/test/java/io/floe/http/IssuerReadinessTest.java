package io.floe.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.gen.ECKeyGenerator;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import com.typesafe.config.ConfigFactory;
import io.floe.api.tls.TlsFiles;
import io.floe.api.tls.TlsMaterial;
import io.floe.http.testing.ClassOrder;
import io.floe.http.testing.Client;
import io.floe.http.testing.Eventually;
import io.floe.http.testing.TestCluster;
import io.floe.security.settings.SecuritySettings;
import io.floe.security.setup.ClusterSecrets;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A node that takes tokens, and logins over HTTP behind a proxy, while the issuer has no keys.
@Order(ClassOrder.OWN_NODES)
final class IssuerReadinessTest {
  @TempDir Path files;

  @Test
  void aNodeIsNeitherReadyNorHealthyBeforeItHasTheKeys() throws Exception {
    ClusterSecrets secrets = ClusterSecrets.create();
    TlsFiles tls =
        SecuritySettings.of(
                secrets
                    .writeNode(files, List.of("localhost"))
                    .withFallback(ConfigFactory.defaultReference()))
            .tls();
    AtomicReference<JWKSet> published = new AtomicReference<>(new JWKSet());
    HttpsServer issuer =
        HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    issuer.setHttpsConfigurator(new HttpsConfigurator(TlsMaterial.load(tls).context()));
    issuer.createContext(
        "/",
        exchange -> {
          try (exchange) {
            exchange.sendResponseHeaders(200, 0);
            exchange
                .getResponseBody()
                .write(published.get().toString().getBytes(StandardCharsets.UTF_8));
          }
        });
    issuer.start();
    Path password = Files.writeString(files.resolve("password"), "seven-green-kettles");
    String settings =
        """
        floe.http.security { authentication = credentials, behind-tls-proxy = true }
        floe.security.first-user.password-file = "%s"
        floe.security.oauth {
          jwks-url = "https://localhost:%d/", ca-file = "%s", refresh-interval = 100ms
          issuer = test, audience = floe
        }
        """
            .formatted(password, issuer.getAddress().getPort(), tls.authorities());
    String login =
        Base64.getEncoder()
            .encodeToString("admin:seven-green-kettles".getBytes(StandardCharsets.UTF_8));
    try (TestCluster cluster = TestCluster.startAlone(settings)) {
      Client anonymous = cluster.client(1);
      Client admin = anonymous.with("Authorization", "Basic " + login);
      Eventually.holds(
          () -> {
            assertThat(anonymous.get("/readyz").json(503).path("detail").asText())
                .isEqualTo("the node has not loaded the keys that sign tokens");
            assertThat(admin.get("/v1/health").json(200).findValuesAsText("kind"))
                .contains("ISSUER_KEYS_MISSING");
          });

      published.set(new JWKSet(new ECKeyGenerator(Curve.P_256).generate()));
      Eventually.holds(
          () -> {
            assertThat(anonymous.get("/readyz").status()).isEqualTo(200);
            assertThat(admin.get("/v1/health").json(200).get("healthy").asBoolean()).isTrue();
          });
    } finally {
      issuer.stop(0);
    }
  }
}
