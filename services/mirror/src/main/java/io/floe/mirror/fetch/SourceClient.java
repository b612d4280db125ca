package io.floe.mirror.fetch;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.clients.ApiVersions;
import org.apache.kafka.clients.BootstrapConfiguration;
import org.apache.kafka.clients.ClientUtils;
import org.apache.kafka.clients.ManualMetadataUpdater;
import org.apache.kafka.clients.MetadataRecoveryStrategy;
import org.apache.kafka.clients.NetworkClient;
import org.apache.kafka.clients.RequestCompletionHandler;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.network.Selector;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.common.utils.internals.LogContext;
import org.jspecify.annotations.Nullable;

/// Kafka's network client for one source. It does TLS, logins and version negotiation.
///
/// Thread-safety: one thread, except [#wakeup].
final class SourceClient implements AutoCloseable {
  private static final int REQUEST_TIMEOUT_MILLIS = 15_000;

  /// Far above any fetch, and a bound on what a peer can make this node allocate.
  private static final int RESPONSE_BYTES_MAX = 128 << 20;

  private static final int SYSTEM_BUFFER = -1;

  private final Metrics metrics = new Metrics();
  private final ManualMetadataUpdater nodes = new ManualMetadataUpdater();
  private final List<Node> bootstrap = new ArrayList<>();
  private final NetworkClient client;

  SourceClient(Map<String, Object> settings) {
    AdminClientConfig config = new AdminClientConfig(settings);
    for (String address : config.getList(AdminClientConfig.BOOTSTRAP_SERVERS_CONFIG)) {
      bootstrap.add(
          new Node(-1 - bootstrap.size(), Utils.getHost(address), Utils.getPort(address)));
    }
    nodes.setNodes(bootstrap);
    LogContext context = new LogContext();
    Selector selector =
        new Selector(
            RESPONSE_BYTES_MAX,
            Selector.NO_IDLE_TIMEOUT_MS,
            metrics,
            Time.SYSTEM,
            "mirror",
            Map.of(),
            false,
            ClientUtils.createChannelBuilder(config, Time.SYSTEM, context),
            context);
    client =
        new NetworkClient(
            selector,
            nodes,
            config.getString(AdminClientConfig.CLIENT_ID_CONFIG),
            2,
            50,
            1_000,
            SYSTEM_BUFFER,
            SYSTEM_BUFFER,
            REQUEST_TIMEOUT_MILLIS,
            5_000,
            10_000,
            Time.SYSTEM,
            true,
            new ApiVersions(),
            context,
            MetadataRecoveryStrategy.NONE,
            BootstrapConfiguration.DISABLED,
            false);
  }

  void brokersAre(Collection<Node> brokers) {
    nodes.setNodes(Stream.concat(brokers.stream(), bootstrap.stream()).toList());
  }

  /// A broker that can take a request now, or null while one is being connected.
  @Nullable Node anyReady() {
    Node node = client.leastLoadedNode(Time.SYSTEM.milliseconds()).node();
    return node != null && isReady(node) ? node : null;
  }

  /// Connects if necessary.
  ///
  /// Errors: `AuthenticationException` if the broker has refused this client.
  boolean isReady(Node node) {
    AuthenticationException refusal = client.authenticationException(node);
    if (refusal != null) {
      throw refusal;
    }
    return client.ready(node, Time.SYSTEM.milliseconds());
  }

  boolean hasFailed(Node node) {
    return client.connectionFailed(node);
  }

  void disconnect(Node node) {
    client.disconnect(node.idString());
  }

  /// @param onResponse runs in [#poll]
  void send(Node node, AbstractRequest.Builder<?> request, RequestCompletionHandler onResponse) {
    long now = Time.SYSTEM.milliseconds();
    client.send(
        client.newClientRequest(
            node.idString(), request, now, true, REQUEST_TIMEOUT_MILLIS, onResponse),
        now);
  }

  void poll(long timeoutMillis) {
    client.poll(timeoutMillis, Time.SYSTEM.milliseconds());
  }

  void wakeup() {
    client.wakeup();
  }

  @Override
  public void close() {
    client.close();
    metrics.close();
  }
}
