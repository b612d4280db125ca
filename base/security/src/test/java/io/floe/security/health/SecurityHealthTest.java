package io.floe.security.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.actors.node.HostPort;
import io.floe.api.metrics.Metric;
import io.floe.api.metrics.MetricSource;
import io.floe.api.tls.TlsFiles;
import io.floe.security.settings.ListenerSecurity;
import io.floe.security.settings.ListenerSecurity.Method;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class SecurityHealthTest {
  private static final Instant NOW = Instant.parse("2030-01-01T00:00:00Z");
  private static final HostPort ANY = new HostPort("0.0.0.0", 1);
  private static final HostPort LOCAL = new HostPort("localhost", 1);
  private static final TlsFiles TLS = new TlsFiles(Path.of("c"), Path.of("k"), null);

  private final List<MetricSource> certificates = new ArrayList<>();
  private final List<String> warnings = new ArrayList<>();
  private boolean awaitsKeys;
  private final SecurityHealth health =
      new SecurityHealth(
          Duration.ofDays(14),
          () -> certificates,
          () -> warnings,
          () -> this.awaitsKeys,
          InstantSource.fixed(NOW));

  private void listen(String label, HostPort address, TlsFiles tls, Method login) {
    health.addListener(label, address, new ListenerSecurity(tls, login, "", null));
  }

  private void expires(String name, int days) {
    double seconds = (double) NOW.plus(Duration.ofDays(days)).getEpochSecond();
    certificates.add(
        sink -> sink.value(Metric.CERTIFICATE_EXPIRY_TIMESTAMP_SECONDS, seconds, name));
  }

  private List<String> findings() {
    return health.findings().stream().map(each -> each.severity() + " " + each.what()).toList();
  }

  @Test
  void loopbackAndProtectedPortsAreFine() {
    listen("kafka", LOCAL, null, Method.NONE);
    listen("native", new HostPort("::1", 1), null, Method.NONE);
    listen("http", ANY, TLS, Method.ANY);
    health.addNodePorts(LOCAL, false, LOCAL, "none");
    health.addNodePorts(ANY, true, ANY, "aes-gcm");
    expires("kafka", 15);

    assertThat(findings()).isEmpty();
  }

  @Test
  void eachUnprotectedPortIsNamedAndTheClusterStaysHealthy() {
    listen("kafka", ANY, null, Method.NONE);
    listen("walrus", ANY, TLS, Method.NONE);
    listen("native", ANY, null, Method.CREDENTIALS);
    health.addNodePorts(ANY, false, ANY, "hmac");

    assertThat(findings())
        .containsExactly(
            "INFO security warning: other machines can reach kafka (no TLS, no login), walrus (no login), native (no TLS), the cluster port (no TLS), the replication port (not encrypted)");
  }

  @Test
  void aListenerBehindAProxyIsNamedAsTakingCredentials() {
    health.addListener(
        "kafka", ANY, new ListenerSecurity(null, Method.CREDENTIALS, "", true, null));

    assertThat(findings()).singleElement().asString().endsWith("kafka (credentials without TLS)");
  }

  @Test
  void missingIssuerKeysAreAWarningAndAnExtraCertificateIsANote() {
    awaitsKeys = true;
    warnings.addAll(List.of("of two listeners", "of two listeners"));

    assertThat(findings())
        .containsExactly(
            "WARN tokens are refused, because the keys that sign them are not loaded",
            "INFO of two listeners");
  }

  @Test
  void certificatesAreReportedBeforeAndAfterTheyExpire() {
    expires("kafka", 13);
    expires("http", 13);
    expires("cluster-ca", -1);

    assertThat(findings())
        .containsExactly(
            "ERROR the certificate of cluster-ca expired at 2029-12-31T00:00:00Z",
            "WARN the certificate of http, kafka expires at 2030-01-14T00:00:00Z");
  }
}
