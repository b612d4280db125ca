package io.floe.consensus.metadata.core;

import static io.floe.consensus.metadata.core.Refusal.Reason.CONFLICT;
import static io.floe.consensus.metadata.core.Refusal.Reason.INVALID_CONFIG;
import static io.floe.consensus.metadata.core.Refusal.Reason.INVALID_NAME;
import static io.floe.consensus.metadata.core.Refusal.Reason.LIMIT_REACHED;
import static io.floe.consensus.metadata.core.Refusal.Reason.UNKNOWN_NODE;
import static io.floe.consensus.metadata.core.Refusal.Reason.UNKNOWN_SEGMENT;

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
import io.floe.model.metadata.MetadataLimits;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.SegmentRecord;
import io.floe.model.metadata.SegmentState;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.pcollections.PSortedMap;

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
        decision instanceof Decision.Accepted
            ? TopicDecision.scheduleTargetProblem(state, command)
            : null;
    return ofTarget != null
        ? refused(INVALID_CONFIG, ofTarget)
        : RewriteCancellations.addedTo(state, decision);
  }

  static Decision decideAtLevel(MetadataState state, MetadataCommand command) {
    return decideAtLevel(state, command, TieringCommandRules.SAFE);
  }

  private static Decision decideAtLevel(
      MetadataState state, MetadataCommand command, TieringCommandRules rules) {
    return switch (command) {
      case FoundCluster found -> found(state, found);
      case RaiseFeatureLevel raise -> FeatureLevelDecision.decide(state, raise);
      case RegisterNode register -> NodeDecision.register(state, register);
      case UnregisterNode unregister -> NodeDecision.unregister(state, unregister.node());
      case CreateTopic create -> TopicDecision.createTopic(state, create);
      case DeleteTopic delete -> TopicDecision.deleteTopic(state, delete);
      case CreatePartitions create -> TopicDecision.createPartitions(state, create);
      case AlterTopicConfigs alter -> TopicDecision.alterConfigs(state, alter);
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
      case SetDraining set -> NodeDecision.setDraining(state, set);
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
      return TopicDecision.unknownTopic("of partition " + command.partition());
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

  private static Decision accepted(MetadataEvent event) {
    return new Decision.Accepted(List.of(event));
  }

  private static Decision refused(Refusal.Reason reason, String message) {
    return new Decision.Refused(new Refusal(reason, message));
  }
}
