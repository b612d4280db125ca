package io.floe.adminclient;

import io.floe.actors.node.HostPort;
import io.floe.adminclient.RemoteException.Kind;
import io.floe.model.batch.NativeCodecs;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.clients.admin.DescribeClusterOptions;

/// A connection to a cluster over Kafka's protocol, for tools. The clients that it hands out are
/// usable until it is closed.
///
/// Thread-safety: any thread. Errors: every method throws [RemoteException] and nothing else.
public final class ClusterConnection implements AutoCloseable {
  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);
  private static final Duration CALL_TIMEOUT = Duration.ofSeconds(15);

  private final String bootstrap;
  private final Admin admin;

  private ClusterConnection(String bootstrap, Admin admin) {
    this.bootstrap = bootstrap;
    this.admin = admin;
  }

  /// Connects, and asks the node who it is, so that a wrong address fails here and at once.
  ///
  /// @param addresses as [BootstrapServers#parse] reads them
  public static ClusterConnection connect(String addresses) {
    return connect(addresses, CALL_TIMEOUT);
  }

  /// Like [#connect(String)], for calls that may take longer than usual.
  public static ClusterConnection connect(String addresses, Duration callTimeout) {
    BootstrapServers servers = BootstrapServers.parse(addresses);
    requireSomeoneListens(servers);
    // Kafka's producer and consumer load the same libraries.
    var _ = NativeCodecs.prepare();
    String bootstrap = servers.toString();
    Map<String, Object> settings = new HashMap<>();
    settings.put(AdminClientConfig.BOOTSTRAP_SERVERS_CONFIG, bootstrap);
    settings.put(AdminClientConfig.CLIENT_ID_CONFIG, "floe-tool");
    settings.put(AdminClientConfig.DEFAULT_API_TIMEOUT_MS_CONFIG, (int) callTimeout.toMillis());
    settings.put(AdminClientConfig.REQUEST_TIMEOUT_MS_CONFIG, (int) callTimeout.toMillis());
    settings.put(AdminClientConfig.METRIC_REPORTER_CLASSES_CONFIG, "");
    settings.put(AdminClientConfig.ENABLE_METRICS_PUSH_CONFIG, false);
    Admin admin =
        RemoteFailures.translating("connect to " + bootstrap, () -> Admin.create(settings));
    ClusterConnection connection = new ClusterConnection(bootstrap, admin);
    try {
      DescribeClusterOptions options =
          new DescribeClusterOptions().timeoutMs((int) CALL_TIMEOUT.toMillis());
      RemoteFailures.await("connect to " + bootstrap, admin.describeCluster(options).clusterId());
    } catch (RemoteException e) {
      connection.close();
      throw e.kind() == Kind.TIMEOUT
          ? new RemoteException(
              bootstrap
                  + " accepts connections and does not answer Kafka's protocol: take the address that"
                  + " the node's READY line calls kafka",
              Kind.UNREACHABLE,
              e)
          : e;
    }
    return connection;
  }

  public TopicAdmin topics() {
    return new TopicAdmin(admin, segments());
  }

  public ClusterAdmin cluster() {
    return new ClusterAdmin(admin, new TunnelClient(admin));
  }

  public SegmentAdmin segments() {
    return new SegmentAdmin(new TunnelClient(admin));
  }

  public GroupAdmin groups() {
    return new GroupAdmin(bootstrap, admin);
  }

  public RemoteProducer producer(ProduceOptions options) {
    return RemoteProducer.open(bootstrap, options);
  }

  /// The records that the options ask for, as they come. Order is kept within a partition.
  public RemoteRecords consume(ConsumeOptions options) {
    return RemoteRecords.open(bootstrap, options);
  }

  @Override
  public void close() {
    admin.close(Duration.ofSeconds(1));
  }

  /// Kafka's clients retry a refused connection until their timeout; a person wants to know now.
  private static void requireSomeoneListens(BootstrapServers bootstrap) {
    String reason = "";
    for (HostPort address : bootstrap.addresses()) {
      InetSocketAddress target = new InetSocketAddress(address.host(), address.port());
      if (target.isUnresolved()) {
        reason = "unknown host " + target.getHostString();
        continue;
      }
      try (Socket socket = new Socket()) {
        socket.connect(target, (int) CONNECT_TIMEOUT.toMillis());
        return;
      } catch (IOException e) {
        reason = e.getMessage() + " (is it started?)";
      }
    }
    throw new RemoteException("no node answers at " + bootstrap + ": " + reason, Kind.UNREACHABLE);
  }
}
