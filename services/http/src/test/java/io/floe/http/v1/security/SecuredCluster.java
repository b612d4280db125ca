package io.floe.http.v1.security;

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
import io.floe.api.tls.TlsFiles;
import io.floe.api.tls.TlsMaterial;
import io.floe.http.testing.Client;
import io.floe.http.testing.TestCluster;
import io.floe.security.setup.CertificateAuthority;
import io.floe.security.setup.ClusterSecrets;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Base64;
import java.util.Date;
import java.util.List;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;

/// Two secured nodes that the tests of this package share. Node 2 has a short login timeout.
final class SecuredCluster {
  /// Part of every password that the tests choose.
  static final String SECRET = "marker-password";

  private static SecuredCluster shared;

  final ClusterSecrets secrets = ClusterSecrets.create();
  final TestCluster nodes;
  private final ECKey issuerKey = new ECKeyGenerator(Curve.P_256).keyID("k").generate();
  private final Client[] anonymous;

  private SecuredCluster() throws JOSEException {
    nodes = TestCluster.start(2, this::writeNode);
    SSLContext tls = tls(null);
    anonymous = new Client[] {client(1, tls), client(2, tls)};
    Runtime.getRuntime().addShutdownHook(new Thread(nodes::close));
  }

  static synchronized SecuredCluster shared() {
    try {
      if (shared == null) {
        shared = new SecuredCluster();
      }
      return shared;
    } catch (JOSEException e) {
      throw new IllegalStateException(e);
    }
  }

  private Config writeNode(int id, Path files) throws IOException {
    Config secured = secrets.writeNode(files, List.of("localhost", "127.0.0.1", "floe.test"));
    Path keys =
        Files.writeString(files.resolve("jwks"), new JWKSet(issuerKey.toPublicJWK()).toString());
    return ConfigFactory.parseString(
            """
            floe.security.reload-interval = 100 ms
            floe.security.authentication { failure-delay = 1 ms, timeout = %s }
            floe.security.oauth { jwks-url = "%s", issuer = test, audience = floe }
            floe.tables.url = "file:%s"
            """
                .formatted(
                    id == 2 ? "5 s" : "60 s",
                    keys.toUri(),
                    Files.createDirectories(files.resolveSibling("lake"))))
        .withFallback(secured);
  }

  /// Trusts the nodes, and presents this certificate if it is not null.
  SSLContext tls(CertificateAuthority.Issued own) {
    try {
      Path authority = nodes.files(1).resolve(ClusterSecrets.CA_FILE);
      if (own == null) {
        return TlsMaterial.load(new TlsFiles(null, null, authority)).context();
      }
      Path files = Files.createTempDirectory(nodes.files(1), "client");
      own.write(files.resolve("pem"), files.resolve("key"));
      return TlsMaterial.load(new TlsFiles(files.resolve("pem"), files.resolve("key"), authority))
          .context();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  Client client(int node, SSLContext tls) {
    return new Client(nodes.http(node).address(), tls);
  }

  Client anonymous(int node) {
    return anonymous[node - 1];
  }

  Client as(int node, String user, String password) {
    byte[] pair = (user + ":" + password).getBytes(StandardCharsets.UTF_8);
    return anonymous(node)
        .with("Authorization", "Basic " + Base64.getEncoder().encodeToString(pair));
  }

  Client admin() {
    return as(1, ClusterSecrets.ADMIN, secrets.password());
  }

  /// Creates a user, and returns its client of node 1.
  ///
  /// @param rights each an operation, a type of resource and a name
  Client user(String name, String... rights) {
    change("POST", "/v1/users", "{'name': '%s', 'password': '%s'}".formatted(name, SECRET), 201);
    for (String right : rights) {
      String[] words = right.split(" ", -1);
      allow(name, words[0], words[1], words.length > 2 ? words[2] : "kafka-cluster", "*");
    }
    return as(1, name, SECRET);
  }

  void allow(String user, String operation, String type, String name, String host) {
    String acl =
        "{'principal': 'User:%s', 'operation': '%s', 'resourceType': '%s', 'resourceName': '%s', 'host': '%s'}"
            .formatted(user, operation, type, name, host);
    change("POST", "/v1/acls", "{'acls': [" + acl + "]}", 200);
  }

  /// A request of the administrator, with single quotes for double ones.
  void change(String method, String target, String json, int status) {
    admin().send(method, target, json.replace('\'', '"')).json(status);
  }

  /// Creates a topic with one partition, which node 2 leads.
  void createTopic(String name) {
    change("POST", "/v1/topics", "{'name': '%s', 'assignment': [[2, 1]]}".formatted(name), 201);
  }

  @SuppressWarnings("JavaUtilDate") // Nimbus takes no Instant.
  String token(String user, Instant expiry) throws JOSEException {
    SignedJWT token =
        new SignedJWT(
            new JWSHeader.Builder(JWSAlgorithm.ES256).keyID("k").build(),
            new JWTClaimsSet.Builder()
                .issuer("test")
                .audience("floe")
                .subject(user)
                .expirationTime(Date.from(expiry))
                .build());
    token.sign(new ECDSASigner(issuerKey));
    return token.serialize();
  }

  /// The lines of a node's audit log that have all these parts.
  List<String> audited(int node, String... parts) {
    return Stream.of("access.jsonl", "changes.jsonl")
        .map(nodes.dataDir(node).resolve("audit")::resolve)
        .filter(Files::exists)
        .flatMap(file -> lines(file).stream())
        .filter(line -> Stream.of(parts).allMatch(line::contains))
        .toList();
  }

  private static List<String> lines(Path file) {
    try {
      return Files.readAllLines(file);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
