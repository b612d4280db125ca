package io.floe.security.setup;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.floe.api.Caller;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;

/// The secrets that the nodes of a new cluster share.
///
/// @param clientAuthority issues the certificates of client listeners and of clients
/// @param clusterAuthority issues the certificates with which nodes trust each other fully
/// @param password of the first user, [#ADMIN]
public record ClusterSecrets(
    CertificateAuthority clientAuthority,
    CertificateAuthority clusterAuthority,
    String dataKey,
    String password) {
  public static final String ADMIN = "admin";

  /// The name of the client authority's certificate in a node's directory.
  public static final String CA_FILE = "ca.pem";

  private static final Duration AUTHORITY_LIFETIME = Duration.ofDays(3650);
  private static final Duration NODE_LIFETIME = Duration.ofDays(825);

  public static ClusterSecrets create() {
    Instant expiry = Instant.now().plus(AUTHORITY_LIFETIME);
    return new ClusterSecrets(
        CertificateAuthority.create("Floe client CA", expiry),
        CertificateAuthority.create("Floe cluster CA", expiry),
        random(32),
        random(18));
  }

  private static String random(int length) {
    byte[] bytes = new byte[length];
    new SecureRandom().nextBytes(bytes);
    return HexFormat.of().formatHex(bytes);
  }

  /// Writes the files of one node, and returns the settings that secure it with them.
  ///
  /// @param hosts all names and IP addresses under which clients and nodes reach it
  public Config writeNode(Path directory, List<String> hosts) {
    Instant expiry = Instant.now().plus(NODE_LIFETIME);
    Map<String, Object> settings = new TreeMap<>();
    Function<String, Function<String, Path>> file =
        key ->
            name -> {
              Path path = directory.toAbsolutePath().resolve(name);
              settings.put("floe." + key, path.toString());
              return path;
            };
    clientAuthority
        .issue(hosts.getFirst(), hosts, false, expiry)
        .write(
            file.apply("security.tls.certificate-file").apply("listener.pem"),
            file.apply("security.tls.key-file").apply("listener.key"));
    clusterAuthority
        .issue(hosts.getFirst(), hosts, true, expiry)
        .write(
            file.apply("security.cluster.certificate-file").apply("node.pem"),
            file.apply("security.cluster.key-file").apply("node.key"));
    PrivateFiles.write(
        file.apply("security.tls.client-ca-file").apply(CA_FILE),
        CertificateAuthority.pem(clientAuthority.certificate()));
    PrivateFiles.write(
        file.apply("security.cluster.ca-file").apply("cluster-ca.pem"),
        CertificateAuthority.pem(clusterAuthority.certificate()));
    PrivateFiles.write(file.apply("replication.key-file").apply("data.key"), dataKey + "\n");
    PrivateFiles.write(
        file.apply("security.first-user.password-file").apply("admin.password"), password + "\n");
    settings.put("floe.security.enabled", true);
    settings.put("floe.replication.authentication", "aes-gcm");
    settings.put("floe.security.authorization.super-users", List.of(Caller.USER_PREFIX + ADMIN));
    return ConfigFactory.parseMap(settings);
  }

  @Override
  public String toString() {
    return "ClusterSecrets";
  }
}
