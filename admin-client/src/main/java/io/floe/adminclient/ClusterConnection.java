package io.floe.adminclient;

import io.floe.actors.node.HostPort;
import io.floe.adminclient.RemoteException.Kind;
import io.floe.api.admin.tunnel.AdminConfigs;
import io.floe.api.admin.tunnel.NodeOperation;
import io.floe.model.batch.NativeCodecs;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.CreateTopicsResult;
import org.apache.kafka.clients.admin.DescribeClusterResult;
import org.apache.kafka.clients.admin.ListOffsetsOptions;
import org.apache.kafka.clients.admin.ListOffsetsResult;
import org.apache.kafka.clients.admin.ListOffsetsResult.ListOffsetsResultInfo;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.QuorumInfo;
import org.apache.kafka.clients.admin.RaftVoterEndpoint;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.config.TopicConfig;
import org.jspecify.annotations.Nullable;

/// A connection to a running node or cluster, for tools.
///
/// Thread-safety: any thread. Errors: every method throws [RemoteException] and nothing else.
public final class ClusterConnection implements AutoCloseable {
  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);
  private static final Duration CALL_TIMEOUT = Duration.ofSeconds(15);

  /// Of offsets that are only shown: a writer that is busy may need several attempts of 3 s.
  private static final Duration OFFSETS_TIMEOUT = Duration.ofSeconds(10);

  private static final ConfigResource CLUSTER = new ConfigResource(ConfigResource.Type.BROKER, "");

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
    BootstrapServers servers = BootstrapServers.parse(addresses);
    requireSomeoneListens(servers);
    // Kafka's producer and consumer load the same libraries.
    var _ = NativeCodecs.prepare();
    String bootstrap = servers.toString();
    Map<String, Object> settings = new HashMap<>();
    settings.put(AdminClientConfig.BOOTSTRAP_SERVERS_CONFIG, bootstrap);
    settings.put(AdminClientConfig.CLIENT_ID_CONFIG, "floe-tool");
    settings.put(AdminClientConfig.DEFAULT_API_TIMEOUT_MS_CONFIG, (int) CALL_TIMEOUT.toMillis());
    settings.put(AdminClientConfig.REQUEST_TIMEOUT_MS_CONFIG, (int) CALL_TIMEOUT.toMillis());
    settings.put(AdminClientConfig.METRIC_REPORTER_CLASSES_CONFIG, "");
    settings.put(AdminClientConfig.ENABLE_METRICS_PUSH_CONFIG, false);
    Admin admin =
        RemoteFailures.translating("connect to " + bootstrap, () -> Admin.create(settings));
    ClusterConnection log = new ClusterConnection(bootstrap, admin);
    try {
      RemoteFailures.await("connect to " + bootstrap, admin.describeCluster().clusterId());
    } catch (RemoteException e) {
      log.close();
      throw e.kind() == Kind.TIMEOUT
          ? new RemoteException(
              bootstrap
                  + " accepts connections and does not answer Kafka's protocol: take the address that"
                  + " the node's READY line calls kafka",
              Kind.UNREACHABLE,
              e)
          : e;
    }
    return log;
  }

  /// The consumer groups; usable until this is closed.
  public GroupAdmin groups() {
    return new GroupAdmin(bootstrap, admin);
  }

  /// Creates a topic; returns when it can be used.
  ///
  /// @param partitions -1 for the node's default
  /// @param replicas -1 for the node's default
  public CreatedTopic createTopic(
      String name, int partitions, int replicas, Map<String, String> configs) {
    if (replicas < -1 || replicas > Short.MAX_VALUE) {
      throw new RemoteException(
          "replicas " + replicas + " is not between 1 and " + Short.MAX_VALUE, Kind.INVALID);
    }
    NewTopic topic =
        new NewTopic(
            name,
            partitions == -1 ? Optional.empty() : Optional.of(partitions),
            replicas == -1 ? Optional.empty() : Optional.of((short) replicas));
    topic.configs(configs);
    String action = "create topic " + name;
    CreateTopicsResult result = admin.createTopics(List.of(topic));
    return new CreatedTopic(
        toUuid(RemoteFailures.await(action, result.topicId(name))),
        RemoteFailures.await(action, result.numPartitions(name)),
        RemoteFailures.await(action, result.replicationFactor(name)));
  }

  /// What [#createTopic] reports, for a topic that already exists.
  public CreatedTopic existingTopic(String name) {
    org.apache.kafka.clients.admin.TopicDescription topic =
        describe("describe topic " + name, name);
    return new CreatedTopic(
        toUuid(topic.topicId()),
        topic.partitions().size(),
        topic.partitions().getFirst().replicas().size());
  }

  /// How many nodes the connected node considers live.
  public int liveNodeCount() {
    return RemoteFailures.await("list the nodes", admin.describeCluster().nodes()).size();
  }

  /// The cluster as its leader sees it, or, when there is none, as the connected node does.
  public ClusterDescription describeCluster() {
    String action = "describe the cluster";
    DescribeClusterResult cluster = admin.describeCluster();
    Map<Integer, String> addresses = new HashMap<>();
    for (Node node : RemoteFailures.await(action, cluster.nodes())) {
      addresses.put(node.id(), new HostPort(node.host(), node.port()).toString());
    }
    String clusterId = RemoteFailures.await(action, cluster.clusterId());
    QuorumInfo quorum = RemoteFailures.await(action, admin.describeMetadataQuorum().quorumInfo());
    TreeMap<Integer, ClusterDescription.ClusterNode> nodes = new TreeMap<>();
    for (QuorumInfo.ReplicaState voter : quorum.voters()) {
      nodes.put(voter.replicaId(), clusterNode(voter, true, addresses));
    }
    for (QuorumInfo.ReplicaState observer : quorum.observers()) {
      nodes.put(observer.replicaId(), clusterNode(observer, false, addresses));
    }
    return new ClusterDescription(
        clusterId,
        quorum.leaderId(),
        quorum.leaderEpoch(),
        quorum.highWatermark(),
        List.copyOf(nodes.values()));
  }

  private static ClusterDescription.ClusterNode clusterNode(
      QuorumInfo.ReplicaState state, boolean isVoter, Map<Integer, String> addresses) {
    return new ClusterDescription.ClusterNode(
        state.replicaId(),
        isVoter,
        addresses.getOrDefault(state.replicaId(), ""),
        Math.max(-1, state.logEndOffset() - 1));
  }

  /// Makes an observer of the metadata group a voter.
  public void addVoter(int node) {
    RemoteFailures.await(
        "add voter " + node,
        admin
            .addRaftVoter(
                node, Uuid.ZERO_UUID, Set.of(new RaftVoterEndpoint("CLUSTER", "0.0.0.0", 1)))
            .all());
  }

  /// Takes a node out of the cluster for good.
  public void removeNode(int node) {
    RemoteFailures.await("remove node " + node, admin.unregisterBroker(node).all());
  }

  /// Makes a voter the leader of the metadata group.
  public void transferLeadership(int node) {
    RemoteFailures.await(
        "transfer the leadership to node " + node,
        admin
            .alterPartitionReassignments(
                Map.of(
                    new TopicPartition("__cluster_metadata", 0),
                    Optional.of(new NewPartitionReassignment(List.of(node)))))
            .all());
  }

  /// Says that a node is to be emptied, or is not any more.
  public void setDraining(int node, boolean isDraining) {
    AlterConfigOp change =
        new AlterConfigOp(
            new ConfigEntry(AdminConfigs.DRAINING_NODES, Integer.toString(node)),
            isDraining ? AlterConfigOp.OpType.APPEND : AlterConfigOp.OpType.SUBTRACT);
    RemoteFailures.await(
        (isDraining ? "drain node " : "end the draining of node ") + node,
        admin.incrementalAlterConfigs(Map.of(CLUSTER, List.of(change))).all());
  }

  /// What is wrong with the cluster and what is safe to do, as the connected node sees it.
  public ClusterHealth diagnose() {
    return FactLines.health(fact("diagnose the cluster", AdminConfigs.DOCTOR));
  }

  /// What would move to make the cluster even.
  public List<PlannedMove> plannedMoves() {
    return FactLines.moves(fact("plan a rebalance", AdminConfigs.REBALANCE));
  }

  public TopicSegments segments(String topic) {
    return FactLines.segments(
        topic, fact("list the segments of topic " + topic, AdminConfigs.SEGMENTS_OF + topic));
  }

  /// Makes one node verify its copies.
  ///
  /// @param token names the request: 1 to 36 letters, digits and '-'
  /// @param topic null: all
  public void verifyCopies(int node, String token, @Nullable String topic) {
    order(
        "verify the copies of node " + node,
        node,
        AdminConfigs.VERIFY,
        new NodeOperation.Verify(token, topic).encode());
  }

  /// How far a node is with that.
  ///
  /// @return null when it knows nothing of the token: it was restarted, say
  public @Nullable ReplicaVerification verification(int node, String token) {
    String action = "ask node " + node + " what it verified";
    ConfigResource resource =
        new ConfigResource(ConfigResource.Type.BROKER, Integer.toString(node));
    Config config =
        RemoteFailures.await(
            action, admin.describeConfigs(List.of(resource)).values().get(resource));
    ConfigEntry report = config.get(AdminConfigs.VERIFY_REPORT);
    return report == null ? null : FactLines.verification(node, token, report.value());
  }

  /// Asks the writer of a segment for the roll that a move needs; returns before it is done.
  ///
  /// @param writer node that writes the segment now
  public void move(int writer, PlannedMove move) {
    boolean isOfCopy = move.reason().equals("COPIES");
    order(
        "move " + move.topic() + "-" + move.partition(),
        writer,
        AdminConfigs.MOVES,
        move.topic()
            + ":"
            + move.partition()
            + ":"
            + move.segment()
            + ":"
            + (isOfCopy ? writer + ":" + move.from() + ":" + move.to() : move.to()));
  }

  /// Makes a node seal the unsealed segment of a partition without its recovery quorum; returns
  /// before it is done.
  public void forceSeal(int node, String topic, int partition, String reason) {
    order(
        "seal " + topic + "-" + partition + " by force",
        node,
        AdminConfigs.FORCE_SEAL,
        topic + ":" + partition + ":" + reason);
  }

  /// Takes sealed segments off a partition's chain whose only copies were on nodes that will not
  /// come back; returns when it is done.
  ///
  /// @param node that is to do it: any
  /// @param lost nodes that are down for good; stores that are known to be lost count anyway
  public void giveUp(int node, String topic, int partition, Set<Integer> lost, String reason) {
    order(
        "give up segments of " + topic + "-" + partition,
        node,
        AdminConfigs.GIVE_UP,
        topic
            + ":"
            + partition
            + ":"
            + lost.stream().map(String::valueOf).collect(Collectors.joining(","))
            + ":"
            + reason);
  }

  private void order(String action, int node, String config, String value) {
    ConfigResource resource =
        new ConfigResource(ConfigResource.Type.BROKER, Integer.toString(node));
    AlterConfigOp append =
        new AlterConfigOp(new ConfigEntry(config, value), AlterConfigOp.OpType.APPEND);
    RemoteFailures.await(
        action, admin.incrementalAlterConfigs(Map.of(resource, List.of(append))).all());
  }

  private String fact(String action, String name) {
    ConfigResource resource = new ConfigResource(ConfigResource.Type.TOPIC, name);
    Config config =
        RemoteFailures.await(
            action, admin.describeConfigs(List.of(resource)).values().get(resource));
    Map<String, String> values = new HashMap<>();
    config.entries().forEach(entry -> values.put(entry.name(), entry.value()));
    return RemoteFailures.present(action, AdminConfigs.join(values));
  }

  /// Names of all topics, sorted.
  public List<String> listTopics() {
    return List.copyOf(
        new TreeSet<>(RemoteFailures.await("list topics", admin.listTopics().names())));
  }

  /// The same with those of the cluster itself.
  public List<String> listAllTopics() {
    return List.copyOf(
        new TreeSet<>(
            RemoteFailures.await(
                "list topics",
                admin.listTopics(new ListTopicsOptions().listInternal(true)).names())));
  }

  public TopicDescription describeTopic(String name) {
    String action = "describe topic " + name;
    org.apache.kafka.clients.admin.TopicDescription topic = describe(action, name);
    Set<TopicPartition> written = new HashSet<>();
    for (TopicPartitionInfo partition : topic.partitions()) {
      if (partition.leader() != null) {
        written.add(new TopicPartition(name, partition.partition()));
      }
    }
    Map<TopicPartition, ListOffsetsResultInfo> earliest =
        knownOffsets(admin, action, written, OffsetSpec.earliest());
    Map<TopicPartition, ListOffsetsResultInfo> latest =
        knownOffsets(admin, action, earliest.keySet(), OffsetSpec.latest());
    List<TopicDescription.PartitionDescription> partitions = new ArrayList<>();
    for (TopicPartitionInfo partition : topic.partitions()) {
      TopicPartition id = new TopicPartition(name, partition.partition());
      ListOffsetsResultInfo begin = earliest.get(id);
      ListOffsetsResultInfo end = latest.get(id);
      Node leader = partition.leader();
      partitions.add(
          new TopicDescription.PartitionDescription(
              partition.partition(),
              leader == null ? -1 : leader.id(),
              end == null ? -1 : end.leaderEpoch().orElse(-1),
              partition.replicas().stream().map(Node::id).toList(),
              partition.isr().stream().map(Node::id).toList(),
              begin == null ? -1 : begin.offset(),
              end == null ? -1 : end.offset()));
    }
    Config configs = configs(name);
    return new TopicDescription(
        toUuid(topic.topicId()),
        name,
        partitions,
        configsSet(configs),
        retentionDefaults(configs),
        replicationFactor(configs),
        damagedSegments(configs),
        quorumShortfall(name, configs));
  }

  private TopicDescription.@Nullable QuorumShortfall quorumShortfall(String topic, Config configs) {
    ConfigEntry setting = configs.get(TopicConfig.MIN_IN_SYNC_REPLICAS_CONFIG);
    int minInsync = setting == null ? 1 : Integer.parseInt(setting.value());
    // Kafka's own brokers have neither this config nor a list of segments.
    if (minInsync == 1 || configs.get(AdminConfigs.REPLICAS_WISHED) == null) {
      return null;
    }
    int ackQuorum =
        segments(topic).segments().stream()
            .filter(segment -> !segment.isSealed())
            .mapToInt(TopicSegments.SegmentLine::ackQuorum)
            .min()
            .orElse(minInsync);
    return ackQuorum < minInsync
        ? new TopicDescription.QuorumShortfall(ackQuorum, minInsync)
        : null;
  }

  /// The offsets of those partitions whose writer answers soon: one without a writer must not hide
  /// the others.
  static Map<TopicPartition, ListOffsetsResultInfo> knownOffsets(
      Admin admin, String action, Set<TopicPartition> partitions, OffsetSpec which) {
    Map<TopicPartition, OffsetSpec> query = new HashMap<>();
    partitions.forEach(partition -> query.put(partition, which));
    ListOffsetsResult result =
        admin.listOffsets(
            query, new ListOffsetsOptions().timeoutMs((int) OFFSETS_TIMEOUT.toMillis()));
    Map<TopicPartition, ListOffsetsResultInfo> known = new HashMap<>();
    for (TopicPartition partition : partitions) {
      try {
        known.put(partition, RemoteFailures.await(action, result.partitionResult(partition)));
      } catch (RemoteException e) {
        if (e.kind() == Kind.INTERRUPTED) {
          throw e;
        }
      }
    }
    return known;
  }

  /// Fails when there is no such topic; asks none of its partitions.
  public void requireTopic(String name) {
    describe("look for topic " + name, name);
  }

  /// Fails when there is no such topic, or it has no such partition.
  ///
  /// @param partition -1 for any
  public void requirePartition(String topic, int partition) {
    int count = describe("look for topic " + topic, topic).partitions().size();
    if (partition < -1 || partition >= count) {
      throw RemoteFailures.noPartition(topic, partition, count - 1);
    }
  }

  private org.apache.kafka.clients.admin.TopicDescription describe(String action, String topic) {
    return RemoteFailures.await(
        action, admin.describeTopics(List.of(topic)).topicNameValues().get(topic));
  }

  private Config configs(String topic) {
    ConfigResource resource = new ConfigResource(ConfigResource.Type.TOPIC, topic);
    return RemoteFailures.await(
        "describe configs of topic " + topic,
        admin.describeConfigs(List.of(resource)).values().get(resource));
  }

  private static SortedMap<String, String> configsSet(Config configs) {
    SortedMap<String, String> set = new TreeMap<>();
    for (ConfigEntry entry : configs.entries()) {
      if (entry.source() == ConfigEntry.ConfigSource.DYNAMIC_TOPIC_CONFIG) {
        set.put(entry.name(), entry.value());
      }
    }
    return set;
  }

  private static SortedMap<String, String> retentionDefaults(Config configs) {
    SortedMap<String, String> defaults = new TreeMap<>();
    for (String name :
        List.of(TopicConfig.RETENTION_MS_CONFIG, TopicConfig.RETENTION_BYTES_CONFIG)) {
      ConfigEntry entry = configs.get(name);
      if (entry != null && entry.isDefault()) {
        defaults.put(name, entry.value());
      }
    }
    return defaults;
  }

  private static int replicationFactor(Config configs) {
    ConfigEntry wished = configs.get(AdminConfigs.REPLICAS_WISHED);
    return wished == null ? -1 : Integer.parseInt(wished.value());
  }

  private static List<String> damagedSegments(Config configs) {
    ConfigEntry damaged = configs.get(AdminConfigs.DAMAGED_SEGMENTS);
    return damaged == null || damaged.value().isEmpty()
        ? List.of()
        : List.of(damaged.value().split("; ", -1));
  }

  /// Sets settings of a topic, and sets others back to their defaults; all or none.
  ///
  /// @param replicas copies that each partition is to have, which follow in the background; -1
  ///   leaves their number
  public void alterTopic(
      String name, int replicas, Map<String, String> set, Collection<String> unset) {
    List<AlterConfigOp> changes = new ArrayList<>();
    if (replicas != -1) {
      changes.add(
          new AlterConfigOp(
              new ConfigEntry(AdminConfigs.REPLICAS_WISHED, Integer.toString(replicas)),
              AlterConfigOp.OpType.SET));
    }
    set.forEach(
        (key, value) ->
            changes.add(new AlterConfigOp(new ConfigEntry(key, value), AlterConfigOp.OpType.SET)));
    unset.forEach(
        key ->
            changes.add(new AlterConfigOp(new ConfigEntry(key, ""), AlterConfigOp.OpType.DELETE)));
    RemoteFailures.await(
        "alter topic " + name,
        admin
            .incrementalAlterConfigs(
                Map.of(new ConfigResource(ConfigResource.Type.TOPIC, name), changes))
            .all());
  }

  /// Adds partitions to a topic.
  ///
  /// @param partitions that it is to have: more than it has
  public void addPartitions(String topic, int partitions) {
    RemoteFailures.await(
        "add partitions to topic " + topic,
        admin.createPartitions(Map.of(topic, NewPartitions.increaseTo(partitions))).all());
  }

  public void deleteTopic(String name) {
    RemoteFailures.await(
        "delete topic " + name, admin.deleteTopics(List.of(name)).topicNameValues().get(name));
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

  private static UUID toUuid(org.apache.kafka.common.Uuid id) {
    return new UUID(id.getMostSignificantBits(), id.getLeastSignificantBits());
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
