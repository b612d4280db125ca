package io.floe.actors.admin;

import static java.util.concurrent.CompletableFuture.completedStage;

import io.floe.api.Caller;
import io.floe.api.admin.AdminResult;
import io.floe.api.admin.AdminResult.Reason;
import io.floe.api.admin.ConfigUpdate;
import io.floe.api.admin.TieringAdmin;
import io.floe.api.admin.TopicChange;
import io.floe.api.admin.TopicSpec;
import io.floe.api.table.TableMetadataLog;
import io.floe.api.table.TableTarget;
import io.floe.consensus.metadata.core.CommandResult;
import io.floe.consensus.metadata.core.Decision;
import io.floe.consensus.metadata.core.MetadataCommand;
import io.floe.consensus.metadata.core.MetadataEvent;
import io.floe.consensus.metadata.core.MetadataMachine;
import io.floe.consensus.metadata.core.MirrorCommand;
import io.floe.consensus.metadata.core.Refusal;
import io.floe.consensus.metadata.core.TableCommand;
import io.floe.consensus.placement.LivenessView;
import io.floe.consensus.placement.MinInsyncPolicy;
import io.floe.model.NodeId;
import io.floe.model.TopicId;
import io.floe.model.metadata.BrokerSettingRules;
import io.floe.model.metadata.FeatureLevel;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.MirrorSettings;
import io.floe.model.metadata.NodeRecord;
import io.floe.model.metadata.ReplicationThrottle;
import io.floe.model.metadata.ReservedTopic;
import io.floe.model.metadata.TableConfigs;
import io.floe.model.metadata.TopicConfig;
import io.floe.model.metadata.TopicConfigNames;
import io.floe.model.metadata.TopicConfigRules;
import io.floe.model.metadata.TopicConfigs;
import io.floe.model.metadata.TopicNames;
import io.floe.model.metadata.TopicRecord;
import io.floe.model.mirror.MirrorChange;
import io.floe.model.mirror.MirrorTopic;
import io.floe.model.table.TableChange;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/// Turns admin operations into metadata commands, and validates or proposes them.
///
/// Rules that depend on the caller, on liveness or on the version of this node are applied here.
/// The state machine cannot apply them: every node must decide a committed command in the same way.
final class MetadataChanges implements TableMetadataLog {
  private static final String INTERNAL_TOPIC =
      "the topic is internal: groups or transactions depend on it as it is";

  private final NodeView node;
  private final MetadataQuorum quorum;
  private final boolean hasObjectStore;
  private final QueueDurability queues;
  private volatile TableMetadataLog.Preflight preflight =
      (_, _) -> completedStage(Optional.of("this node has no table service (floe-tables)"));

  MetadataChanges(
      NodeView node, MetadataQuorum quorum, boolean hasObjectStore, QueueDurability queues) {
    this.queues = queues;
    this.hasObjectStore = hasObjectStore;
    this.node = node;
    this.quorum = quorum;
  }

  CompletionStage<AdminResult> createTopic(Caller caller, TopicSpec topic, boolean validateOnly) {
    if (TopicNames.isInternal(topic.id(), topic.name()) && !caller.equals(Caller.NODE)) {
      return refused(Reason.INVALID_NAME, "the cluster creates this topic itself on first need");
    }
    ReservedTopic reserved = ReservedTopic.of(topic.id());
    if (reserved != null) {
      FeatureLevel level = node.metadata().get().featureLevel();
      String tooEarly = level.problem(reserved.level(), "topic " + topic.name());
      if (tooEarly != null) {
        return refused(Reason.INVALID_REQUEST, tooEarly);
      }
    }
    for (Map.Entry<String, String> setting : topic.configs().entrySet()) {
      String noStore = storeProblem(setting.getKey(), setting.getValue());
      if (noStore != null) {
        return refused(Reason.INVALID_CONFIG, noStore);
      }
    }
    var create =
        new MetadataCommand.CreateTopic(
            topic.id(),
            topic.name(),
            topic.partitions(),
            topic.replicationFactor(),
            new TreeMap<>(topic.configs()),
            MetadataCommand.Placing.SPREAD.preferring(topic.assignment()));
    Refusal refusal =
        topic.isFactorExplicit() ? MinInsyncPolicy.refusal(node.metadata().get(), create) : null;
    if (refusal != null) {
      return completedStage(result(refusal));
    }
    TableTarget table = TableTarget.of(topic.configs());
    return table.enables(null)
        ? enableTable(create, topic.name(), table, validateOnly)
        : run(create, validateOnly);
  }

  CompletionStage<AdminResult> deleteTopic(TopicId id, boolean validateOnly) {
    TopicRecord topic = node.metadata().get().topic(id);
    return topic != null && topic.isInternal()
        ? refused(Reason.INVALID_REQUEST, INTERNAL_TOPIC)
        : run(new MetadataCommand.DeleteTopic(id), validateOnly);
  }

  CompletionStage<AdminResult> addPartitions(
      TopicId id, int total, List<List<NodeId>> assignment, boolean validateOnly) {
    TopicRecord topic = node.metadata().get().topic(id);
    if (topic == null) {
      return refused(Reason.UNKNOWN_TOPIC, "there is no such topic");
    }
    if (topic.isInternal()) {
      return refused(Reason.INVALID_REQUEST, INTERNAL_TOPIC);
    }
    MirrorTopic mirrored = node.metadata().get().mirrors().mirrored(id);
    if (mirrored != null) {
      return refused(Reason.MIRRORED, mirrored.refusal("get more partitions than its source"));
    }
    int now = topic.partitions().size();
    return total <= now
        ? refused(
            Reason.INVALID_PARTITIONS,
            "the topic has " + now + " partitions; " + total + " are not more")
        : run(
            new MetadataCommand.CreatePartitions(
                id, now, total, MetadataCommand.Placing.SPREAD.preferring(assignment)),
            validateOnly);
  }

  CompletionStage<AdminResult> alterTopic(TopicChange change, boolean validateOnly) {
    String minInsync = TopicConfigs.MIN_INSYNC_REPLICAS.name();
    Set<String> changeable =
        Set.of(
            minInsync,
            ReplicationThrottle.LEADER.replicas().name(),
            ReplicationThrottle.FOLLOWER.replicas().name());
    if (ReservedTopic.of(change.topic()) != null
        && change.configs().stream().anyMatch(update -> !changeable.contains(update.name()))) {
      return refused(
          Reason.INVALID_CONFIG,
          "the topic is internal: only its replication factor, its throttled replicas and "
              + minInsync
              + " can change");
    }
    MirrorTopic mirrored = node.metadata().get().mirrors().mirrored(change.topic());
    TopicRecord topic = node.metadata().get().topic(change.topic());
    for (ConfigUpdate update : change.configs()) {
      if (mirrored != null
          && topic != null
          && MirrorSettings.isLocked(update.name())
          && !Objects.equals(update.value(), topic.configs().get(update.name()))) {
        return refused(Reason.MIRRORED, mirrored.refusal("change " + update.name()));
      }
    }
    for (ConfigUpdate update : change.configs()) {
      String noStore = storeProblem(update.name(), update.value());
      if (noStore != null) {
        return refused(Reason.INVALID_CONFIG, noStore);
      }
    }
    var alter =
        new MetadataCommand.AlterTopicConfigs(
            change.topic(),
            change.expectedVersion(),
            changes(change.configs()),
            change.replicationFactor());
    Refusal refusal = MinInsyncPolicy.refusal(node.metadata().get(), alter);
    if (refusal != null) {
      return completedStage(result(refusal));
    }
    TableTarget table = TableTarget.of(topic, change.configs());
    if (table.enables(topic)) {
      return topic == null
          ? refused(Reason.UNKNOWN_TOPIC, "there is no such topic")
          : enableTable(alter, topic.name(), table, validateOnly);
    }
    return queues.alterTopic(node.metadata().get(), change, () -> run(alter, validateOnly));
  }

  /// Validates the command first, so that the preflight sees only valid names.
  private CompletionStage<AdminResult> enableTable(
      MetadataCommand command, String topic, TableTarget table, boolean validateOnly) {
    if (MetadataMachine.decide(node.metadata().get(), command)
        instanceof Decision.Refused refused) {
      return completedStage(result(explained(command, refused.refusal())));
    }
    return preflight
        .problem(topic, table.catalog())
        .thenCompose(
            problem ->
                problem.isPresent()
                    ? refused(
                        Reason.INVALID_CONFIG,
                        "floe.table=" + table.mode() + " is refused: " + problem.get())
                    : run(command, validateOnly));
  }

  CompletionStage<AdminResult> assignReplicas(
      TopicId id,
      Map<Integer, List<NodeId>> replicas,
      @Nullable Integer factor,
      boolean validateOnly) {
    var resize =
        new MetadataCommand.AlterTopicConfigs(id, TopicChange.ANY_VERSION, List.of(), factor);
    Refusal refusal = MinInsyncPolicy.refusal(node.metadata().get(), resize);
    return refusal == null
        ? run(new MetadataCommand.AssignReplicas(id, new TreeMap<>(replicas), factor), validateOnly)
        : completedStage(result(refusal));
  }

  CompletionStage<AdminResult> cancelReassignments(
      TopicId id, Set<Integer> partitions, boolean validateOnly) {
    return run(new MetadataCommand.CancelReassignments(id, List.copyOf(partitions)), validateOnly);
  }

  CompletionStage<AdminResult> electPreferredLeaders(
      TopicId id, Set<Integer> partitions, boolean validateOnly) {
    return run(
        new MetadataCommand.ElectPreferredLeaders(id, List.copyOf(partitions)), validateOnly);
  }

  CompletionStage<AdminResult> alterGroupConfigs(
      String group, List<ConfigUpdate> updates, boolean validateOnly) {
    return run(new MetadataCommand.AlterGroupConfigs(group, changes(updates)), validateOnly);
  }

  CompletionStage<AdminResult> alterBrokerSettings(
      @Nullable NodeId target, List<ConfigUpdate> updates, boolean validateOnly) {
    FeatureLevel level = node.metadata().get().featureLevel();
    // Checked and normalized here too, because the codec cannot write text of any length.
    List<MetadataCommand.ConfigChange> changes = new ArrayList<>();
    for (ConfigUpdate update : updates) {
      String name = update.name();
      String value = update.value();
      String problem = BrokerSettingRules.nameProblem(name, target != null);
      if (problem == null) {
        problem = level.problem(FeatureLevel.CLUSTER_SETTINGS, "changing " + name);
      }
      if (problem == null && BrokerSettingRules.isTooNew(level, name)) {
        if (value == null) {
          continue; // AlterConfigs deletes every name that this release knows.
        }
        problem = level.problem(BrokerSettingRules.levelOfName(name), name);
      }
      if (problem == null && value != null) {
        problem = BrokerSettingRules.valueProblem(level, name, value);
      }
      if (problem == null) {
        problem = storeProblem(name, value);
      }
      if (problem != null) {
        return refused(Reason.INVALID_CONFIG, problem + BrokerSettingRules.suggestion(name));
      }
      changes.add(
          new MetadataCommand.ConfigChange(
              name, value == null ? null : BrokerSettingRules.normalized(level, name, value)));
    }
    var alter = new MetadataCommand.AlterBrokerSettings(target, changes);
    return target == null
        ? queues.alterDefaults(node.metadata().get(), updates, () -> run(alter, validateOnly))
        : run(alter, validateOnly);
  }

  CompletionStage<AdminResult> setDraining(
      NodeId target, boolean isDraining, boolean validateOnly) {
    return run(new MetadataCommand.SetDraining(target, isDraining), validateOnly);
  }

  CompletionStage<AdminResult> changeMirrors(MirrorChange change, boolean validateOnly) {
    String tooEarly =
        node.metadata().get().featureLevel().problem(FeatureLevel.MIRRORS, "a mirror");
    boolean places =
        change instanceof MirrorChange.AddTopic || change instanceof MirrorChange.AddPartitions;
    return tooEarly == null
        ? run(new MirrorCommand(change, places ? avoided() : List.of()), validateOnly)
        : refused(Reason.INVALID_REQUEST, tooEarly);
  }

  @Override
  public CompletionStage<AdminResult> change(TableChange change, boolean validateOnly) {
    return run(new TableCommand(change), validateOnly);
  }

  @Override
  public void providePreflight(Preflight provided) {
    preflight = provided;
  }

  /// Null unless the setting needs the object store that this node lacks.
  private @Nullable String storeProblem(String name, @Nullable String value) {
    if (hasObjectStore || value == null) {
      return null;
    }
    if (name.equals(TopicConfigs.REMOTE_STORAGE_ENABLE.name())
        && Boolean.parseBoolean(value.strip())) {
      return "remote.storage.enable=true needs tiered storage, but " + TieringAdmin.NOT_CONFIGURED;
    }
    return name.equals(TopicConfigs.FLOE_TRANSIT.name())
            && value.strip().equals(TopicConfigs.THROUGH_STORE)
        ? "floe.transit=store is refused, because " + TieringAdmin.NOT_CONFIGURED
        : null;
  }

  private static List<MetadataCommand.ConfigChange> changes(List<ConfigUpdate> updates) {
    return updates.stream()
        .map(update -> new MetadataCommand.ConfigChange(update.name(), update.value()))
        .toList();
  }

  private CompletionStage<AdminResult> run(MetadataCommand command, boolean validateOnly) {
    if (validateOnly) {
      return completedStage(
          MetadataMachine.decide(node.metadata().get(), command) instanceof Decision.Refused refused
              ? result(explained(command, refused.refusal()))
              : AdminResult.DONE);
    }
    return submit(command)
        .thenApply(
            reply ->
                reply instanceof CommandResult.Refused refused
                    ? result(explained(command, refused.refusal()))
                    : AdminResult.DONE);
  }

  /// Says so if only the cluster's feature level stands in the way of a topic's settings. The state
  /// machine cannot: its refusals are those of the release that defined the level.
  private Refusal explained(MetadataCommand command, Refusal refusal) {
    MetadataState state = node.metadata().get();
    String tiering = TopicConfigs.REMOTE_STORAGE_ENABLE.name();
    if (refusal.message().contains(tiering + "=")
        && !state.featureLevel().isAtLeast(FeatureLevel.TIERING)) {
      return new Refusal(
          refusal.reason(),
          String.valueOf(state.featureLevel().problem(FeatureLevel.TIERING, tiering)));
    }
    String needsLevel = settingLevelProblem(state.featureLevel(), command, refusal);
    if (needsLevel != null) {
      return new Refusal(refusal.reason(), needsLevel);
    }
    String tooEarly =
        state.featureLevel().problem(FeatureLevel.TOPIC_SETTINGS, refusal.message() + "; that");
    boolean isOfSettings =
        refusal.reason() == Refusal.Reason.INVALID_CONFIG
            && MetadataMachine.levelProblem(state, command) == null;
    if (tooEarly == null || !isOfSettings) {
      return refusal;
    }
    MetadataState raised =
        MetadataMachine.apply(
            state, new MetadataEvent.FeatureLevelRaised(FeatureLevel.TOPIC_SETTINGS));
    return MetadataMachine.decide(raised, command) instanceof Decision.Refused still
        ? still.refusal()
        : new Refusal(refusal.reason(), tooEarly);
  }

  /// Names the level that a setting needs, if the command was refused because the cluster's level
  /// lacks that setting; otherwise null. [FeatureLevel#TOPIC_SETTINGS] also changed the valid
  /// values, so [#explained] covers that level by deciding the command again.
  private static @Nullable String settingLevelProblem(
      FeatureLevel level, MetadataCommand command, Refusal refusal) {
    TopicConfigRules rules = TopicConfigRules.at(level);
    for (String name : topicSettingNames(command)) {
      // A name with text after a space, as from "floe.table =append", gets the same answer.
      TopicConfig config = TopicConfigRules.highest().named(name.split(" ", 2)[0]);
      if (config != null
          && !FeatureLevel.TOPIC_SETTINGS.isAtLeast(config.level())
          && refusal.message().equals(rules.problem(name, ""))) {
        return level.problem(config.level(), config.name());
      }
    }
    return null;
  }

  private static Collection<String> topicSettingNames(MetadataCommand command) {
    return switch (command) {
      case MetadataCommand.CreateTopic create -> create.configs().keySet();
      case MetadataCommand.AlterTopicConfigs alter ->
          alter.changes().stream().map(MetadataCommand.ConfigChange::name).toList();
      case MirrorCommand(MirrorChange.AddTopic add, _) -> add.configs().keySet();
      case MirrorCommand(MirrorChange.Configure configure, _) -> configure.configs().keySet();
      default -> List.of();
    };
  }

  CompletionStage<CommandResult> submit(MetadataCommand command) {
    return switch (command) {
      case MetadataCommand.CreateTopic create -> submitEverywhere(placed(create));
      case MetadataCommand.CreatePartitions create -> submitEverywhere(placed(create));
      case MetadataCommand.DeleteTopic _,
          MetadataCommand.AlterBrokerSettings _,
          MetadataCommand.AssignReplicas _,
          MetadataCommand.CancelReassignments _ ->
          submitEverywhere(command);
      case MirrorCommand(MirrorChange change, _) when isAskedByOperator(change) ->
          submitEverywhere(command);
      case MetadataCommand.AlterTopicConfigs alter
          when alter.changes().stream().anyMatch(each -> TableConfigs.contains(each.name())) ->
          submitEverywhere(command);
      case TableCommand(TableChange change) when !(change instanceof TableChange.Commit) ->
          submitEverywhere(command);
      default -> quorum.submit(command);
    };
  }

  private static boolean isAskedByOperator(MirrorChange change) {
    return switch (change) {
      case MirrorChange.Create _,
          MirrorChange.Alter _,
          MirrorChange.SetPaused _,
          MirrorChange.Delete _,
          MirrorChange.Fence _,
          MirrorChange.Promote _ ->
          true;
      default -> false;
    };
  }

  /// Also waits until the live nodes have applied the command, because the client may ask any of
  /// them next.
  private CompletionStage<CommandResult> submitEverywhere(MetadataCommand command) {
    return quorum
        .submit(command)
        .thenCompose(
            reply ->
                reply instanceof CommandResult.Applied applied
                    ? quorum
                        .awaitApplied(applied.version(), node.liveness().live())
                        .handle((_, _) -> reply)
                    : completedStage(reply));
  }

  private MetadataCommand placed(MetadataCommand.CreateTopic create) {
    List<NodeId> avoided = avoided();
    return avoided.isEmpty()
        ? create
        : new MetadataCommand.CreateTopic(
            create.id(),
            create.name(),
            create.partitions(),
            create.replicationFactor(),
            create.configs(),
            MetadataCommand.Placing.avoiding(avoided).preferring(create.placing().assigned()));
  }

  private MetadataCommand placed(MetadataCommand.CreatePartitions create) {
    List<NodeId> avoided = avoided();
    return avoided.isEmpty()
        ? create
        : new MetadataCommand.CreatePartitions(
            create.id(),
            create.expectedPartitions(),
            create.partitions(),
            MetadataCommand.Placing.avoiding(avoided).preferring(create.placing().assigned()));
  }

  /// The nodes that new partitions avoid if there are enough others. While some nodes are down, the
  /// deprioritized ones are needed too.
  private List<NodeId> avoided() {
    LivenessView placement = node.placement().get();
    List<NodeId> down =
        node.metadata().get().nodes().stream()
            .map(NodeRecord::id)
            .filter(node.isLive().negate())
            .toList();
    return down.isEmpty() && placement != null ? List.copyOf(placement.deprioritized()) : down;
  }

  private static CompletionStage<AdminResult> refused(Reason reason, String message) {
    return completedStage(new AdminResult.Refused(reason, message));
  }

  private static AdminResult result(Refusal refusal) {
    return new AdminResult.Refused(
        reason(refusal), TopicConfigNames.withSuggestion(refusal.message()));
  }

  static Reason reason(Refusal refusal) {
    return switch (refusal.reason()) {
      case INVALID_NAME -> Reason.INVALID_NAME;
      case INVALID_PARTITIONS -> Reason.INVALID_PARTITIONS;
      case INVALID_REPLICATION_FACTOR -> Reason.INVALID_REPLICATION_FACTOR;
      case INVALID_CONFIG -> Reason.INVALID_CONFIG;
      case TOPIC_EXISTS -> Reason.TOPIC_EXISTS;
      case UNKNOWN_TOPIC -> Reason.UNKNOWN_TOPIC;
      case UNKNOWN_SEGMENT -> Reason.UNKNOWN_SEGMENT;
      case UNKNOWN_NODE -> Reason.UNKNOWN_NODE;
      case CONFLICT -> Reason.CONFLICT;
      case LIMIT_REACHED -> Reason.LIMIT_REACHED;
      case INVALID_ASSIGNMENT -> Reason.INVALID_ASSIGNMENT;
      case NOT_STORED -> Reason.NOT_STORED;
      case UNKNOWN_USER -> Reason.UNKNOWN_USER;
      case USER_EXISTS -> Reason.USER_EXISTS;
    };
  }
}
