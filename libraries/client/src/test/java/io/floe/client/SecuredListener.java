package io.floe.client;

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
import io.floe.actors.log.LogService;
import io.floe.api.admin.Admin;
import io.floe.api.metrics.Metric;
import io.floe.api.metrics.MetricSink;
import io.floe.api.peer.PeerRpc;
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
import io.floe.server.listener.NativeServer;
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

/// A secured native listener on a log in memory, with the product's authenticator, ACLs, quotas and
/// audit log.
final class SecuredListener implements AutoCloseable {
  static final ClusterSecrets SECRETS = ClusterSecrets.create();
  static final String TOKENS =
      "floe.security.oauth { jwks-url = ${jwks}, issuer = test, audience = floe, clock-skew = 0s }\n";

  final InMemoryLog log = new InMemoryLog();
  final Path directory;
  final NativeServer server;
  private final SecuredNode node;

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

  SecuredListener(Path parent, String settings) throws Exception {
    directory = Files.createTempDirectory(parent, "node");
    Path jwks = directory.resolve("jwks.json");
    if (settings.contains(TOKENS)) {
      Files.writeString(jwks, new JWKSet(Issuer.KEY.toPublicJWK()).toString());
    }
    Config config =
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
    node =
        SecuredNode.start(withIdleAdminAndPeers(log), config, directory, name -> name.substring(3));
    server = Remote.serve(node, config);
    log.nativeAddress = server.address();
  }

  private static LogService withIdleAdminAndPeers(InMemoryLog log) {
    ClassLoader loader = LogService.class.getClassLoader();
    return (LogService)
        Proxy.newProxyInstance(
            loader,
            new Class<?>[] {LogService.class},
            (_, method, arguments) ->
                Set.of(Admin.class, PeerRpc.class).contains(method.getReturnType())
                    ? Proxy.newProxyInstance(
                        loader, new Class<?>[] {method.getReturnType()}, (_, _, _) -> null)
                    : method.invoke(log, arguments));
  }

  void setPassword(String user, String password) {
    log.apply(
        new MetadataCommand.AlterUser(
            user,
            MetadataCommand.AlterUser.Expected.REMOVED_CREDENTIALS,
            ScramCredentials.all(password),
            Set.of()));
  }

  void deleteUser(String user) {
    log.apply(
        new MetadataCommand.AlterUser(
            user,
            MetadataCommand.AlterUser.Expected.EXISTING_USER,
            List.of(),
            Set.of(ScramMechanism.values())));
  }

  void allow(String user, AclOperation operation, Resource resource) {
    log.apply(
        new MetadataCommand.CreateAcls(List.of(Acl.allow("User:" + user, operation, resource))));
  }

  void revoke(String user, AclOperation operation, Resource resource) {
    log.apply(
        new MetadataCommand.DeleteAcls(
            AclFilter.of(Acl.allow("User:" + user, operation, resource))));
  }

  void limit(QuotaEntity entity, QuotaKind kind, double rate) {
    log.apply(new MetadataCommand.AlterQuotas(entity, new TreeMap<>(Map.of(kind, rate)), Set.of()));
  }

  static String token(String user, Duration lifetime) {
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

  static Instant tomorrow() {
    return Instant.now().plus(Duration.ofDays(1));
  }

  /// Trusts the listener, and has no certificate.
  ClientTls.PemFiles tls() {
    return ClientTls.trusting(directory.resolve(ClusterSecrets.CA_FILE));
  }

  ClientTls.PemFiles tls(String user) {
    return tls(SECRETS.clientAuthority(), user);
  }

  ClientTls.PemFiles tls(CertificateAuthority authority, String user) {
    Path certificate = directory.resolve(user + ".client.pem");
    Path key = directory.resolve(user + ".client.key");
    authority.issue(user, List.of(), true, tomorrow()).write(certificate, key);
    return tls().withCertificate(certificate, key);
  }

  static SSLContext context(ClientTls.PemFiles files) {
    return material(files).context();
  }

  private static TlsMaterial material(ClientTls.PemFiles files) {
    return TlsMaterial.load(new TlsFiles(files.certificateFile(), files.keyFile(), files.caFile()));
  }

  /// The client would refuse to load such a certificate from a file.
  SSLContext expiredCertificate(String user) throws Exception {
    var issued =
        SECRETS.clientAuthority().issue(user, List.of(), true, Instant.now().minusSeconds(60));
    KeyStore store = KeyStore.getInstance("JKS");
    store.load(null, null);
    store.setKeyEntry(user, issued.key(), new char[0], new Certificate[] {issued.certificate()});
    KeyManagerFactory keys = KeyManagerFactory.getInstance("SunX509");
    keys.init(store, new char[0]);
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(keys.getKeyManagers(), new TrustManager[] {material(tls()).trust()}, null);
    return context;
  }

  /// The sum of a metric's series that have a label value.
  double metric(Metric wanted, String label) {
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

  List<String> audit() {
    Path file = directory.resolve("audit/access.jsonl");
    try {
      return Files.exists(file) ? Files.readAllLines(file) : List.of();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Waits for a line of the audit log with all of these parts.
  void awaitAudit(String... parts) {
    try {
      StreamFixture.eventually(
          () -> audit().stream().anyMatch(line -> Arrays.stream(parts).allMatch(line::contains)));
    } catch (AssertionError e) {
      throw new AssertionError(List.of(parts) + " is not in " + audit(), e);
    }
  }

  @Override
  public void close() {
    server.close();
    node.close();
    log.close();
  }
}
