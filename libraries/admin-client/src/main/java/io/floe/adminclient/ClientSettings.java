package io.floe.adminclient;

import io.floe.actors.node.HostPort;
import io.floe.model.batch.NativeCodecs;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.AdminClientConfig;

/// The settings with which a Kafka client reaches a cluster.
///
/// Errors: [RemoteException], whose message quotes no secret.
public final class ClientSettings {
  private ClientSettings() {}

  /// Probes the addresses first, so that a wrong one, or a wrong protocol, fails at once.
  public static Map<String, Object> of(String addresses, Profile profile, String clientId) {
    BootstrapServers servers = BootstrapServers.parse(addresses, profile);
    ListenerProbe.require(servers, profile);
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
