package io.floe.security.setup;

import com.typesafe.config.ConfigUtil;
import io.floe.actors.node.HostPort;
import io.floe.api.tls.Pem;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The directory of `floe security init`.
///
/// ```
/// authority/      the keys of both CAs and the shared secrets; no node needs it
/// nodes/HOST/     all that one node needs; for Kubernetes, the Secret of all pods
/// clients/        the first user's profiles, and a directory for each client certificate
/// ```
///
/// Errors: `IllegalArgumentException` with a message for the user; `UncheckedIOException`, caused
/// by a `FileAlreadyExistsException` if something would be overwritten.
public record ClusterDirectory(Path root) {
  public static final String CONFIG_FILE = "floe.conf";

  static final String AUTHORITY = "authority";

  private static final String SEEDS_FILE = "seeds";
  private static final int KAFKA_PORT = 9092;
  private static final int CLUSTER_PORT = 25520;

  /// What every certificate of one command has in common.
  ///
  /// @param altNames names and addresses besides a node's own
  public record Terms(List<String> altNames, Instant expiry) {
    public Terms {
      altNames = List.copyOf(altNames);
      for (String name : altNames) {
        if (!Hosts.isValid(name)) {
          throw new IllegalArgumentException(
              "'" + name + "' is not a host name, *.DOMAIN or an IP address");
        }
      }
    }

    private List<String> with(String... own) {
      return Stream.of(List.of(own), altNames, Hosts.LOOPBACK)
          .flatMap(List::stream)
          .map(Hosts::normal)
          .distinct()
          .toList();
    }
  }

  public Path node(String host) {
    return root.resolve("nodes").resolve(host);
  }

  public Path authority() {
    return root.resolve(AUTHORITY);
  }

  public Path adminProfile() {
    return clients().resolve(ClientProfiles.ADMIN_JAVA_FILE);
  }

  private Path clients() {
    return root.resolve("clients");
  }

  /// Creates the directory for a cluster whose node N is on the Nth host. All of them are seeds.
  public void create(List<String> hosts, Terms terms) {
    hosts.forEach(ClusterDirectory::requireNodeHost);
    if (hosts.stream().map(Hosts::normal).distinct().count() < hosts.size()) {
      throw new IllegalArgumentException("a host is named twice; each node needs one of its own");
    }
    List<String> seeds = addresses(hosts, CLUSTER_PORT);
    ClusterSecrets secrets = ClusterSecrets.create();
    PrivateFiles.createDirectory(
        root,
        temporary -> {
          ClusterDirectory staged = new ClusterDirectory(temporary);
          writeCommon(staged, secrets, String.join(",", addresses(hosts, KAFKA_PORT)));
          PrivateFiles.write(
              staged.authority().resolve(SEEDS_FILE), String.join("\n", seeds) + "\n");
          for (int i = 0; i < hosts.size(); i++) {
            writeNode(staged.node(hosts.get(i)), secrets, i + 1, hosts.get(i), seeds, terms);
          }
        });
  }

  /// Creates the directory for the Helm chart, whose pods share one Secret.
  ///
  /// @param service the chart's Service: `NAME.NAMESPACE.svc.DOMAIN`
  /// @return the directory to make the Secret from
  public Path createForKubernetes(String service, Terms terms) {
    List<String> parts = List.of(service.split("\\.", 4));
    if (!service.matches("[a-z0-9-]+\\.[a-z0-9-]+\\.svc\\.[a-z0-9.-]+")
        || !Hosts.isValid(service)) {
      throw new IllegalArgumentException(
          "'%s' is not the full name of a Service, such as floe.NAMESPACE.svc.cluster.local"
              .formatted(service));
    }
    String name = parts.get(0);
    String local = "." + parts.get(1) + ".svc";
    List<String> hosts =
        terms.with(
            name,
            name + "." + parts.get(1),
            name + local,
            service,
            "*." + name + "-headless" + local,
            "*." + name + "-headless" + local + "." + parts.get(3));
    ClusterSecrets secrets = ClusterSecrets.create();
    PrivateFiles.createDirectory(
        root,
        temporary -> {
          ClusterDirectory staged = new ClusterDirectory(temporary);
          writeCommon(staged, secrets, service + ":" + KAFKA_PORT);
          secrets.writeNode(staged.node(name), hosts, terms.expiry());
          // For commands in a pod, which must work while the Service has no ready pod.
          PrivateFiles.write(
              staged.node(name).resolve(ClientProfiles.ADMIN_JAVA_FILE),
              adminProfile(secrets, "127.0.0.1:" + KAFKA_PORT));
        });
    return node(name);
  }

  private void writeCommon(ClusterDirectory staged, ClusterSecrets secrets, String bootstrap) {
    secrets.write(staged.authority());
    PrivateFiles.write(
        staged.clients().resolve(ClusterSecrets.CA_FILE), secrets.clientAuthority().pem());
    PrivateFiles.write(staged.adminProfile(), adminProfile(secrets, bootstrap));
    PrivateFiles.write(
        staged.clients().resolve(ClientProfiles.ADMIN_KCAT_FILE),
        ClientProfiles.kcat(
            bootstrap,
            clients().resolve(ClusterSecrets.CA_FILE),
            ClusterSecrets.ADMIN,
            secrets.password()));
  }

  private static String adminProfile(ClusterSecrets secrets, String bootstrap) {
    return ClientProfiles.java(
        bootstrap, secrets.clientAuthority().pem(), ClusterSecrets.ADMIN, secrets.password());
  }

  /// Adds the directory of a node that will join the cluster.
  public void addNode(int id, String host, Terms terms) {
    requireNodeHost(host);
    ClusterSecrets secrets = secrets();
    Path seedsFile = authority().resolve(SEEDS_FILE);
    if (!Files.exists(seedsFile)) {
      throw new IllegalArgumentException(root + " was not written by 'floe security init --nodes'");
    }
    List<String> seeds = PrivateFiles.read(seedsFile).lines().toList();
    if (id != 0 && id <= seeds.size()) {
      throw new IllegalArgumentException(
          "the node id is %d, but must be 0 or above those of the first nodes, 1 to %d"
              .formatted(id, seeds.size()));
    }
    PrivateFiles.createDirectory(
        node(host), temporary -> writeNode(temporary, secrets, id, host, seeds, terms));
  }

  /// A name may resolve to an address that its machine lacks, so a node with one binds them all.
  private static void writeNode(
      Path directory,
      ClusterSecrets secrets,
      int id,
      String host,
      List<String> seeds,
      Terms terms) {
    secrets.writeNode(directory, terms.with(host), terms.expiry());
    String bound = Hosts.isAddress(host) || host.equals("localhost") ? host : "0.0.0.0";
    PrivateFiles.write(
        directory.resolve(CONFIG_FILE),
        """
      # Node %1$d of a secured cluster: floe start --config floe.conf
      include required("security.conf")

      floe {
        node.id = %1$d

        # Beside this file, unless the variable is set, as it is by the systemd unit and the image.
        node.data-dir = "data"
        node.data-dir = ${?FLOE_DATA_DIR}

        cluster.seeds = [%2$s]
        cluster.advertised-host = "%3$s"

        cluster.listen = "%4$s:25520"
        replication.listen = "%4$s:25521"
        gateway.listen-host = "%5$s"
        gateway.listen-port = 9092
        native.listen = "%4$s:9093"
        http.listen = "%4$s:9640"
      }
      """
            .formatted(
                id,
                seeds.stream().map(ConfigUtil::quoteString).collect(Collectors.joining(", ")),
                host,
                new HostPort(bound, 0).uriHost(),
                bound));
  }

  /// Replaces the certificates of nodes, and returns the files.
  public List<Path> renew(List<String> hosts, Terms terms) {
    ClusterSecrets secrets = secrets();
    for (String host : hosts) {
      requireNodeHost(host);
      if (!Files.isDirectory(node(host))) {
        throw new IllegalArgumentException("there is no node directory " + node(host));
      }
    }
    for (String host : hosts) {
      Path file = node(host).resolve(ClusterSecrets.LISTENER_FILE);
      List<String> names = Hosts.of(Pem.certificates(file).getFirst());
      secrets.renewNode(node(host), terms.with(names.toArray(String[]::new)), terms.expiry());
    }
    return hosts.stream()
        .flatMap(
            host ->
                Stream.of(ClusterSecrets.LISTENER_FILE, ClusterSecrets.NODE_FILE)
                    .map(node(host)::resolve))
        .toList();
  }

  /// Writes the certificate of `CN=name`, its key, the CA's certificate and a profile.
  ///
  /// @return their directory
  public Path addClient(String name, Instant expiry) {
    if (!name.matches("\\w[\\w.@-]{0,63}")) {
      throw new IllegalArgumentException(
          "the client name '%s' is not 1 to 64 letters, digits, '_', '.', '@' or '-'"
              .formatted(name));
    }
    CertificateAuthority authority = secrets().clientAuthority();
    CertificateAuthority.Issued client = authority.issue(name, List.of(), true, expiry);
    PrivateFiles.createDirectory(
        clients().resolve(name),
        temporary -> {
          client.write(temporary.resolve("client.pem"), temporary.resolve("client.key"));
          PrivateFiles.write(temporary.resolve(ClusterSecrets.CA_FILE), authority.pem());
          PrivateFiles.write(
              temporary.resolve("client.properties"), ClientProfiles.java(authority, client));
        });
    return clients().resolve(name);
  }

  private ClusterSecrets secrets() {
    if (!Files.isDirectory(authority())) {
      throw new IllegalArgumentException(
          "%s has no directory '%s'; give the one that 'floe security init' wrote"
              .formatted(root, AUTHORITY));
    }
    return ClusterSecrets.read(authority());
  }

  /// Pekko's addresses are URIs, which allow no underscore.
  private static void requireNodeHost(String host) {
    if (!Hosts.isValid(host) || host.contains("*") || host.contains("_")) {
      throw new IllegalArgumentException(
          "'%s' is not a node's host name or IP address, without a port".formatted(host));
    }
  }

  private static List<String> addresses(List<String> hosts, int port) {
    return hosts.stream().map(host -> new HostPort(host, port).toString()).toList();
  }
}
