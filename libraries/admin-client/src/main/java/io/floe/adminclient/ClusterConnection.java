package io.floe.adminclient;

import io.floe.adminclient.RemoteException.Kind;
import io.floe.api.group.ShareGroups;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.clients.admin.DescribeClusterOptions;

/// A connection to a cluster over Kafka's protocol, for tools. The clients that it hands out are
/// usable until it is closed.
///
/// Thread-safety: any thread. Errors: every method throws [RemoteException] and nothing else.
public final class ClusterConnection implements AutoCloseable {
  static final String CLIENT_ID = ShareGroups.TOOL_CLIENT_ID;

  private static final Duration CALL_TIMEOUT = Duration.ofSeconds(15);

  private final Map<String, Object> common;
  private final Profile profile;
  private final Admin admin;

  private ClusterConnection(Map<String, Object> common, Profile profile, Admin admin) {
    this.common = common;
    this.profile = profile;
    this.admin = admin;
  }

  /// Connects, and asks the node who it is, so that a wrong address fails here and at once.
  ///
  /// @param addresses as [BootstrapServers#parse] reads them
  public static ClusterConnection connect(String addresses) {
    return connect(addresses, Profile.NONE);
  }

  /// Like [#connect(String)], with the TLS settings and the login of a profile.
  public static ClusterConnection connect(String addresses, Profile profile) {
    return connect(addresses, profile, CALL_TIMEOUT);
  }

  /// Like [#connect(String, Profile)], for calls that may take longer than usual.
  public static ClusterConnection connect(String addresses, Profile profile, Duration callTimeout) {
    Map<String, Object> common = ClientSettings.of(addresses, profile, CLIENT_ID);
    String bootstrap = String.valueOf(common.get(AdminClientConfig.BOOTSTRAP_SERVERS_CONFIG));
    Map<String, Object> settings = new HashMap<>(common);
    settings.put(AdminClientConfig.DEFAULT_API_TIMEOUT_MS_CONFIG, (int) callTimeout.toMillis());
    settings.put(AdminClientConfig.REQUEST_TIMEOUT_MS_CONFIG, (int) callTimeout.toMillis());
    Admin admin =
        RemoteFailures.translating("connect to " + bootstrap, () -> Admin.create(settings));
    ClientThreads.reportFailures();
    ClusterConnection connection = new ClusterConnection(common, profile, admin);
    try {
      DescribeClusterOptions options =
          new DescribeClusterOptions().timeoutMs((int) CALL_TIMEOUT.toMillis());
      RemoteFailures.await("connect to " + bootstrap, admin.describeCluster(options).clusterId());
    } catch (RemoteException e) {
      connection.close();
      throw e.kind() == Kind.TIMEOUT
          ? new RemoteException(
              bootstrap
                  + " accepts connections and does not answer Kafka's protocol: the node is"
                  + " starting or cannot reach the metadata leader, or this is not the address that"
                  + " its READY line calls kafka",
              Kind.UNREACHABLE,
              e)
          : e;
    }
    return connection;
  }

  /// Connects with the first call.
  ///
  /// @param settings as [ClientSettings#of] gives them, with the caller's timeouts
  public static ClusterConnection of(Map<String, Object> settings) {
    Admin admin = RemoteFailures.translating("connect", () -> Admin.create(settings));
    return new ClusterConnection(settings, Profile.NONE, admin);
  }

  public TopicAdmin topics() {
    return new TopicAdmin(admin, segments());
  }

  public TopicDefaultsAdmin topicDefaults() {
    return new TopicDefaultsAdmin(admin, topics());
  }

  public ClusterAdmin cluster() {
    return new ClusterAdmin(admin, new TunnelClient(admin));
  }

  public SegmentAdmin segments() {
    return new SegmentAdmin(new TunnelClient(admin));
  }

  public RemoteCompaction compaction() {
    return new RemoteCompaction(new TunnelClient(admin), topics());
  }

  public GroupAdmin groups() {
    return new GroupAdmin(common, admin);
  }

  public TransactionAdmin transactions() {
    return new TransactionAdmin(admin);
  }

  public UserAdmin users() {
    return new UserAdmin(admin);
  }

  public AclAdmin acls() {
    return new AclAdmin(admin);
  }

  public QuotaAdmin quotas() {
    return new QuotaAdmin(admin);
  }

  /// Whether ACLs probably filter the lists that this connection gets.
  public boolean isSecured() {
    return profile.security() != null;
  }

  public RemoteProducer producer(ProduceOptions options) {
    return RemoteProducer.open(common, options);
  }

  public LoadGenerator loadGenerator(String topic) {
    return new LoadGenerator(common, admin, topic);
  }

  /// The records that the options ask for, as they come. Order is kept within a partition.
  public RemoteRecords consume(ConsumeOptions options) {
    if (isSecured()) {
      topics().requireReadable(options.topic());
    }
    return RemoteRecords.open(common, options);
  }

  /// The newest `count` records within the options' range that pass a test, oldest first.
  ///
  /// @param options with `isUntilEnd`, and without a group or a count
  public ConsumedRecords consumeLast(
      ConsumeOptions options, int count, Predicate<RemoteRecord> test) {
    return new LastRecords(consume(options), count, test);
  }

  public LogOffsets offsets() {
    return new LogOffsets(admin);
  }

  /// The records of a topic that a new member of a share group acquires.
  ///
  /// @param count after how many records to stop, -1 for never
  /// @param warnings told when processed records may be delivered again
  public ConsumedRecords consumeShared(
      String topic, String group, long count, Consumer<String> warnings) {
    // Also fails for an unknown topic, on which a share consumer would wait in silence.
    topics().requireReadable(topic);
    return new ShareRecords(common, topic, group, count, warnings);
  }

  @Override
  public void close() {
    admin.close(Duration.ofSeconds(1));
  }
}
