package io.floe.security;

import static io.floe.security.tls.TestCertificate.file;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.floe.api.jobs.Jobs;
import io.floe.model.InvalidSettingsException;
import io.floe.security.settings.ListenerSecurity;
import io.floe.security.settings.ListenerSecurity.Method;
import io.floe.security.settings.ListenerSecurity.Protocol;
import io.floe.security.settings.SecuritySettings;
import io.floe.security.setup.ClusterSecrets;
import io.floe.security.tls.NodeCertificates;
import io.floe.security.tls.TestCertificate;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class SecurityCheckTest {
  private static final ClusterSecrets SECRETS = ClusterSecrets.create();

  @TempDir static Path directory;

  private static Config secured;

  @BeforeAll
  static void writeFiles() {
    secured =
        SECRETS
            .writeNode(directory, List.of("localhost"))
            .withFallback(ConfigFactory.defaultReference());
  }

  /// @param settings below `floe`; `@` stands for the directory of the files
  private static Config config(String settings) {
    return ConfigFactory.parseString(settings.replace("@/", directory + "/"))
        .atKey("floe")
        .withFallback(secured);
  }

  private static List<String> node(String settings) {
    return new SecurityCheck(config(settings)).node().firstUser(true).mistakes();
  }

  @Test
  void acceptsWhatTheSetUpWritesAndTheDefaults() {
    for (Config config : List.of(secured, ConfigFactory.defaultReference())) {
      SecurityCheck check = new SecurityCheck(config).node().firstUser(true);
      for (Protocol protocol : Protocol.values()) {
        check.listener("floe.any", protocol);
      }
      assertThat(check.mistakes()).isEmpty();
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          reload-interval = 0 | reload-interval is 0, must be from 10 ms
          tls.key-file = "" | tls.key-file is not set
          cluster.ca-file = "" | cluster.ca-file is not set
          authentication.mechanisms = [GSSAPI] | authentication.mechanisms has "GSSAPI"
          authentication.mechanisms = [OAUTHBEARER] | authentication.mechanisms has OAUTHBEARER
          authentication.session-lifetime = 5 | authentication.session-lifetime is 5, must be 0 or
          authentication.timeout = soon | authentication.timeout:
          authentication.frame-bytes-max = 3GiB | authentication.frame-bytes-max is 3221225472 bytes
          authentication.pending-max = 0 | authentication.pending-max is 0
          authentication.failure-delay = -1s | authentication.failure-delay is -1s
          authorization.mode = strict | authorization.mode is "strict", must be one of
          authorization.super-users = [admin] | authorization.super-users has "admin"
          authorization.super-users = ["User:*"] | authorization.super-users has "User:*"
          authorization.super-users = "User:a;b" | authorization.super-users has "b"
          authorization.super-users = "User:a,b" | authorization.super-users has "b"
          tls.key-password-file = "@/absent" | tls.key-password-file:
          cluster.key-password-file = "@/absent" | cluster.key-password-file:
          oauth.allow-missing-audience = true | oauth.allow-missing-audience is set, but
          oauth { jwks-url = "https://localhost/k", issuer = i } | oauth.audience is not set
          oauth { jwks-url = "https://localhost/k", audience = a } | oauth.issuer is not set
          oauth { issuer = i, audience = a } | oauth.jwks-url is not set
          oauth.ca-file = "@/ca.pem" | oauth.ca-file is set, but
          first-user.name = "*" | first-user.name:
          first-user.password-file = "@/absent" | first-user.password-file
          tls.certificate-file = "@/absent" | tls.certificate-file:
          tls.key-file = "@/node.key" | tls.key-file:
          tls.client-ca-file = "@/node.key" | tls.client-ca-file:
          cluster.key-file = "@/listener.key" | cluster.key-file:
          cluster.ca-file = "@/absent" | cluster.ca-file:
          tls.client-ca-file = "@/cluster-ca.pem" | cluster.ca-file:
          cluster { certificate-file = "", key-file = "", ca-file = "" } | cluster.certificate-file is not
          """)
  void namesTheKeyOfAMistake(String setting, String mistake) {
    assertThat(node("security {" + setting + "}"))
        .singleElement()
        .asString()
        .startsWith("floe.security." + mistake);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          http://localhost/keys | must be https://
          file://host/keys | must be https://
          https://me:secret@localhost/keys | must not have a user name or password
          a b | is no URL
          file:@/absent | cannot be read
          file:@/ca.pem | is not a JSON Web Key Set
          """)
  void refusesAKeySetThatIsUnsafeOrUnreadable(String url, String mistake) {
    assertThat(node("security.oauth { issuer = i, audience = a, jwks-url = \"" + url + "\" }"))
        .singleElement()
        .asString()
        .startsWith("floe.security.oauth.jwks-url")
        .contains(mistake)
        .doesNotContain("secret");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          KAFKA | l.security.authentcation = none | .authentcation is no setting; did you mean
          KAFKA | l.security = on | ' must be a block'
          KAFKA | l.security.tls = maybe | .tls is "maybe"
          KAFKA | l.security.authentication = any | .authentication is "any", must be one of
          WALRUS | l.security.authentication = credentials | .authentication is "credentials"
          WALRUS | l.security.tls = off | .authentication is certificate, but certificates need tls
          WALRUS | security.tls.client-ca-file = "" | .authentication is certificate, but floe.security.tls
          KAFKA | l.security.authentication = none | .principal is not set
          KAFKA | l.security.principal = "Node:self" | .principal has "Node:self"
          NATIVE | l.security { authentication = any, principal = "User:a" } | .principal is set
          KAFKA | security.authentication.mechanisms = [] | .authentication is credentials, but no
          KAFKA | l.security.tls = off, security.authentication.mechanisms = [PLAIN] | .authentication is cred
          HTTP | l.security.tls = off | .authentication is credentials, but no mechanism
          KAFKA | security.tls { certificate-file = "", key-file = "" } | .tls is on, but
          KAFKA | l.security.principal = "User:a;User:b" | .principal has "User:a;User:b"
          KAFKA | l.security.behind-tls-proxy = true | .behind-tls-proxy is set, but only tls = off
          KAFKA | l.security { tls = off, behind-tls-proxy = true, principal = "User:a" } | .behind-tls-proxy is
          KAFKA | l.security.key-password-file = p | .key-password-file is set, but key-file is not
          KAFKA | l.security.key-file = k | .certificate-file is not set
          KAFKA | l.security { tls = off, certificate-file = c, key-file = k } | .certificate-file is set
          KAFKA | l.security { certificate-file = "@/node.pem", key-file = "@/listener.key" } | .key-file:
          """)
  void namesTheKeyOfAListenersMistake(Protocol protocol, String setting, String mistake) {
    assertThat(new SecurityCheck(config(setting)).listener("floe.l", protocol).mistakes())
        .singleElement()
        .asString()
        .startsWith("floe.l.security" + mistake);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          KAFKA | '' | CREDENTIALS
          NATIVE | '' | ANY
          WALRUS | '' | CERTIFICATE
          NATIVE | l.security.tls = false | CREDENTIALS
          HTTP | l.security { tls = off, behind-tls-proxy = true } | CREDENTIALS
          HTTP | security.tls.client-ca-file = "" | CREDENTIALS
          HTTP | security.authentication.mechanisms = [SCRAM-SHA-512] | CERTIFICATE
          HTTP | l.security.principal = "User:legacy" | NONE
          KAFKA | security.enabled = false | NONE
          """)
  void choosesTheMethod(Protocol protocol, String setting, Method method) {
    ListenerSecurity listener = ListenerSecurity.of(config(setting), "floe.l", protocol);

    assertThat(listener.authentication()).isEqualTo(method);
    assertThat(listener.tls() != null && listener.tls().authorities() != null)
        .isEqualTo(method.takesCertificate());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          "User:a;User:b" | User:a | User:b
          " User:a ; User:b; " | User:a | User:b
          "User:a, User:b" | User:a | User:b
          "User:a User:b" | User:a | User:b
          ["User:a;User:b"] | User:a | User:b
          ["User:a;b", "User:c,d"] | User:a;b | User:c,d
          "User:CN=a b,O=c;User:CN=d,O=e" | User:CN=a b,O=c | User:CN=d,O=e
          """)
  void separatesSuperusers(String value, String first, String second) {
    assertThat(
            SecuritySettings.of(config("security.authorization.super-users = " + value))
                .superUsers())
        .containsExactlyInAnyOrder(first, second);
  }

  @Test
  void warnsAboutSettingsThatNoListenerUses() {
    String open =
        """
        security.enabled = false
        security.oauth { jwks-url = "https://localhost/keys", issuer = i, audience = a }
        """;
    String listener = "gateway.listeners.x.security { tls = on, authentication = credentials }";

    assertThat(new SecurityCheck(config(open)).unused()).hasSize(2);
    assertThat(new SecurityCheck(config(open + listener)).unused()).isEmpty();
    assertThat(new SecurityCheck(secured).unused()).isEmpty();
  }

  @Test
  void reportsAllMistakesAtOnce() {
    Config config =
        config(
            """
            security { authorization.mode = x, reload-interval = 0, tls.key-file = "@/absent" }
            replication.authentication = hmac-sha256
            l.security { tls = x, what = 1 }
            """);

    assertThat(new SecurityCheck(config).node().listener("floe.l", Protocol.KAFKA).mistakes())
        .hasSize(6)
        .anyMatch(each -> each.endsWith("floe.security.enabled needs aes-gcm"));
    assertThatThrownBy(() -> SecuritySettings.of(config))
        .isInstanceOf(InvalidSettingsException.class)
        .hasMessageContainingAll("authorization.mode", "reload-interval");
  }

  @Test
  void refusesANodeCertificateThatOtherNodesWouldRefuse() {
    Instant expiry = Instant.now().plus(Duration.ofDays(1));
    SECRETS
        .clusterAuthority()
        .issue("node", List.of("localhost"), false, expiry)
        .write(directory.resolve("server.pem"), directory.resolve("server.key"));
    String files =
        "security.cluster { certificate-file = \"@/%s.pem\", key-file = \"@/%1$s.key\" }";

    assertThat(node(files.formatted("server"))).singleElement().asString().contains("Extended key");
    assertThat(node(files.formatted("listener")))
        .singleElement()
        .asString()
        .contains("is not from a trusted CA");
  }

  @Test
  void refusesAClientCaThatAClusterCaHasIssued() throws Exception {
    TestCertificate root = TestCertificate.root("company");
    Path cluster =
        file(directory, Files.readString(directory.resolve("cluster-ca.pem")) + root.pem());
    String settings =
        "security { cluster.ca-file = \"%s\", tls.client-ca-file = \"%s\" }"
            .formatted(cluster, file(directory, root.issue("clients").pem()));

    assertThat(node(settings)).singleElement().asString().contains("could join the cluster");
    assertThatThrownBy(
            () ->
                NodeCertificates.watch(
                    new Jobs(Thread::new), "test", SecuritySettings.of(config(settings))))
        .hasMessageContaining("could join the cluster");
  }
}
