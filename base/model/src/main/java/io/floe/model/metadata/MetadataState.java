package io.floe.model.metadata;

import io.floe.model.NodeId;
import io.floe.model.PartitionId;
import io.floe.model.TopicId;
import io.floe.model.mirror.MirrorState;
import io.floe.model.schema.SchemaState;
import io.floe.model.security.SecurityState;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.pcollections.PSortedMap;
import org.pcollections.TreePMap;

/// The metadata of a cluster at one version. Immutable; the next version shares all that did not
/// change, so a lookup or a change costs O(log n) and a reader keeps its version for nothing.
///
/// Thread-safety: immutable.
public final class MetadataState {
  /// Before the first event: no cluster yet.
  public static final MetadataState EMPTY = new MetadataState(new Draft());

  private final @Nullable String clusterId;
  private final long version;
  private final FeatureLevel featureLevel;
  private final PSortedMap<NodeId, NodeRecord> nodes;
  private final PSortedMap<NodeId, NodeLoad> loads;
  private final PSortedMap<String, TopicRecord> topicsByName;
  private final PSortedMap<TopicId, TopicRecord> topicsById;

  /// Names with '.' or '_', by the form in which two of them collide.
  private final PSortedMap<String, String> collisionForms;

  /// Of consumer groups that have any.
  private final PSortedMap<String, PSortedMap<String, String>> groupConfigs;

  private final SecurityState security;
  private final TieringState tiering;
  private final SchemaState schemas;
  private final MirrorState mirrors;
  private final TableState tables;
  private final BrokerSettings brokerSettings;
  private final PSortedMap<String, String> topicDefaults;
  private final long nextSegmentId;
  private final int nextEpoch;
  private final long nextProducerId;
  private final int partitionCount;
  private final int segmentCount;
  private final int takerCount;

  private MetadataState(Draft draft) {
    clusterId = draft.clusterId;
    version = draft.version;
    featureLevel = draft.featureLevel;
    nodes = draft.nodes;
    loads = draft.loads;
    takerCount = draft.takerCount;
    topicsByName = draft.topicsByName;
    topicsById = draft.topicsById;
    collisionForms = draft.collisionForms;
    groupConfigs = draft.groupConfigs;
    security = draft.security;
    tiering = draft.tiering;
    schemas = draft.schemas;
    mirrors = draft.mirrors;
    tables = draft.tables;
    brokerSettings = draft.brokerSettings;
    topicDefaults = draft.topicDefaults;
    nextSegmentId = draft.nextSegmentId;
    nextEpoch = draft.nextEpoch;
    nextProducerId = draft.nextProducerId;
    partitionCount = draft.partitionCount;
    segmentCount = draft.segmentCount;
  }

  /// Whether the cluster has its identity; nothing else is accepted before.
  public boolean isFounded() {
    return clusterId != null;
  }

  /// Errors: `IllegalStateException` before the cluster is founded.
  public String clusterId() {
    if (clusterId == null) {
      throw new IllegalStateException("the cluster is not founded yet");
    }
    return clusterId;
  }

  /// Number of events applied so far.
  public long version() {
    return version;
  }

  /// The formats and rules that the cluster uses.
  public FeatureLevel featureLevel() {
    return featureLevel;
  }

  /// Every topic, in name order.
  public Collection<TopicRecord> topics() {
    return topicsByName.values();
  }

  /// The names of the topics whose compaction begins if the cluster is raised to this level.
  public List<String> topicsToCompactAt(int level) {
    return level >= FeatureLevel.COMPACTION.number()
            && !featureLevel.isAtLeast(FeatureLevel.COMPACTION)
        ? topics().stream().filter(TopicRecord::isCompacted).map(TopicRecord::name).toList()
        : List.of();
  }

  public @Nullable TopicRecord topic(String name) {
    return topicsByName.get(name);
  }

  public @Nullable TopicRecord topic(TopicId id) {
    return topicsById.get(id);
  }

  public @Nullable PartitionRecord partition(PartitionId id) {
    TopicRecord topic = topicsById.get(id.topic());
    return topic == null ? null : topic.partition(id.index());
  }

  /// The configs of a consumer group that were set; most groups have none.
  public PSortedMap<String, String> groupConfigs(String group) {
    return groupConfigs.getOrDefault(group, TreePMap.empty());
  }

  /// Every consumer group that has configs of its own, in name order.
  public Set<String> configuredGroups() {
    return Collections.unmodifiableSet(groupConfigs.keySet());
  }

  /// Users, ACLs and quotas.
  public SecurityState security() {
    return security;
  }

  public TieringState tiering() {
    return tiering;
  }

  public SchemaState schemas() {
    return schemas;
  }

  public MirrorState mirrors() {
    return mirrors;
  }

  public TableState tables() {
    return tables;
  }

  public BrokerSettings brokerSettings() {
    return brokerSettings;
  }

  /// See [BrokerSettings#topicDefaults].
  public PSortedMap<String, String> topicDefaults() {
    return topicDefaults;
  }

  /// Every registered node, in id order.
  public Collection<NodeRecord> nodes() {
    return nodes.values();
  }

  public @Nullable NodeRecord node(NodeId id) {
    return nodes.get(id);
  }

  /// What a node, registered or not, has to do.
  public NodeLoad load(NodeId id) {
    return loads.getOrDefault(id, NodeLoad.NONE);
  }

  /// Every node that has anything to do, in id order.
  public Map<NodeId, NodeLoad> loads() {
    return loads;
  }

  /// Registered nodes that do not drain: to their number replication factors and ack quorums are
  /// lowered, and to no other, whoever is down. At least 1 once a node is registered.
  public int takerCount() {
    return takerCount;
  }

  /// Id of the next segment. A segment with a lower id that is in no chain was deleted, or was
  /// sealed without a record.
  public long nextSegmentId() {
    return nextSegmentId;
  }

  public int nextEpoch() {
    return nextEpoch;
  }

  public long nextProducerId() {
    return nextProducerId;
  }

  public int topicCount() {
    return topicsByName.size();
  }

  public int partitionCount() {
    return partitionCount;
  }

  public int segmentCount() {
    return segmentCount;
  }

  /// The name of a topic that a new one of this name would collide with, or null.
  public @Nullable String collidingName(String name) {
    return TopicNames.canCollide(name) ? collisionForms.get(TopicNames.collisionForm(name)) : null;
  }

  public Draft draft() {
    return new Draft(this);
  }

  /// The next version while it is made: the one place where the indexes are kept in step.
  public static final class Draft {
    public @Nullable String clusterId;
    public long version;
    public FeatureLevel featureLevel = FeatureLevel.INITIAL;
    private PSortedMap<NodeId, NodeRecord> nodes = TreePMap.empty();
    private int takerCount;
    private PSortedMap<NodeId, NodeLoad> loads = TreePMap.empty();

    /// Changes of `loads` that are not in it yet: leaders, open and sealed copies.
    private final TreeMap<NodeId, int[]> loadChanges = new TreeMap<>();

    public long nextSegmentId = 1;
    public int nextEpoch = 1;
    public long nextProducerId;
    public SecurityState security = SecurityState.EMPTY;
    public TieringState tiering = TieringState.NONE;
    public SchemaState schemas = SchemaState.EMPTY;
    public MirrorState mirrors = MirrorState.NONE;
    public TableState tables = TableState.NONE;
    private BrokerSettings brokerSettings = BrokerSettings.EMPTY;
    private PSortedMap<String, String> topicDefaults = TreePMap.empty();
    private PSortedMap<String, TopicRecord> topicsByName = TreePMap.empty();
    private PSortedMap<TopicId, TopicRecord> topicsById = TreePMap.empty();
    private PSortedMap<String, String> collisionForms = TreePMap.empty();
    private PSortedMap<String, PSortedMap<String, String>> groupConfigs = TreePMap.empty();
    private int partitionCount;
    private int segmentCount;

    public Draft() {}

    private Draft(MetadataState state) {
      clusterId = state.clusterId;
      version = state.version;
      featureLevel = state.featureLevel;
      nodes = state.nodes;
      takerCount = state.takerCount;
      loads = state.loads;
      topicsByName = state.topicsByName;
      topicsById = state.topicsById;
      collisionForms = state.collisionForms;
      groupConfigs = state.groupConfigs;
      security = state.security;
      tiering = state.tiering;
      schemas = state.schemas;
      mirrors = state.mirrors;
      tables = state.tables;
      brokerSettings = state.brokerSettings;
      topicDefaults = state.topicDefaults;
      nextSegmentId = state.nextSegmentId;
      nextEpoch = state.nextEpoch;
      nextProducerId = state.nextProducerId;
      partitionCount = state.partitionCount;
      segmentCount = state.segmentCount;
    }

    public @Nullable TopicRecord topic(TopicId id) {
      return topicsById.get(id);
    }

    /// Replaces the configs of a group; with none it is forgotten.
    public void putGroupConfigs(String group, PSortedMap<String, String> configs) {
      groupConfigs =
          configs.isEmpty() ? groupConfigs.minus(group) : groupConfigs.plus(group, configs);
    }

    /// Replaces the broker settings. A topic whose settings change through its defaults gets this
    /// draft's version, so that a trim or a rewrite that was planned by the old ones is refused.
    public void putBrokerSettings(BrokerSettings settings) {
      brokerSettings = settings;
      PSortedMap<String, String> defaults = settings.topicDefaults();
      if (defaults.equals(topicDefaults)) {
        return;
      }
      topicDefaults = defaults;
      for (TopicRecord topic : topicsByName.values()) {
        put(
            new TopicRecord(
                topic.id(),
                topic.name(),
                topic.replicationFactor(),
                topic.configs(),
                topic.partitions(),
                topic.isChangedBy(defaults) ? version : topic.version()));
      }
    }

    public void putNode(NodeRecord node) {
      removeNode(node.id());
      nodes = nodes.plus(node.id(), node);
      takerCount += node.isDraining() ? 0 : 1;
    }

    public void removeNode(NodeId id) {
      NodeRecord node = nodes.get(id);
      if (node != null) {
        nodes = nodes.minus(id);
        takerCount -= node.isDraining() ? 0 : 1;
      }
    }

    public void addTopic(TopicRecord topic) {
      put(topic);
      if (TopicNames.canCollide(topic.name())) {
        collisionForms = collisionForms.plus(TopicNames.collisionForm(topic.name()), topic.name());
      }
      partitionCount += topic.partitions().size();
      count(topic, 1);
    }

    public void removeTopic(TopicRecord topic) {
      topicsByName = topicsByName.minus(topic.name());
      topicsById = topicsById.minus(topic.id());
      if (TopicNames.canCollide(topic.name())) {
        collisionForms = collisionForms.minus(TopicNames.collisionForm(topic.name()));
      }
      partitionCount -= topic.partitions().size();
      count(topic, -1);
    }

    /// Puts a topic that is there already in its changed form. Segments that came, went or changed
    /// are counted by [#count(SegmentRecord, int)].
    ///
    /// @param morePartitions how many partitions it has more than before
    public void replaceTopic(TopicRecord topic, int morePartitions) {
      put(topic);
      partitionCount += morePartitions;
    }

    /// Counts a segment that comes (1) or goes (-1); one that changes goes and comes.
    public void count(SegmentRecord segment, int sign) {
      segmentCount += sign;
      if (segment.state() instanceof SegmentState.Sealed sealed) {
        sealed.replicas().forEach(replica -> load(replica.node())[2] += sign);
      } else {
        load(segment.writer().node())[0] += sign;
        segment.replicas().forEach(replica -> load(replica.node())[1] += sign);
      }
    }

    private int[] load(NodeId node) {
      return loadChanges.computeIfAbsent(node, absent -> new int[3]);
    }

    private void put(TopicRecord changed) {
      TopicRecord topic = changed.withDefaults(topicDefaults);
      topicsByName = topicsByName.plus(topic.name(), topic);
      topicsById = topicsById.plus(topic.id(), topic);
    }

    private void count(TopicRecord topic, int sign) {
      for (PartitionRecord partition : topic.partitions()) {
        for (SegmentRecord segment : partition.chain()) {
          count(segment, sign);
        }
      }
    }

    private void foldLoads() {
      loadChanges.forEach(
          (node, change) -> {
            NodeLoad before = loads.getOrDefault(node, NodeLoad.NONE);
            NodeLoad after =
                new NodeLoad(
                    before.leaders() + change[0],
                    before.openCopies() + change[1],
                    before.sealedCopies() + change[2]);
            loads = after.equals(NodeLoad.NONE) ? loads.minus(node) : loads.plus(node, after);
          });
      loadChanges.clear();
    }

    public MetadataState done() {
      foldLoads();
      return new MetadataState(this);
    }
  }

  /// The first offset of a partition that retention and compaction must leave alone, as far as the
  /// metadata knows, or `Long.MAX_VALUE`. The leader of a schedule partition lowers it.
  public long heldFrom(TopicRecord topic, int partition) {
    return tables().heldFrom(topic, partition);
  }
}
