package io.floe.multijvm.cluster;

import java.io.IOException;
import java.net.Socket;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.CommonClientConfigs;
import org.jspecify.annotations.Nullable;

/// Kafka listeners of a test cluster, and how a client logs in to them.
///
/// @param addresses `host:port`, separated by commas
/// @param security null if the cluster is open
/// @param racks those that producers name in their ids
public record Endpoint(String addresses, @Nullable ClusterSecurity security, List<String> racks) {
  public Endpoint(String addresses, @Nullable ClusterSecurity security) {
    this(addresses, security, List.of());
  }

  /// The client id of a producer. Some name no rack.
  public String producerId(String name) {
    int index = Math.floorMod(name.hashCode(), racks.size() + 1);
    return index == racks.size() ? name : name + ",floe.rack=" + racks.get(index);
  }

  /// The connection settings of a Kafka client, to which the caller adds its own.
  public Map<String, Object> settings() {
    Map<String, Object> settings = new HashMap<>();
    if (security != null) {
      settings.putAll(security.kafkaSettings());
    }
    settings.put(CommonClientConfigs.BOOTSTRAP_SERVERS_CONFIG, addresses);
    return settings;
  }

  /// As [#settings], for a client that soon notices when a node is away, and back.
  ///
  /// The setup of a secured connection includes TLS and the login. On a busy machine, clients that
  /// give up on those after a second keep the nodes busy with handshakes that never end.
  public Map<String, Object> settingsForFaults() {
    int setupMillis = security == null ? 1_000 : 8_000;
    Map<String, Object> settings = settings();
    settings.put(CommonClientConfigs.SOCKET_CONNECTION_SETUP_TIMEOUT_MS_CONFIG, setupMillis);
    settings.put(
        CommonClientConfigs.SOCKET_CONNECTION_SETUP_TIMEOUT_MAX_MS_CONFIG, 2 * setupMillis);
    settings.put(
        CommonClientConfigs.RECONNECT_BACKOFF_MAX_MS_CONFIG, security == null ? 100 : 1_000);
    return settings;
  }

  /// Makes a connected socket ready for requests.
  public Socket logIn(Socket socket) throws IOException {
    return security == null ? socket : security.logIn(socket);
  }
}
