package io.floe.multijvm.cluster;

import java.io.IOException;
import java.net.Socket;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.clients.CommonClientConfigs;
import org.jspecify.annotations.Nullable;

/// Kafka listeners of a test cluster, and how a client logs in to them.
///
/// @param addresses `host:port`, separated by commas
/// @param security null if the cluster is open
public record Endpoint(String addresses, @Nullable ClusterSecurity security) {
  /// The connection settings of a Kafka client, to which the caller adds its own.
  public Map<String, Object> settings() {
    Map<String, Object> settings = new HashMap<>();
    if (security != null) {
      settings.putAll(security.kafkaSettings());
    }
    settings.put(CommonClientConfigs.BOOTSTRAP_SERVERS_CONFIG, addresses);
    return settings;
  }

  /// Makes a connected socket ready for requests.
  public Socket logIn(Socket socket) throws IOException {
    return security == null ? socket : security.logIn(socket);
  }
}
