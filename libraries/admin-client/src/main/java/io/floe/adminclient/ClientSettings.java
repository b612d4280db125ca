package io.floe.adminclient;

import io.floe.actors.node.HostPort;
import io.floe.model.batch.NativeCodecs;
import java.net.Socket;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.apache.kafka.clients.admin.AdminClientConfig;

/// The settings with which a Kafka client reaches a cluster.
///
/// Errors: [RemoteException], whose message quotes no secret.
public final class ClientSettings {
  private ClientSettings() {}

  /// Probes the addresses first, so that a wrong one, or a wrong protocol, fails at once.
  public static Map<String, Object> of(String addresses, Profile profile, String clientId) {
    return of(addresses, profile, clientId, _ -> {});
  }

  /// Like [#of(String, Profile, String)], for a caller that may have to end the probe early.
  ///
  /// @param onSocket gets each socket before it connects; another thread may close it
  public static Map<String, Object> of(
      String addresses, Profile profile, String clientId, Consumer<Socket> onSocket) {
    BootstrapServers servers = BootstrapServers.parse(addresses, profile);
    ListenerProbe.require(servers, profile, onSocket);
    // Kafka's producer and consumer load the same libraries.
    var _ = NativeCodecs.prepare();
    Map<String, Object> settings = new HashMap<>(profile.settings());
    settings.put(AdminClientConfig.BOOTSTRAP_SERVERS_CONFIG, servers.toString());
    settings.putIfAbsent(AdminClientConfig.CLIENT_ID_CONFIG, clientId);
    settings.put(AdminClientConfig.METRIC_REPORTER_CLASSES_CONFIG, "");
    settings.put(AdminClientConfig.ENABLE_METRICS_PUSH_CONFIG, false);
    return settings;
  }

  public static List<HostPort> addresses(String addresses, Profile profile) {
    return BootstrapServers.parse(addresses, profile).addresses();
  }

  /// What a failure of a client means, in a sentence that begins with `action`.
  public static String describe(String action, Throwable failure) {
    return String.valueOf(RemoteFailures.of(action, failure).getMessage());
  }
}
