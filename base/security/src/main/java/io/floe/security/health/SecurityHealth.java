package io.floe.security.health;

import io.floe.actors.node.HostPort;
import io.floe.api.admin.ClusterHealth.Finding;
import io.floe.api.admin.ClusterHealth.Severity;
import io.floe.api.health.FindingSource;
import io.floe.api.metrics.Metric;
import io.floe.api.metrics.MetricSink;
import io.floe.api.metrics.MetricSource;
import io.floe.model.metrics.DurationHistogram;
import io.floe.security.settings.ListenerSecurity;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Finds the unprotected ports, the problems of certificates and the missing token keys of one
/// node.
///
/// An unprotected port is reported with the severity INFO. Scripts rely on the exit code of `floe
/// doctor`, and a cluster without security must stay healthy when it is upgraded.
///
/// Thread-safety: any thread.
public final class SecurityHealth implements FindingSource {
  private static final Logger LOG = LoggerFactory.getLogger(SecurityHealth.class);

  private final Duration expiryWarning;
  private final Supplier<List<? extends MetricSource>> certificates;
  private final Supplier<List<String>> fileWarnings;
  private final BooleanSupplier awaitsIssuerKeys;
  private final InstantSource clock;
  private final List<String> unprotected = new CopyOnWriteArrayList<>();

  /// @param certificates report [Metric#CERTIFICATE_EXPIRY_TIMESTAMP_SECONDS]
  /// @param fileWarnings about certificates in the TLS files that may not be needed
  public SecurityHealth(
      Duration expiryWarning,
      Supplier<List<? extends MetricSource>> certificates,
      Supplier<List<String>> fileWarnings,
      BooleanSupplier awaitsIssuerKeys,
      InstantSource clock) {
    this.expiryWarning = expiryWarning;
    this.certificates = certificates;
    this.fileWarnings = fileWarnings;
    this.awaitsIssuerKeys = awaitsIssuerKeys;
    this.clock = clock;
  }

  /// Notes a client listener, which logs its own warning if it is exposed. May look up the host.
  ///
  /// @param label as in the metrics
  public void addListener(String label, HostPort bound, ListenerSecurity security) {
    boolean hasTls = security.tls() != null;
    boolean hasLogin = security.authentication() != ListenerSecurity.Method.NONE;
    if (security.isBehindTlsProxy()) {
      LOG.atWarn()
          .addKeyValue("listener", label)
          .addKeyValue("address", bound)
          .log(
              "behind-tls-proxy is set, so this listener takes passwords and tokens in plaintext;"
                  + " let only the proxy reach it");
    }
    if (!(hasTls && hasLogin) && !isLoopback(bound)) {
      String noTls = security.isBehindTlsProxy() ? " (credentials without TLS)" : " (no TLS)";
      unprotected.add(label + (hasTls ? " (no login)" : hasLogin ? noTls : " (no TLS, no login)"));
    }
  }

  /// Notes the ports between nodes, and logs a warning if they are unprotected. May look up hosts.
  ///
  /// @param replicationMode the value of `floe.replication.authentication`
  public void addNodePorts(
      HostPort cluster, boolean hasTls, HostPort data, String replicationMode) {
    List<String> ports = new ArrayList<>();
    if (!hasTls && !isLoopback(cluster)) {
      ports.add("the cluster port (no TLS)");
    }
    if (!replicationMode.equals("aes-gcm") && !isLoopback(data)) {
      ports.add(
          "the replication port "
              + (replicationMode.equals("none") ? "(no key)" : "(not encrypted)"));
    }
    if (!ports.isEmpty()) {
      LOG.atWarn()
          .addKeyValue("cluster", cluster)
          .addKeyValue("data", data)
          .log(
              "other machines can reach {}; keep these ports on a trusted network, or run 'floe security init'",
              String.join(" and ", ports));
    }
    unprotected.addAll(ports);
  }

  private static boolean isLoopback(HostPort bound) {
    try {
      return InetAddress.getByName(bound.host()).isLoopbackAddress();
    } catch (UnknownHostException _) {
      return false;
    }
  }

  /// The findings, without a node. Equal conditions on several nodes give equal findings.
  @Override
  public List<Finding> findings() {
    List<Finding> findings = new ArrayList<>();
    Instant now = clock.instant();
    expiries()
        .forEach(
            (expiry, names) -> {
              String certificate = "the certificate of " + String.join(", ", names);
              String advice = "replace its files; the node reloads them without a restart";
              if (!now.isBefore(expiry)) {
                findings.add(
                    finding(
                        Severity.ERROR,
                        "CERTIFICATE_EXPIRED",
                        certificate + " expired at " + expiry,
                        advice));
              } else if (now.plus(expiryWarning).isAfter(expiry)) {
                findings.add(
                    finding(
                        Severity.WARN,
                        "CERTIFICATE_EXPIRING",
                        certificate + " expires at " + expiry,
                        advice));
              }
            });
    if (awaitsIssuerKeys.getAsBoolean()) {
      findings.add(
          finding(
              Severity.WARN,
              "ISSUER_KEYS_MISSING",
              "tokens are refused, because the keys that sign them are not loaded",
              "check floe.security.oauth.jwks-url and the node's log; restart no further node"));
    }
    for (String warning : new TreeSet<>(fileWarnings.get())) {
      findings.add(
          finding(
              Severity.INFO,
              "CERTIFICATE_EXTRA",
              warning,
              "replace it, or remove it from the file"));
    }
    if (!unprotected.isEmpty()) {
      findings.add(
          finding(
              Severity.INFO,
              Finding.UNPROTECTED,
              "security warning: other machines can reach " + String.join(", ", unprotected),
              "switch security on ('floe security init'), or keep these ports on a trusted network"));
    }
    return findings;
  }

  /// Listeners usually share a certificate, so their names are grouped by its expiry.
  private SortedMap<Instant, SortedSet<String>> expiries() {
    SortedMap<Instant, SortedSet<String>> names = new TreeMap<>();
    MetricSink sink =
        new MetricSink() {
          @Override
          public void value(Metric metric, double seconds, String... labels) {
            if (metric == Metric.CERTIFICATE_EXPIRY_TIMESTAMP_SECONDS) {
              names
                  .computeIfAbsent(Instant.ofEpochSecond((long) seconds), _ -> new TreeSet<>())
                  .add(labels[0]);
            }
          }

          @Override
          public void histogram(Metric metric, DurationHistogram histogram, String... labels) {}
        };
    certificates.get().forEach(source -> source.collect(sink));
    return names;
  }

  private static Finding finding(Severity severity, String kind, String what, String advice) {
    return new Finding(severity, kind, List.of(), 0, List.of(), what, advice);
  }
}
