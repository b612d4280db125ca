package io.floe.bench.node;

import com.typesafe.config.Config;
import io.floe.security.setup.ClusterSecrets;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// The certificates and keys that encrypt all traffic between the nodes of one cluster. Clients
/// stay in plaintext.
final class NodeKeys {
  private static final String CERTIFICATE = "floe.security.cluster.certificate-file";
  private static final String KEY = "floe.security.cluster.key-file";
  private static final String AUTHORITY = "floe.security.cluster.ca-file";

  private final List<Config> nodes = new ArrayList<>();

  NodeKeys(Path directory, Hosts hosts) throws IOException {
    ClusterSecrets secrets = ClusterSecrets.create();
    for (int id = 1; id <= hosts.count(); id++) {
      nodes.add(secrets.writeNode(directory.resolve("keys-" + id), List.of(hosts.address(id))));
    }
  }

  /// Options of `floe start`: AES-GCM for replication, and mutual TLS for the rest.
  List<String> floeOptions(int id) {
    return Stream.of(
            CERTIFICATE,
            KEY,
            AUTHORITY,
            "floe.replication.authentication",
            "floe.replication.key-file")
        .map(name -> "--set=" + name + "=" + nodes.get(id - 1).getString(name))
        .toList();
  }

  /// Lines of a broker's properties: mutual TLS on its SSL listeners.
  String kafkaSettings(int id) throws IOException {
    Config node = nodes.get(id - 1);
    Path key = Path.of(node.getString(KEY));
    Path keyStore =
        Files.writeString(
            key.resolveSibling("kafka.pem"),
            Files.readString(key) + Files.readString(Path.of(node.getString(CERTIFICATE))));
    return """
      ssl.keystore.type=PEM
      ssl.keystore.location=%s
      ssl.truststore.type=PEM
      ssl.truststore.location=%s
      ssl.client.auth=required
      """
        .formatted(keyStore, node.getString(AUTHORITY));
  }
}
