package io.floe.testsupport.wire;

import static org.assertj.core.api.Assertions.assertThat;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.ECDSASigner;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.gen.ECKeyGenerator;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.floe.api.admin.Admin;
import io.floe.api.metrics.Metric;
import io.floe.api.metrics.MetricSink;
import io.floe.api.tls.TlsFiles;
import io.floe.api.tls.TlsMaterial;
import io.floe.consensus.metadata.core.MetadataCommand;
import io.floe.model.metrics.DurationHistogram;
import io.floe.model.security.Acl;
import io.floe.model.security.AclFilter;
import io.floe.model.security.AclOperation;
import io.floe.model.security.QuotaEntity;
import io.floe.model.security.QuotaKind;
import io.floe.model.security.Resource;
import io.floe.model.security.ScramMechanism;
import io.floe.security.SecuredNode;
import io.floe.security.authentication.ScramCredentials;
import io.floe.security.setup.CertificateAuthority;
import io.floe.security.setup.ClusterSecrets;
import io.floe.testsupport.Waits;
import io.floe.testsupport.log.CoordinatingLog;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;

/// A log in memory behind the product's authenticator, ACLs, quotas and audit log. A subclass
/// starts the listener, because the server's module depends on this one for its tests.
public abstract class SecuredLog implements AutoCloseable {
  public static final ClusterSecrets SECRETS = ClusterSecrets.create();
  public static final String TOKENS =
      "floe.security.oauth { jwks-url = ${jwks}, issuer = test, audience = floe, clock-skew = 0s }\n";

  public final CoordinatingLog log = new WithIdleAdmin();
  public final Path directory;
  protected final Config config;
  protected final SecuredNode node;

  private static final class Issuer {
    static final ECKey KEY;

    static {
      try {
        KEY = new ECKeyGenerator(Curve.P_256).keyID("key").generate();
      } catch (JOSEException e) {
        throw new AssertionError(e);
      }
    }
  }

  protected SecuredLog(Path parent, String settings) throws Exception {
    directory = Files.createTempDirectory(parent, "node");
    Path jwks = directory.resolve("jwks.json");
    if (settings.contains(TOKENS)) {
      Files.writeString(jwks, new JWKSet(Issuer.KEY.toPublicJWK()).toString());
    }
    config =
        ConfigFactory.parseString(settings)
            .withFallback(
                ConfigFactory.parseMap(
                    Map.of(
                        "jwks", jwks.toUri().toString(),
                        "floe.security.first-user.password-file", "",
                        "floe.security.authentication.failure-delay", "0s")))
            .withFallback(SECRETS.writeNode(directory, List.of("127.0.0.1")))
            .withFallback(ConfigFactory.load())
            .resolve();
    node = SecuredNode.start(log, config, directory, name -> name.substring(3));
  }

  /// [SecuredNode] wraps the admin operations as it starts, but the native protocol has none.
  private static final class WithIdleAdmin extends CoordinatingLog {
    @Override
    public Admin admin() {
      return (Admin)
          Proxy.newProxyInstance(
              Admin.class.getClassLoader(), new Class<?>[] {Admin.class}, (_, _, _) -> null);
    }
  }

  public void setPassword(String user, String password) {
    log.require(
        new MetadataCommand.AlterUser(
            user,
            MetadataCommand.AlterUser.Expected.REMOVED_CREDENTIALS,
            ScramCredentials.all(password),
            Set.of()));
  }

  public void deleteUser(String user) {
    log.require(
        new MetadataCommand.AlterUser(
            user,
            MetadataCommand.AlterUser.Expected.EXISTING_USER,
            List.of(),
            Set.of(ScramMechanism.values())));
  }

  public void allow(String user, AclOperation operation, Resource resource) {
    log.require(
        new MetadataCommand.CreateAcls(List.of(Acl.allow("User:" + user, operation, resource))));
  }

  public void revoke(String user, AclOperation operation, Resource resource) {
    log.require(
        new MetadataCommand.DeleteAcls(
            AclFilter.of(Acl.allow("User:" + user, operation, resource))));
  }

  public void limit(QuotaEntity entity, QuotaKind kind, double rate) {
    log.require(
        new MetadataCommand.AlterQuotas(entity, new TreeMap<>(Map.of(kind, rate)), Set.of()));
  }

  public static String token(String user, Duration lifetime) {
    SignedJWT token =
        new SignedJWT(
            new JWSHeader.Builder(JWSAlgorithm.ES256).keyID("key").build(),
            new JWTClaimsSet.Builder()
                .subject(user)
                .issuer("test")
                .audience("floe")
                .expirationTime(Date.from(Instant.now().plus(lifetime)))
                .build());
    try {
      token.sign(new ECDSASigner(Issuer.KEY));
    } catch (JOSEException e) {
      throw new AssertionError(e);
    }
    return token.serialize();
  }

  public static Instant tomorrow() {
    return Instant.now().plus(Duration.ofDays(1));
  }

  /// Trusts the listener, and has no certificate.
  public TlsFiles tlsFiles() {
    return new TlsFiles(null, null, directory.resolve(ClusterSecrets.CA_FILE));
  }

  public TlsFiles tlsFiles(String user) {
    return tlsFiles(SECRETS.clientAuthority(), user);
  }

  public TlsFiles tlsFiles(CertificateAuthority authority, String user) {
    Path certificate = directory.resolve(user + ".client.pem");
    Path key = directory.resolve(user + ".client.key");
    authority.issue(user, List.of(), true, tomorrow()).write(certificate, key);
    return new TlsFiles(certificate, key, tlsFiles().authorities());
  }

  public static SSLContext context(TlsFiles files) {
    return TlsMaterial.load(files).context();
  }

  /// The client would refuse to load such a certificate from a file.
  public SSLContext expiredCertificate(String user) throws Exception {
    var issued =
        SECRETS.clientAuthority().issue(user, List.of(), true, Instant.now().minusSeconds(60));
    KeyStore store = KeyStore.getInstance("JKS");
    store.load(null, null);
    store.setKeyEntry(user, issued.key(), new char[0], new Certificate[] {issued.certificate()});
    KeyManagerFactory keys = KeyManagerFactory.getInstance("SunX509");
    keys.init(store, new char[0]);
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(
        keys.getKeyManagers(), new TrustManager[] {TlsMaterial.load(tlsFiles()).trust()}, null);
    return context;
  }

  /// The sum of a metric's series that have a label value.
  public double metric(Metric wanted, String label) {
    double[] sum = {0};
    node.metrics()
        .collect(
            new MetricSink() {
              @Override
              public void value(Metric metric, double value, String... labels) {
                if (metric == wanted && List.of(labels).contains(label)) {
                  sum[0] += value;
                }
              }

              @Override
              public void histogram(Metric metric, DurationHistogram histogram, String... labels) {}
            });
    return sum[0];
  }

  public List<String> audit() {
    Path file = directory.resolve("audit/access.jsonl");
    try {
      return Files.exists(file) ? Files.readAllLines(file) : List.of();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Waits for a line of the audit log with all of these parts.
  public void awaitAudit(String... parts) {
    Waits.await()
        .untilAsserted(
            () ->
                assertThat(audit())
                    .as("a line with %s", List.of(parts))
                    .anyMatch(line -> Arrays.stream(parts).allMatch(line::contains)));
  }

  @Override
  public void close() {
    node.close();
    log.close();
  }
}
