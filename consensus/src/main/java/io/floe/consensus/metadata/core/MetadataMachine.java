package io.floe.consensus.metadata.core;

import static io.floe.consensus.metadata.core.Refusal.Reason.CONFLICT;
import static io.floe.consensus.metadata.core.Refusal.Reason.INVALID_CONFIG;
import static io.floe.consensus.metadata.core.Refusal.Reason.INVALID_NAME;
import static io.floe.consensus.metadata.core.Refusal.Reason.INVALID_PARTITIONS;
import static io.floe.consensus.metadata.core.Refusal.Reason.INVALID_REPLICATION_FACTOR;
import static io.floe.consensus.metadata.core.Refusal.Reason.LIMIT_REACHED;
import static io.floe.consensus.metadata.core.Refusal.Reason.TOPIC_EXISTS;
import static io.floe.consensus.metadata.core.Refusal.Reason.UNKNOWN_NODE;
import static io.floe.consensus.metadata.core.Refusal.Reason.UNKNOWN_SEGMENT;
import static io.floe.consensus.metadata.core.Refusal.Reason.UNKNOWN_TOPIC;

import io.floe.consensus.metadata.core.MetadataCommand.AllocateProducerIds;
import io.floe.consensus.metadata.core.MetadataCommand.AlterBrokerSettings;
import io.floe.consensus.metadata.core.MetadataCommand.AlterGroupConfigs;
import io.floe.consensus.metadata.core.MetadataCommand.AlterTopicConfigs;
import io.floe.consensus.metadata.core.MetadataCommand.AssignReplicas;
import io.floe.consensus.metadata.core.MetadataCommand.BeginSeal;
import io.floe.consensus.metadata.core.MetadataCommand.BeginSeals;
import io.floe.consensus.metadata.core.MetadataCommand.CancelReassignments;
import io.floe.consensus.metadata.core.MetadataCommand.CompactionCommand;
import io.floe.consensus.metadata.core.MetadataCommand.ConfigChange;
import io.floe.consensus.metadata.core.MetadataCommand.CreatePartitions;
import io.floe.consensus.metadata.core.MetadataCommand.CreateTopic;
import io.floe.consensus.metadata.core.MetadataCommand.DeclareTopicDefaults;
import io.floe.consensus.metadata.core.MetadataCommand.DeleteTopic;
import io.floe.consensus.metadata.core.MetadataCommand.ElectPreferredLeaders;
import io.floe.consensus.metadata.core.MetadataCommand.ForceSeal;
import io.floe.consensus.metadata.core.MetadataCommand.FoundCluster;
import io.floe.consensus.metadata.core.MetadataCommand.GiveUpSegments;
import io.floe.consensus.metadata.core.MetadataCommand.RaiseFeatureLevel;
import io.floe.consensus.metadata.core.MetadataCommand.RegisterNode;
import io.floe.consensus.metadata.core.MetadataCommand.ReplaceReplica;
import io.floe.consensus.metadata.core.MetadataCommand.SealAndOpen;
import io.floe.consensus.metadata.core.MetadataCommand.SecurityCommand;
import io.floe.consensus.metadata.core.MetadataCommand.SetDraining;
import io.floe.consensus.metadata.core.MetadataCommand.TrimPartitions;
import io.floe.consensus.metadata.core.MetadataCommand.UnregisterNode;
import io.floe.model.NodeId;
import io.floe.model.StoreIncarnation;
import io.floe.model.metadata.KeyConfigRules;
import io.floe.model.metadata.MetadataLimits;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.NodeLoad;
import io.floe.model.metadata.NodeRecord;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.ReservedTopic;
import io.floe.model.metadata.ScheduleConfigRules;
import io.floe.model.metadata.ScheduleConfigs;
import io.floe.model.metadata.SegmentRecord;
import io.floe.model.metadata.SegmentState;
import io.floe.model.metadata.TableConfigRules;
import io.floe.model.metadata.TopicConfigRules;
import io.floe.model.metadata.TopicNames;
import io.floe.model.metadata.TopicRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.pcollections.PSortedMap;
import org.pcollections.TreePMap;
import org.pcollections.TreePVector;

/// The metadata state machine: `decide` turns a command into events or a refusal, [MetadataApply]
/// turns state and event into the next state. The host stores the events of a decision, all or
/// none, before it applies them and answers.
///
/// Commands are judged against the newest state by the one who orders them; events were judged
/// already and are only applied. Nothing a command can say is fatal: what does not fit is refused.
///
/// Thread-safety: stateless.
public final class MetadataMachine {
  private MetadataMachine() {}

  public static Decision decide(MetadataState state, MetadataCommand command) {
    return decide(state, command, TieringCommandRules.SAFE);
  }

  public static Decision decide(
      MetadataState state, MetadataCommand command, TieringCommandRules rules) {
    if (command instanceof FoundCluster found) {
      return found(state, found);
    }
    if (!state.isFounded()) {
      return refused(CONFLICT, "the cluster is not founded yet");
    }
    Refusal tooEarly = levelProblem(state, command);
    if (tooEarly != null) {
      return new Decision.Refused(tooEarly);
    }
    Decision decision = decideAtLevel(state, command, rules);
    String ofTarget =
        decision instanceof Decision.Accepted ? scheduleTargetProblem(state, command) : null;
    return ofTarget != null
        ? refused(INVALID_CONFIG, ofTarget)
        : RewriteCancellations.addedTo(state, decision);
  }

  /// A mirror skips this: it may create a schedule topic before its target, which may have grown.
  private static @Nullable String scheduleTargetProblem(
      MetadataState state, MetadataCommand command) {
    if (!(command instanceof CreateTopic create) || state.topic(create.id()) != null) {
      return null;
    }
    String target = ScheduleConfigs.TARGET.valueIn(create.configs()).strip();
    return target.isEmpty()
        ? null
        : ScheduleConfigRules.creationProblem(state, create.name(), target, create.partitions());
  }

  static Decision decideAtLevel(MetadataState state, MetadataCommand command) {
    return decideAtLevel(state, command, TieringCommandRules.SAFE);
  }

  private static Decision decideAtLevel(
      MetadataState state, MetadataCommand command, TieringCommandRules rules) {
    return switch (command) {
      case FoundCluster found -> found(state, found);
      case RaiseFeatureLevel raise -> FeatureLevelDecision.decide(state, raise);
      case RegisterNode register -> register(state, register);
      case UnregisterNode unregister -> unregister(state, unregister.node());
      case CreateTopic create -> createTopic(state, create);
      case DeleteTopic delete -> deleteTopic(state, delete);
      case CreatePartitions create -> createPartitions(state, create);
      case AlterTopicConfigs alter -> alterConfigs(state, alter);
      case AssignReplicas assign -> AssignmentDecision.assign(state, assign);
      case CancelReassignments cancel -> AssignmentDecision.cancel(state, cancel);
      case ElectPreferredLeaders elect -> AssignmentDecision.elect(state, elect);
      case AlterGroupConfigs alter -> alterGroupConfigs(state, alter);
      case AlterBrokerSettings alter -> BrokerSettingsDecision.alter(state, alter);
      case DeclareTopicDefaults declare -> BrokerSettingsDecision.declare(state, declare);
      case SealAndOpen seal -> sealAndOpen(state, seal);
      case BeginSeal begin -> beginSeal(state, begin);
      case BeginSeals begin -> BeginSealDecision.decide(state, begin);
      case ReplaceReplica replace -> ReplaceDecision.decide(state, replace);
      case ForceSeal force -> new SealDecision(state).force(force);
      case GiveUpSegments giveUp -> GiveUpDecision.decide(state, giveUp);
      case TrimPartitions trim -> TrimDecision.decide(state, trim);
      case SetDraining set -> setDraining(state, set);
      case AllocateProducerIds allocate -> allocateProducerIds(state, allocate);
      case SecurityCommand security -> SecurityDecision.decide(state, security);
      case SchemaCommand schemas -> schemas.decide(state);
      case MirrorCommand mirrors -> MirrorDecision.decide(state, mirrors);
      case TableCommand table -> new TableDecision(state).decide(table.change());
      case TieringCommand tiering -> TieringDecision.decide(state, tiering, rules);
      case CompactionCommand compaction -> CompactionDecision.decide(state, compaction);
    };
  }

  /// Why the cluster's feature level does not allow a command in its log, or null. A proposer asks
  /// first, because an older node stops at an entry that it cannot read, even a refused one.
  public static @Nullable Refusal levelProblem(MetadataState state, MetadataCommand command) {
    if (command instanceof FoundCluster || command instanceof RaiseFeatureLevel) {
      return null;
    }
    String problem = state.featureLevel().problem(CommandCodec.levelOf(command), "this request");
    return problem == null ? null : new Refusal(INVALID_CONFIG, problem);
  }

  /// The next state. See [MetadataApply].
  public static MetadataState apply(MetadataState state, MetadataEvent event) {
    return MetadataApply.apply(state, event);
  }

  private static Decision found(MetadataState state, FoundCluster command) {
    String id = command.clusterId();
    if (state.isFounded()) {
      return refused(CONFLICT, "the cluster is founded already, as " + state.clusterId());
    }
    if (!id.matches("[A-Za-z0-9_-]{1," + MetadataLimits.CLUSTER_ID_LENGTH_MAX + "}")) {
      return refused(
          INVALID_NAME,
          "cluster id must be 1 to "
              + MetadataLimits.CLUSTER_ID_LENGTH_MAX
              + " of A-Z, a-z, 0-9, '_' and '-'");
    }
    MetadataEvent founded = new MetadataEvent.ClusterFounded(id);
    return state.featureLevel().isAtLeast(command.level())
        ? accepted(founded)
        : new Decision.Accepted(
            List.of(founded, new MetadataEvent.FeatureLevelRaised(command.level())));
  }

  private static Decision register(MetadataState state, RegisterNode command) {
    NodeRecord asked = command.node();
    NodeRecord known = state.node(asked.id());
    // A node knows nothing of its draining, and a restart or a wiped disk does not end it.
    NodeRecord node = known == null ? asked : asked.withDraining(known.isDraining());
    if (node.equals(known)) {
      return new Decision.Accepted(List.of());
    }
    if (known != null && node.equals(known.withNamedListeners(node.namedListeners()))) {
      // A running process adds its listeners once the level allows them. A repetition of its first
      // registration must not take them away again.
      return node.namedListeners().isEmpty()
          ? new Decision.Accepted(List.of())
          : accepted(new MetadataEvent.NodeRegistered(node));
    }
    if (known == null && state.nodes().size() >= MetadataLimits.NODES_MAX) {
      return refused(LIMIT_REACHED, "the cluster has " + MetadataLimits.NODES_MAX + " nodes");
    }
    StoreIncarnation former = command.former();
    if (known != null
        && former != null
        && !known.store().equals(former)
        && !known.store().equals(node.store())) {
      return refused(
          CONFLICT,
          "node "
              + node.id()
              + " is registered with store "
              + known.store()
              + " by now, not with "
              + former);
    }
    if (known != null
        && known.store().equals(node.store())
        && known.process().value() >= node.process().value()) {
      return refused(
          CONFLICT,
          "node "
              + node.id()
              + " is registered with process incarnation "
              + known.process()
              + ", which is not older than "
              + node.process());
    }
    for (NodeRecord other : state.nodes()) {
      if (!other.id().equals(node.id()) && other.store().equals(node.store())) {
        // A copied data directory: its copies would count twice in a quorum.
        return refused(
            CONFLICT, "store " + node.store() + " is registered already, by node " + other.id());
      }
    }
    return accepted(new MetadataEvent.NodeRegistered(node));
  }

  private static Decision unregister(MetadataState state, NodeId id) {
    NodeRecord node = state.node(id);
    if (node == null) {
      return refused(UNKNOWN_NODE, "node " + id + " is not registered");
    }
    if (isLastTaker(state, node) && state.nodes().size() > 1) {
      return refused(CONFLICT, "node " + id + " is the last that does not drain");
    }
    if (!holdsAnything(state, id)) {
      return accepted(new MetadataEvent.NodeUnregistered(id));
    }
    for (TopicRecord topic : state.topics()) {
      for (PartitionRecord partition : topic.partitions()) {
        for (SegmentRecord segment : partition.chain()) {
          if (holds(segment, id)) {
            return refused(
                CONFLICT,
                "node "
                    + id
                    + " holds segment "
                    + segment.id()
                    + " of topic "
                    + topic.name()
                    + ", partition "
                    + partition.index()
                    + ": drain the node first, or delete the topic; where this was the only copy,"
                    + " 'floe doctor' says what can be done");
          }
        }
      }
    }
    return accepted(new MetadataEvent.NodeUnregistered(id));
  }

  private static boolean isLastTaker(MetadataState state, NodeRecord node) {
    return !node.isDraining() && state.takerCount() == 1;
  }

  private static Decision setDraining(MetadataState state, SetDraining command) {
    NodeRecord node = state.node(command.node());
    if (node == null) {
      return refused(UNKNOWN_NODE, "node " + command.node() + " is not registered");
    }
    if (node.isDraining() == command.isDraining()) {
      return new Decision.Accepted(List.of());
    }
    return isLastTaker(state, node)
        ? refused(
            CONFLICT,
            "node " + node.id() + " is the last that does not drain; its copies could go nowhere")
        : accepted(new MetadataEvent.NodeDrainingSet(node.id(), command.isDraining()));
  }

  /// Whether a segment is written or held by the node.
  static boolean holdsAnything(MetadataState state, NodeId node) {
    return !state.load(node).equals(NodeLoad.NONE);
  }

  private static boolean holds(SegmentRecord segment, NodeId node) {
    if (segment.state() instanceof SegmentState.Sealed sealed) {
      return sealed.replicas().stream().anyMatch(replica -> replica.node().equals(node));
    }
    return segment.writer().node().equals(node)
        || segment.replicas().stream().anyMatch(replica -> replica.node().equals(node));
  }

  private static Decision createTopic(MetadataState state, CreateTopic command) {
    String problem = TopicNames.problem(command.name());
    if (problem != null) {
      return refused(INVALID_NAME, problem);
    }
    if (state.topic(command.name()) != null) {
      return refused(TOPIC_EXISTS, "topic " + command.name() + " exists already");
    }
    ReservedTopic reserved = ReservedTopic.blockedBy(command.name());
    if (reserved != null
        && state.featureLevel().isAtLeast(reserved.level())
        && ReservedTopic.of(command.id()) != reserved) {
      return refused(
          INVALID_NAME,
          "topic name "
              + command.name()
              + " is reserved: the cluster creates "
              + reserved.topicName()
              + " itself on first need");
    }
    if (state.topic(command.id()) != null) {
      return refused(CONFLICT, "topic id " + command.id() + " is taken");
    }
    String colliding = state.collidingName(command.name());
    if (colliding != null) {
      return refused(
          INVALID_NAME,
          "topic "
              + command.name()
              + " collides with the existing topic "
              + colliding
              + ": names that differ only in '.' and '_' are one name to metric systems");
    }
    Refusal partitions = partitionsProblem(state, command.partitions(), 0);
    if (partitions != null) {
      return new Decision.Refused(partitions);
    }
    Refusal factor = replicationFactorProblem(command.replicationFactor());
    if (factor != null) {
      return new Decision.Refused(factor);
    }
    if (state.nodes().isEmpty()) {
      return refused(INVALID_REPLICATION_FACTOR, "no node is registered yet");
    }
    TopicConfigRules rules = TopicConfigRules.at(state.featureLevel());
    TreeMap<String, String> configs = new TreeMap<>();
    for (Map.Entry<String, String> config : command.configs().entrySet()) {
      String configProblem = rules.problem(config.getKey(), config.getValue());
      if (configProblem != null) {
        return refused(INVALID_CONFIG, configProblem);
      }
      configs.put(config.getKey(), rules.normalized(config.getKey(), config.getValue()));
    }
    ScheduleConfigRules.pin(configs);
    KeyConfigRules.pin(configs);
    TopicRecord topic =
        new TopicRecord(
                command.id(),
                command.name(),
                command.replicationFactor(),
                TreePMap.from(configs),
                TreePVector.empty(),
                0)
            .withDefaults(state.topicDefaults());
    String combination = rules.combinationProblem(topic);
    if (combination == null) {
      combination = TableConfigRules.sizeProblem(topic, command.partitions());
    }
    if (combination == null) {
      combination = KeyConfigRules.sizeProblem(topic, command.partitions());
    }
    if (combination != null) {
      return refused(INVALID_CONFIG, combination);
    }
    List<List<NodeId>> assigned = command.placing().assigned();
    Refusal assignment =
        AssignmentDecision.problemOfNew(state, topic, command.partitions(), assigned);
    if (assignment != null) {
      return new Decision.Refused(assignment);
    }
    return AssignmentDecision.created(
        MetadataEvent.TopicCreated.of(
            command,
            configs,
            new Placement(state, command.placing()).firstSegments(topic, command.partitions())),
        topic,
        assigned);
  }

  private static @Nullable Refusal replicationFactorProblem(int factor) {
    return factor < 1 || factor > MetadataLimits.REPLICATION_FACTOR_MAX
        ? new Refusal(
            INVALID_REPLICATION_FACTOR,
            "replication factor "
                + factor
                + " is not 1 to "
                + MetadataLimits.REPLICATION_FACTOR_MAX)
        : null;
  }

  private static Decision deleteTopic(MetadataState state, DeleteTopic command) {
    return state.topic(command.id()) == null
        ? unknownTopic(command.id().toString())
        : accepted(new MetadataEvent.TopicDeleted(command.id()));
  }

  private static Decision createPartitions(MetadataState state, CreatePartitions command) {
    TopicRecord topic = state.topic(command.id());
    if (topic == null) {
      return unknownTopic(command.id().toString());
    }
    int present = topic.partitions().size();
    if (command.expectedPartitions() != present) {
      return refused(
          CONFLICT,
          "topic "
              + topic.name()
              + " has "
              + present
              + " partitions, not "
              + command.expectedPartitions());
    }
    if (command.partitions() <= present) {
      return refused(
          INVALID_PARTITIONS,
          "topic "
              + topic.name()
              + " has "
              + present
              + " partitions; "
              + command.partitions()
              + " is not more");
    }
    String ofTable = TableConfigRules.growthProblem(state.tables(), topic, command.partitions());
    String ofFeature = ofTable != null ? ofTable : ScheduleConfigRules.growthProblem(topic);
    if (ofFeature == null) {
      ofFeature = KeyConfigRules.growthProblem(topic);
    }
    if (ofFeature != null) {
      return refused(INVALID_PARTITIONS, ofFeature);
    }
    Refusal problem = partitionsProblem(state, command.partitions(), present);
    int count = command.partitions() - present;
    List<List<NodeId>> assigned = command.placing().assigned();
    if (problem == null) {
      problem = AssignmentDecision.problemOfNew(state, topic, count, assigned);
    }
    if (problem != null) {
      return new Decision.Refused(problem);
    }
    return AssignmentDecision.created(
        new MetadataEvent.PartitionsCreated(
            topic.id(),
            present,
            new Placement(state, command.placing()).firstSegments(topic, count)),
        topic,
        assigned);
  }

  private static @Nullable Refusal partitionsProblem(
      MetadataState state, int partitions, int present) {
    if (partitions < 1 || partitions > MetadataLimits.TOPIC_PARTITIONS_MAX) {
      return new Refusal(
          INVALID_PARTITIONS,
          "number of partitions "
              + partitions
              + " is not 1 to "
              + MetadataLimits.TOPIC_PARTITIONS_MAX);
    }
    int more = partitions - present;
    if (more > MetadataLimits.CLUSTER_PARTITIONS_MAX - state.partitionCount()) {
      return new Refusal(
          LIMIT_REACHED,
          "the cluster has "
              + state.partitionCount()
              + " partitions; "
              + more
              + " more exceed its limit of "
              + MetadataLimits.CLUSTER_PARTITIONS_MAX);
    }
    if (more > Integer.MAX_VALUE - state.nextEpoch()) {
      return new Refusal(LIMIT_REACHED, "all epochs are used up");
    }
    return null;
  }

  private static Decision alterConfigs(MetadataState state, AlterTopicConfigs command) {
    TopicRecord topic = state.topic(command.id());
    if (topic == null) {
      return unknownTopic(command.id().toString());
    }
    if (command.expectedVersion() != -1 && command.expectedVersion() != topic.version()) {
      return refused(
          CONFLICT,
          "topic "
              + topic.name()
              + " is at version "
              + topic.version()
              + ", not "
              + command.expectedVersion());
    }
    Integer factor = command.replicationFactor();
    Refusal factorProblem = factor == null ? null : replicationFactorProblem(factor);
    if (factorProblem != null) {
      return new Decision.Refused(factorProblem);
    }
    TopicConfigRules rules = TopicConfigRules.at(state.featureLevel());
    TreeSet<String> names = new TreeSet<>();
    List<ConfigChange> changes = new ArrayList<>();
    TopicRecord altered = MetadataApply.withReplicationFactor(topic, factor);
    for (ConfigChange change : command.changes()) {
      String value = change.value();
      String problem = rules.problem(change.name(), value == null ? "" : value);
      if (rules.named(change.name()) == null || (value != null && problem != null)) {
        return refused(INVALID_CONFIG, String.valueOf(problem));
      }
      if (!names.add(change.name())) {
        return refused(INVALID_CONFIG, "topic config " + change.name() + " is changed twice");
      }
      ConfigChange normalized =
          new ConfigChange(
              change.name(), value == null ? null : rules.normalized(change.name(), value));
      TopicRecord next = MetadataApply.withConfig(altered, normalized);
      if (!next.configs().equals(altered.configs())) {
        changes.add(normalized);
        altered = next;
      }
    }
    String combination = ScheduleConfigRules.changeProblem(state, topic, altered);
    if (combination == null) {
      combination = KeyConfigRules.changeProblem(topic, altered);
    }
    if (combination == null) {
      combination = rules.combinationProblem(altered);
    }
    if (combination == null) {
      combination = TableConfigRules.changeProblem(state.tables(), altered);
    }
    if (combination != null) {
      return refused(INVALID_CONFIG, combination);
    }
    boolean isFactorNew = altered.replicationFactor() != topic.replicationFactor();
    if (changes.isEmpty() && !isFactorNew) {
      return new Decision.Accepted(List.of());
    }
    MetadataEvent event =
        new MetadataEvent.TopicConfigsAltered(topic.id(), changes, isFactorNew ? factor : null);
    return topic.isTiered() && !altered.isTiered()
        ? TieringDecision.disable(state, topic, altered, event)
        : accepted(event);
  }

  private static Decision alterGroupConfigs(MetadataState state, AlterGroupConfigs command) {
    String group = command.group();
    if (group.isEmpty() || group.length() > MetadataLimits.GROUP_TEXT_LENGTH_MAX) {
      return refused(
          INVALID_NAME,
          "a group id has 1 to "
              + MetadataLimits.GROUP_TEXT_LENGTH_MAX
              + " characters, not "
              + group.length());
    }
    for (ConfigChange change : command.changes()) {
      String value = change.value();
      if (change.name().isEmpty()
          || change.name().length() > MetadataLimits.GROUP_TEXT_LENGTH_MAX
          || (value != null && value.length() > MetadataLimits.CONFIG_VALUE_LENGTH_MAX)) {
        return refused(INVALID_CONFIG, "a config of a group has an empty name, or is too long");
      }
    }
    PSortedMap<String, String> before = state.groupConfigs(group);
    PSortedMap<String, String> after = MetadataApply.withChanges(before, command.changes());
    if (after.size() > MetadataLimits.GROUP_CONFIGS_MAX) {
      return refused(
          LIMIT_REACHED, "a group has at most " + MetadataLimits.GROUP_CONFIGS_MAX + " configs");
    }
    if (before.isEmpty()
        && !after.isEmpty()
        && state.configuredGroups().size() >= MetadataLimits.CONFIGURED_GROUPS_MAX) {
      return refused(
          LIMIT_REACHED,
          MetadataLimits.CONFIGURED_GROUPS_MAX + " groups have configs of their own already");
    }
    return after.equals(before)
        ? new Decision.Accepted(List.of())
        : accepted(new MetadataEvent.GroupConfigsAltered(group, command.changes()));
  }

  private static Decision sealAndOpen(MetadataState state, SealAndOpen command) {
    int count = command.items().size();
    if (count < 1 || count > MetadataLimits.SEAL_ITEMS_MAX) {
      return refused(
          LIMIT_REACHED,
          "a seal of " + count + " segments is not 1 to " + MetadataLimits.SEAL_ITEMS_MAX);
    }
    SealDecision decision = new SealDecision(state);
    command.items().forEach(decision::add);
    return decision.done();
  }

  private static Decision beginSeal(MetadataState state, BeginSeal command) {
    PartitionRecord partition = state.partition(command.partition());
    if (partition == null) {
      return unknownTopic("of partition " + command.partition());
    }
    SegmentRecord last = partition.last();
    if (!last.id().equals(command.segment())) {
      return refused(
          UNKNOWN_SEGMENT,
          "segment " + command.segment() + " is not the last of partition " + command.partition());
    }
    if (state.node(command.sealer()) == null) {
      return refused(UNKNOWN_NODE, "sealer " + command.sealer() + " is not registered");
    }
    long attempt =
        switch (last.state()) {
          case SegmentState.Open open -> 1;
          case SegmentState.Sealing sealing -> sealing.attempt() + 1;
          case SegmentState.Sealed sealed -> 0;
        };
    return attempt == 0
        ? refused(CONFLICT, "segment " + last.id() + " is sealed")
        : accepted(
            new MetadataEvent.SegmentSealingBegun(
                command.partition(), last.id(), attempt, command.sealer()));
  }

  private static Decision allocateProducerIds(MetadataState state, AllocateProducerIds command) {
    if (state.node(command.node()) == null) {
      return refused(UNKNOWN_NODE, "node " + command.node() + " is not registered");
    }
    if (command.count() < 1 || command.count() > MetadataLimits.PRODUCER_ID_BLOCK_MAX) {
      return refused(
          LIMIT_REACHED,
          "a block of "
              + command.count()
              + " producer ids is not 1 to "
              + MetadataLimits.PRODUCER_ID_BLOCK_MAX);
    }
    if (command.count() > Long.MAX_VALUE - state.nextProducerId()) {
      return refused(LIMIT_REACHED, "all producer ids are used up");
    }
    return accepted(
        new MetadataEvent.ProducerIdsAllocated(
            command.node(), state.nextProducerId(), command.count()));
  }

  private static Decision unknownTopic(String topic) {
    return refused(UNKNOWN_TOPIC, "topic " + topic + " does not exist");
  }

  private static Decision accepted(MetadataEvent event) {
    return new Decision.Accepted(List.of(event));
  }

  private static Decision refused(Refusal.Reason reason, String message) {
    return new Decision.Refused(new Refusal(reason, message));
  }
}
