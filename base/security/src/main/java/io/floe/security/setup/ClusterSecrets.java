package io.floe.security.setup;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigUtil;
import io.floe.api.Caller;
import io.floe.api.tls.Pem;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/// The secrets that the nodes of a cluster share, and the files of a node that are made from them.
///
/// Errors: `UncheckedIOException` and [io.floe.api.tls.TlsFileException] for files.
///
/// @param clientAuthority issues the certificates of client listeners and of clients
/// @param clusterAuthority issues the certificates with which nodes trust each other fully
/// @param dataKey the text of the replication key file, without its last line break
/// @param password of the first user, [#ADMIN]
public record ClusterSecrets(
    CertificateAuthority clientAuthority,
    CertificateAuthority clusterAuthority,
    String dataKey,
    String password) {
  public static final String ADMIN = "admin";

  /// The name of the client authority's certificate in a node's directory.
  public static final String CA_FILE = "ca.pem";

  /// The name of the settings in a node's directory. They name its files by relative paths.
  public static final String SETTINGS_FILE = "security.conf";

  /// The longest that Apple's systems accept for a server.
  public static final int LIFETIME_DAYS = 825;

  static final String PASSWORD_FILE = "admin.password";
  static final String LISTENER_FILE = "listener.pem";
  static final String NODE_FILE = "node.pem";

  private static final String CLUSTER_CA_FILE = "cluster-ca.pem";
  private static final String DATA_KEY_FILE = "data.key";
  private static final Duration AUTHORITY_LIFETIME = Duration.ofDays(3650);

  public static ClusterSecrets create() {
    Instant expiry = Instant.now().plus(AUTHORITY_LIFETIME);
    // Two authorities of one name would turn "unknown CA" into "bad signature".
    String id = random(4);
    return new ClusterSecrets(
        CertificateAuthority.create("Floe client CA " + id, expiry),
        CertificateAuthority.create("Floe cluster CA " + id, expiry),
        random(32),
        random(18));
  }

  private static String random(int length) {
    byte[] bytes = new byte[length];
    new SecureRandom().nextBytes(bytes);
    return HexFormat.of().formatHex(bytes);
  }

  /// Reads what [#write] wrote.
  static ClusterSecrets read(Path directory) {
    return new ClusterSecrets(
        authority(directory, CA_FILE),
        authority(directory, CLUSTER_CA_FILE),
        PrivateFiles.read(directory.resolve(DATA_KEY_FILE)).stripTrailing(),
        PrivateFiles.read(directory.resolve(PASSWORD_FILE)).stripTrailing());
  }

  private static CertificateAuthority authority(Path directory, String name) {
    X509Certificate certificate = Pem.certificates(directory.resolve(name)).getFirst();
    return new CertificateAuthority(
        certificate, Pem.key(directory.resolve(key(name)), null, certificate));
  }

  /// Writes all secrets, with the keys of the authorities.
  void write(Path directory) {
    clientAuthority.write(directory.resolve(CA_FILE), directory.resolve(key(CA_FILE)));
    clusterAuthority.write(
        directory.resolve(CLUSTER_CA_FILE), directory.resolve(key(CLUSTER_CA_FILE)));
    writeShared(directory);
  }

  private void writeShared(Path directory) {
    PrivateFiles.write(directory.resolve(DATA_KEY_FILE), dataKey + "\n");
    PrivateFiles.write(directory.resolve(PASSWORD_FILE), password + "\n");
  }

  /// Writes the files of one node, and returns the settings that secure it with them.
  ///
  /// @param hosts all names and IP addresses under which clients and nodes reach it
  public Config writeNode(Path directory, List<String> hosts) {
    return writeNode(directory, hosts, Instant.now().plus(Duration.ofDays(LIFETIME_DAYS)));
  }

  /// As [#writeNode(Path, List)], with certificates that expire then.
  public Config writeNode(Path directory, List<String> hosts, Instant expiry) {
    clientAuthority
        .issue(hosts.getFirst(), hosts, false, expiry)
        .write(directory.resolve(LISTENER_FILE), directory.resolve(key(LISTENER_FILE)));
    clusterAuthority
        .issue(hosts.getFirst(), hosts, true, expiry)
        .write(directory.resolve(NODE_FILE), directory.resolve(key(NODE_FILE)));
    PrivateFiles.write(directory.resolve(CA_FILE), clientAuthority.pem());
    PrivateFiles.write(directory.resolve(CLUSTER_CA_FILE), clusterAuthority.pem());
    writeShared(directory);
    PrivateFiles.write(directory.resolve(SETTINGS_FILE), settings(name -> name));
    return ConfigFactory.parseString(
        settings(name -> directory.toAbsolutePath().resolve(name).toString()));
  }

  private static String settings(UnaryOperator<String> path) {
    return """
      # Secures a node. A relative path starts at this file's directory.
      floe.security {
        enabled = true

        # For clients, and the CA of those that log in with a certificate.
        tls.certificate-file = %s
        tls.key-file = %s
        tls.client-ca-file = %s

        # Between nodes. Whoever has this key is a superuser.
        cluster.certificate-file = %s
        cluster.key-file = %s
        cluster.ca-file = %s

        first-user.password-file = %s
        authorization.super-users = [%s]
      }
      floe.replication.authentication = aes-gcm
      floe.replication.key-file = %s
      """
        .formatted(
            Stream.of(
                    path.apply(LISTENER_FILE),
                    path.apply(key(LISTENER_FILE)),
                    path.apply(CA_FILE),
                    path.apply(NODE_FILE),
                    path.apply(key(NODE_FILE)),
                    path.apply(CLUSTER_CA_FILE),
                    path.apply(PASSWORD_FILE),
                    Caller.USER_PREFIX + ADMIN,
                    path.apply(DATA_KEY_FILE))
                .map(ConfigUtil::quoteString)
                .toArray());
  }

  /// Replaces a node's two certificates. Its keys stay, so the files match at every moment.
  void renewNode(Path directory, List<String> hosts, Instant expiry) {
    renew(clientAuthority, directory.resolve(LISTENER_FILE), hosts, false, expiry);
    renew(clusterAuthority, directory.resolve(NODE_FILE), hosts, true, expiry);
  }

  private static void renew(
      CertificateAuthority authority,
      Path file,
      List<String> hosts,
      boolean isClient,
      Instant expiry) {
    X509Certificate old = Pem.certificates(file).getFirst();
    if (!authority.hasIssued(old)) {
      throw new IllegalArgumentException(file + " was issued by another CA than " + authority);
    }
    X509Certificate renewed =
        authority.certify(old.getPublicKey(), hosts.getFirst(), hosts, isClient, expiry);
    PrivateFiles.write(file, CertificateAuthority.pem(renewed));
  }

  private static String key(String certificateFile) {
    return certificateFile.replace(".pem", ".key");
  }

  @Override
  public String toString() {
    return "ClusterSecrets";
  }
}
