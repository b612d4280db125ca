package io.floe.adminclient;

import io.floe.adminclient.RemoteException.Kind;
import io.floe.api.admin.PreferredReplicas;
import io.floe.api.admin.TopicSegments;
import io.floe.api.admin.tunnel.AdminConfigs;
import io.floe.api.admin.tunnel.NodeOperation;
import io.floe.api.admin.tunnel.ReportCodec;
import io.floe.model.metadata.ConfigLayer;
import io.floe.model.metadata.TopicConfigNotes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.CreateTopicsResult;
import org.apache.kafka.clients.admin.DescribeTopicsOptions;
import org.apache.kafka.clients.admin.ListOffsetsOptions;
import org.apache.kafka.clients.admin.ListOffsetsResult;
import org.apache.kafka.clients.admin.ListOffsetsResult.ListOffsetsResultInfo;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.config.TopicConfig;
import org.jspecify.annotations.Nullable;

/// Creates, describes, alters and deletes topics.
///
/// Thread-safety: any thread. Errors: every method throws [RemoteException] and nothing else.
public final class TopicAdmin {
  /// For offsets that are only displayed. A busy leader may need several attempts of 3 s.
  private static final Duration OFFSETS_TIMEOUT = Duration.ofSeconds(10);

  private final Admin admin;
  private final SegmentAdmin segments;

  TopicAdmin(Admin admin, SegmentAdmin segments) {
    this.admin = admin;
    this.segments = segments;
  }

  /// Creates a topic; returns when it can be used.
  ///
  /// @param partitions -1 for the node's default
  /// @param replicas -1 for the node's default
  /// @return null if the user may create the topic but not see its configs
  public @Nullable CreatedTopic create(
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
    return create(topic.configs(configs));
  }

  /// Creates a topic with preferred replicas; returns when it can be used.
  ///
  /// @param assignment the node ids of each partition, the leader first
  /// @return null if the user may create the topic but not see its configs
  public @Nullable CreatedTopic create(
      String name, List<List<Integer>> assignment, Map<String, String> configs) {
    Map<Integer, List<Integer>> byIndex = new TreeMap<>();
    assignment.forEach(nodes -> byIndex.put(byIndex.size(), nodes));
    return create(new NewTopic(name, byIndex).configs(configs));
  }

  private @Nullable CreatedTopic create(NewTopic topic) {
    String name = topic.name();
    String action = "create topic " + name;
    CreateTopicsResult result = admin.createTopics(List.of(topic));
    RemoteFailures.await(action, result.values().get(name));
    try {
      return new CreatedTopic(
          toUuid(RemoteFailures.await(action, result.topicId(name))),
          RemoteFailures.await(action, result.numPartitions(name)),
          RemoteFailures.await(action, result.replicationFactor(name)));
    } catch (RemoteException e) {
      if (e.kind() != Kind.DENIED) {
        throw e;
      }
      return null;
    }
  }

  /// What [#create] reports, for a topic that already exists.
  public CreatedTopic existing(String name) {
    org.apache.kafka.clients.admin.TopicDescription topic = lookUp("describe topic " + name, name);
    return new CreatedTopic(
        toUuid(topic.topicId()),
        topic.partitions().size(),
        topic.partitions().getFirst().replicas().size());
  }

  /// Names of all topics, sorted.
  public List<String> list() {
    return List.copyOf(
        new TreeSet<>(RemoteFailures.await("list topics", admin.listTopics().names())));
  }

  /// Names of all topics including the internal ones, sorted.
  public List<String> listAll() {
    return List.copyOf(
        new TreeSet<>(
            RemoteFailures.await(
                "list topics",
                admin.listTopics(new ListTopicsOptions().listInternal(true)).names())));
  }

  public TopicDescription describe(String name) {
    String action = "describe topic " + name;
    org.apache.kafka.clients.admin.TopicDescription topic = lookUp(action, name);
    List<TopicDescription.PartitionDescription> partitions = partitions(action, topic);
    Config configs = configs(name);
    return new TopicDescription(
        toUuid(topic.topicId()),
        name,
        partitions,
        configsSet(configs),
        retentionDefaults(configs),
        replicationFactor(configs),
        damagedSegments(configs),
        quorumShortfall(name, configs),
        whyNotCompacted(action, topic.isInternal(), configs),
        inherited(configs));
  }

  /// The partitions of [#describe], without the need for DESCRIBE_CONFIGS.
  public List<TopicDescription.PartitionDescription> partitions(String name) {
    String action = "describe topic " + name;
    return partitions(action, lookUp(action, name));
  }

  private List<TopicDescription.PartitionDescription> partitions(
      String action, org.apache.kafka.clients.admin.TopicDescription topic) {
    String name = topic.name();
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
    Map<Integer, PreferredReplicas> preferred = preferredReplicas(action, name);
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
              end == null ? -1 : end.offset(),
              preferred.get(partition.partition())));
    }
    return partitions;
  }

  private @Nullable String whyNotCompacted(String action, boolean isInternal, Config configs) {
    ConfigEntry policy = configs.get(TopicConfig.CLEANUP_POLICY_CONFIG);
    // Kafka's own brokers report no replication factor.
    return policy == null || replicationFactor(configs) < 0
        ? null
        : TopicConfigNotes.whyNotCompacted(policy.value(), isInternal, () -> featureLevel(action));
  }

  /// From level 4 on, a node gives its level as the epoch of its features, which needs no right.
  private int featureLevel(String action) {
    return RemoteFailures.await(action, admin.describeFeatures().featureMetadata())
        .finalizedFeaturesEpoch()
        .orElse(0L)
        .intValue();
  }

  private Map<Integer, PreferredReplicas> preferredReplicas(String action, String topic) {
    try {
      return new TunnelClient(admin)
          .report(action, AdminConfigs.ASSIGNMENT_OF + topic, ReportCodec::decodeAssignments);
    } catch (RemoteException e) {
      if (TunnelClient.mayBeUnknownReport(e)) {
        return Map.of();
      }
      throw e;
    }
  }

  private TopicDescription.@Nullable QuorumShortfall quorumShortfall(String topic, Config configs) {
    ConfigEntry setting = configs.get(TopicConfig.MIN_IN_SYNC_REPLICAS_CONFIG);
    int minInsync =
        setting == null
            ? 1
            : Math.min(Integer.parseInt(setting.value()), replicationFactor(configs));
    // Kafka's own brokers report neither a replication factor nor a list of segments.
    if (minInsync <= 1) {
      return null;
    }
    int ackQuorum =
        segments.list(topic).segments().stream()
            .filter(segment -> !segment.isSealed())
            .mapToInt(TopicSegments.Segment::ackQuorum)
            .min()
            .orElse(minInsync);
    return ackQuorum < minInsync
        ? new TopicDescription.QuorumShortfall(ackQuorum, minInsync)
        : null;
  }

  /// The offsets of the partitions whose leaders answer in time. A partition without a leader must
  /// not hide the others.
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
        if (e.kind() == Kind.INTERRUPTED || e.kind() == Kind.DENIED) {
          throw e;
        }
      }
    }
    return known;
  }

  /// The high watermarks of those of the partitions that have records and whose leaders answer.
  public Map<Integer, Long> endsOfRecords(String topic, Collection<Integer> indexes) {
    String action = "list the offsets of topic " + topic;
    Set<TopicPartition> partitions = new HashSet<>();
    indexes.forEach(index -> partitions.add(new TopicPartition(topic, index)));
    Map<TopicPartition, ListOffsetsResultInfo> earliest =
        knownOffsets(admin, action, partitions, OffsetSpec.earliest());
    Map<Integer, Long> ends = new HashMap<>();
    knownOffsets(admin, action, earliest.keySet(), OffsetSpec.latest())
        .forEach(
            (partition, end) -> {
              if (end.offset() > RemoteFailures.present(action, earliest.get(partition)).offset()) {
                ends.put(partition.partition(), end.offset());
              }
            });
    return ends;
  }

  /// Fails when there is no such topic; asks none of its partitions.
  public void require(String name) {
    lookUp("look for topic " + name, name);
  }

  /// Fails when there is no such topic, or it has no such partition.
  ///
  /// @param partition -1 for any
  public void requirePartition(String topic, int partition) {
    int count = lookUp("look for topic " + topic, topic).partitions().size();
    if (partition < -1 || partition >= count) {
      throw RemoteFailures.noPartition(topic, partition, count - 1);
    }
  }

  /// The age in milliseconds at which the topic deletes a record by the timestamp that its producer
  /// has set; empty if it does not.
  public OptionalLong retentionOfTimestamps(String topic) {
    Config configs = configs(topic);
    ConfigEntry retention = configs.get(TopicConfig.RETENTION_MS_CONFIG);
    ConfigEntry policy = configs.get(TopicConfig.CLEANUP_POLICY_CONFIG);
    ConfigEntry type = configs.get(TopicConfig.MESSAGE_TIMESTAMP_TYPE_CONFIG);
    if (retention == null
        || (policy != null && !policy.value().contains(TopicConfig.CLEANUP_POLICY_DELETE))
        || (type != null && type.value().equals("LogAppendTime"))) {
      return OptionalLong.empty();
    }
    long millis = Long.parseLong(retention.value());
    return millis < 0 ? OptionalLong.empty() : OptionalLong.of(millis);
  }

  /// Fails if the user may not write to the topic. A producer without acknowledgements would not
  /// notice.
  public void requireWritable(String topic) {
    requireAllowed("produce to " + topic, topic, AclOperation.WRITE);
  }

  /// Fails if the user may not read the topic. A consumer would not notice while it is empty.
  void requireReadable(String topic) {
    requireAllowed("consume " + topic, topic, AclOperation.READ);
  }

  private void requireAllowed(String action, String topic, AclOperation operation) {
    var options = new DescribeTopicsOptions().includeAuthorizedOperations(true);
    Set<AclOperation> allowed =
        RemoteFailures.await(
                action, admin.describeTopics(List.of(topic), options).topicNameValues().get(topic))
            .authorizedOperations();
    // A node that reports rights at all reports the one that this request needed.
    if (allowed != null
        && allowed.contains(AclOperation.DESCRIBE)
        && !allowed.contains(operation)) {
      throw RemoteFailures.needs(action, operation);
    }
  }

  private org.apache.kafka.clients.admin.TopicDescription lookUp(String action, String topic) {
    return RemoteFailures.await(
        action, admin.describeTopics(List.of(topic)).topicNameValues().get(topic));
  }

  private Config configs(String topic) {
    ConfigResource resource = new ConfigResource(ConfigResource.Type.TOPIC, topic);
    return RemoteFailures.await(
        "describe configs of topic " + topic,
        admin.describeConfigs(List.of(resource)).values().get(resource));
  }

  static SortedMap<String, String> configsSet(Config configs) {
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
      if (entry != null && entry.source() != ConfigEntry.ConfigSource.DYNAMIC_TOPIC_CONFIG) {
        defaults.put(name, entry.value());
      }
    }
    return defaults;
  }

  private static List<ConfigLayer> inherited(Config configs) {
    List<ConfigLayer> layers = new ArrayList<>();
    for (ConfigEntry entry : configs.entries()) {
      ConfigLayer.Source source =
          switch (entry.source()) {
            case DYNAMIC_DEFAULT_BROKER_CONFIG -> ConfigLayer.Source.CLUSTER;
            case STATIC_BROKER_CONFIG -> ConfigLayer.Source.FILE;
            default -> null;
          };
      if (source != null) {
        layers.add(new ConfigLayer(entry.name(), entry.value(), source));
      }
    }
    layers.sort(Comparator.comparing(ConfigLayer::name));
    return layers;
  }

  private static int replicationFactor(Config configs) {
    ConfigEntry factor = configs.get(AdminConfigs.REPLICAS_WISHED);
    return factor == null ? -1 : Integer.parseInt(factor.value());
  }

  private static List<String> damagedSegments(Config configs) {
    ConfigEntry damaged = configs.get(AdminConfigs.DAMAGED_SEGMENTS);
    return damaged == null ? List.of() : ReportCodec.decodeDamagedSegments(damaged.value());
  }

  /// Sets some configs of a topic and restores the defaults of others, all or nothing.
  ///
  /// @param replicas the new replication factor, or -1 to keep it
  public void alter(String name, int replicas, Map<String, String> set, Collection<String> unset) {
    List<AlterConfigOp> changes = new ArrayList<>();
    if (replicas != -1) {
      // By its older name, which nodes of every version accept.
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
  /// @param partitions the new total
  public void addPartitions(String topic, int partitions) {
    RemoteFailures.await(
        "add partitions to topic " + topic,
        admin.createPartitions(Map.of(topic, NewPartitions.increaseTo(partitions))).all());
  }

  /// Sets the preferred replicas of partitions; returns before their segments have moved.
  ///
  /// @param assignment the node ids by partition index, the leader first
  public void reassign(String topic, Map<Integer, List<Integer>> assignment) {
    Map<TopicPartition, Optional<NewPartitionReassignment>> targets = new HashMap<>();
    assignment.forEach(
        (index, nodes) ->
            targets.put(
                new TopicPartition(topic, index),
                Optional.of(new NewPartitionReassignment(nodes))));
    RemoteFailures.await(
        "reassign topic " + topic, admin.alterPartitionReassignments(targets).all());
  }

  /// Returns partitions to automatic placement.
  ///
  /// @param partitions empty for all
  public void unassign(String topic, List<Integer> partitions) {
    String action = "place topic " + topic + " automatically";
    Node node = RemoteFailures.await(action, admin.describeCluster().nodes()).iterator().next();
    new TunnelClient(admin)
        .operate(action, node.id(), new NodeOperation.Unassign(topic, partitions));
  }

  public void delete(String name) {
    RemoteFailures.await(
        "delete topic " + name, admin.deleteTopics(List.of(name)).topicNameValues().get(name));
  }

  private static UUID toUuid(org.apache.kafka.common.Uuid id) {
    return new UUID(id.getMostSignificantBits(), id.getLeastSignificantBits());
  }
}
