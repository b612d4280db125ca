package io.floe.consensus.node;

import io.floe.consensus.metadata.core.Decision;
import io.floe.consensus.metadata.core.MetadataCommand;
import io.floe.consensus.metadata.core.MetadataCommand.DeclareTopicDefaults;
import io.floe.consensus.metadata.core.MetadataCommand.RegisterNode;
import io.floe.consensus.metadata.core.MetadataCommand.SealAndOpenItem;
import io.floe.consensus.metadata.core.MetadataEvent;
import io.floe.consensus.metadata.core.MetadataMachine;
import io.floe.consensus.metadata.core.Refusal;
import io.floe.consensus.replication.core.StartupRecovery;
import io.floe.model.ProcessIncarnation;
import io.floe.model.SegmentId;
import io.floe.model.metadata.BrokerSettingRules;
import io.floe.model.metadata.BrokerSettings;
import io.floe.model.metadata.FeatureLevel;
import io.floe.model.metadata.KafkaEndpoint;
import io.floe.model.metadata.MetadataLimits;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.NodeRecord;
import io.floe.model.metadata.ReplicaId;
import io.floe.model.metadata.TopicConfig;
import io.floe.model.metadata.TopicConfigRules;
import io.floe.model.metadata.WriterId;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Takes a node from its recovered metadata to the point where it serves, and from then on checks
/// that it is still the registered incarnation.
///
/// ```
///   RECOVERING ─▶ FOUNDING ─▶ OPENING ─▶ REGISTERING ─▶ DECLARING ─▶ SEALING ─▶ SERVING
///        └── already founded ───▲
/// ```
///
/// DECLARING states the topic defaults of the node's configuration, so that retention never runs by
/// an outdated value of its file. It is skipped if that would change nothing.
///
/// Any phase can end in STOPPED. The [StartupRecovery] is planned only after the registration is
/// applied, because the metadata is then newer than anything the previous incarnation knew. It is
/// planned again if one of its seals is refused because the partition has changed since: a delayed
/// roll or another sealer came first, or the topic was deleted.
///
/// Thread-safety: none. Source: `docs/internals/replication-actors.md`.
public final class NodeStartup {

  /// What the store holds when the node starts.
  ///
  /// @param recovered the segments without a footer
  /// @param held all segments
  /// @param lastStart the last incarnation that started on this copy of the store; null if unknown
  public record Store(
      ReplicaId replica,
      List<StartupRecovery.Recovered> recovered,
      List<SegmentId> held,
      @Nullable ProcessIncarnation lastStart) {
    public Store(
        ReplicaId replica, List<StartupRecovery.Recovered> recovered, List<SegmentId> held) {
      this(replica, recovered, held, null);
    }
  }

  /// The outputs of the startup. No effect may call the startup.
  public interface Effects {
    /// Proposes a command; answered by [NodeStartup#answered] after its entry is applied.
    void propose(MetadataCommand command);

    /// Opens the data plane for this incarnation; answered by [NodeStartup#opened].
    void openDataPlane(ProcessIncarnation incarnation);

    /// Logs an error that an operator must see.
    void report(String problem);

    /// Starts the node's components, which finish and delete replicas as the plan says.
    void serve(WriterId self, StartupRecovery plan);

    /// Stops a node that cannot start.
    void fail(String reason);

    /// Stops a node that serves, so that it starts again as a new incarnation.
    void rejoin(String reason);
  }

  /// Each phase holds what the later ones need.
  private sealed interface Phase {}

  private record Recovering() implements Phase {}

  private record Founding(Store store) implements Phase {}

  private record Opening(Store store) implements Phase {}

  private record Registering(Store store, RegisterNode proposed) implements Phase {}

  private record Declaring(Store store, NodeRecord self) implements Phase {}

  /// The plan's seals from index `from` up to `to` were proposed last.
  private record Sealing(Store store, NodeRecord self, StartupRecovery plan, int from, int to)
      implements Phase {}

  private record Serving(NodeRecord self) implements Phase {}

  private record Stopped() implements Phase {}

  private static final FeatureLevel LISTENERS_LEVEL = FeatureLevel.TOPIC_SETTINGS;
  private static final FeatureLevel DEFAULTS_LEVEL = FeatureLevel.CLUSTER_SETTINGS;

  private final NodeRules rules;
  private final Effects effects;
  private Phase phase = new Recovering();
  private MetadataState metadata = MetadataState.EMPTY;

  /// Of this incarnation. They are registered as soon as the feature level allows them.
  private List<KafkaEndpoint> namedListeners = List.of();

  private final SortedMap<String, String> topicDefaults;

  /// An incarnation declares once. Otherwise nodes that spell one value differently would never
  /// stop.
  private boolean hasDeclared;

  /// How many defaults wait for a higher feature level. The node declares again when fewer do.
  private int postponedDefaults;

  /// What a serving node has proposed and not yet seen answered.
  private @Nullable MetadataCommand proposedLate;

  /// For a node whose configuration has no topic defaults.
  public NodeStartup(NodeRules rules, Effects effects) {
    this(rules, new TreeMap<>(), effects);
  }

  /// @param topicDefaults from the node's configuration, by broker names
  public NodeStartup(NodeRules rules, SortedMap<String, String> topicDefaults, Effects effects) {
    this.rules = rules;
    this.topicDefaults = topicDefaults;
    this.effects = effects;
  }

  /// The metadata as this node has applied it.
  public MetadataState metadata() {
    return metadata;
  }

  /// The metadata has caught up with the quorum.
  ///
  /// @param clusterId the cluster that the data directory belongs to
  public void recovered(MetadataState state, String clusterId, Store store) {
    metadata = state;
    if (!state.isFounded()) {
      phase = new Founding(store);
      effects.propose(new MetadataCommand.FoundCluster(clusterId));
    } else if (state.clusterId().equals(clusterId)) {
      open(store);
    } else {
      fail(
          "the metadata belongs to cluster "
              + state.clusterId()
              + " but the data directory to cluster "
              + clusterId);
    }
  }

  /// The data plane is open.
  ///
  /// @param self this incarnation and its addresses
  public void opened(NodeRecord self) {
    if (phase instanceof Opening opening) {
      namedListeners = self.namedListeners();
      String problem =
          metadata.featureLevel().problem(LISTENERS_LEVEL, "advertising " + namedListeners);
      if (problem != null && !namedListeners.isEmpty()) {
        effects.report(problem + "; until then clients of these listeners find no brokers");
      }
      register(opening.store(), problem == null ? self : self.withNamedListeners(List.of()));
    }
  }

  /// Entries were applied.
  public void applied(MetadataState state) {
    metadata = state;
    if (phase instanceof Serving(NodeRecord self)) {
      NodeRecord registered = state.node(self.id());
      if (registered != null
          && !(registered.writer().equals(self.writer())
              && registered.replica().equals(self.replica()))) {
        // Most likely a second process has this node's id.
        rejoin("another incarnation of this node has registered");
      }
    }
    followLevel();
  }

  /// Proposes what the feature level did not allow when the node registered.
  private void followLevel() {
    if (!(phase instanceof Serving(NodeRecord self)) || proposedLate != null) {
      return;
    }
    NodeRecord registered = metadata.node(self.id());
    boolean lacksListeners =
        registered != null
            && registered.namedListeners().isEmpty()
            && !namedListeners.isEmpty()
            && metadata.featureLevel().isAtLeast(LISTENERS_LEVEL);
    proposedLate =
        lacksListeners ? registration(self.withNamedListeners(namedListeners)) : declaration(self);
    if (proposedLate != null) {
      effects.propose(proposedLate);
    }
  }

  /// The declaration of the topic defaults if it is due, or null.
  private @Nullable MetadataCommand declaration(NodeRecord self) {
    TreeMap<String, String> known = new TreeMap<>(topicDefaults);
    known.keySet().removeIf(name -> levelProblem(name) != null);
    int postponed = topicDefaults.size() - known.size();
    hasDeclared &= postponed >= postponedDefaults;
    postponedDefaults = postponed;
    if (hasDeclared || !metadata.featureLevel().isAtLeast(DEFAULTS_LEVEL)) {
      return null;
    }
    var declare = new DeclareTopicDefaults(self.writer(), known);
    // It is refused only if this process is no longer the registered one, which ends it anyway.
    hasDeclared =
        !(MetadataMachine.decide(metadata, declare) instanceof Decision.Accepted accepted)
            || accepted.events().isEmpty();
    return hasDeclared ? null : declare;
  }

  /// Why a default must wait for a higher feature level, or null. The configuration was checked at
  /// the highest level, so a value can be refused here only because of the cluster's level.
  private @Nullable String levelProblem(String name) {
    FeatureLevel level = metadata.featureLevel();
    String problem = level.problem(BrokerSettingRules.levelOfName(name), "the default " + name);
    return problem != null || !level.isAtLeast(DEFAULTS_LEVEL)
        ? problem
        : BrokerSettingRules.valueProblem(level, name, topicDefaults.getOrDefault(name, ""));
  }

  private void declare(Store store, NodeRecord self) {
    String problem = metadata.featureLevel().problem(DEFAULTS_LEVEL, "floe.topic-defaults");
    if (problem != null && !topicDefaults.isEmpty()) {
      effects.report(problem + "; until then topics keep the built-in defaults");
    }
    for (String name : topicDefaults.keySet()) {
      String ofDefault = levelProblem(name);
      if (ofDefault != null) {
        effects.report(ofDefault);
      }
    }
    MetadataCommand declaration = declaration(self);
    if (declaration == null) {
      declared(store, self);
    } else {
      phase = new Declaring(store, self);
      effects.propose(declaration);
    }
  }

  /// Reports the defaults that stay in force although this node's configuration lacks them.
  private void declared(Store store, NodeRecord self) {
    Map<String, String> own = BrokerSettings.asTopicSettings(topicDefaults);
    Map<String, String> inForce =
        BrokerSettings.asTopicSettings(metadata.brokerSettings().fileDefaults());
    for (TopicConfig config : TopicConfigRules.highest().all()) {
      String name = config.name();
      if (!own.containsKey(name) && BrokerSettingRules.keepsMoreThanBuiltIn(config, inForce)) {
        effects.report(
            ("floe.topic-defaults lacks %s. The cluster keeps %s from an earlier start, because"
                    + " the built-in %s would remove records. Set the value that you want")
                .formatted(name, config.valueIn(inForce), config.defaultValue()));
      }
    }
    plan(store, self);
  }

  /// The last proposal got no answer in time.
  public void unanswered(String cause) {
    if (phase instanceof Serving) {
      proposedLate = null;
      followLevel();
    } else {
      fail("the metadata log did not answer: " + cause);
    }
  }

  /// A snapshot replaced the metadata. The components of a serving node follow single entries and
  /// cannot skip any.
  public void replaced(MetadataState state) {
    metadata = state;
    if (phase instanceof Serving) {
      rejoin("this node fell so far behind that it received a metadata snapshot");
    }
  }

  /// The answer to the last proposal.
  public void answered(Decision decision) {
    Refusal refusal = decision instanceof Decision.Refused refused ? refused.refusal() : null;
    switch (phase) {
      case Founding founding -> {
        // A refusal is harmless if another node founded the cluster first.
        if (refusal == null || metadata.isFounded()) {
          open(founding.store());
        } else {
          fail(refusal.message());
        }
      }
      case Registering(Store store, RegisterNode proposed) -> {
        if (refusal == null) {
          declare(store, proposed.node());
        } else if (registration(proposed.node()).equals(proposed)) {
          fail(refusal.message());
        } else {
          register(store, proposed.node()); // A previous store's registration came in between.
        }
      }
      case Declaring(Store store, NodeRecord self) -> {
        hasDeclared = true;
        if (refusal == null) {
          declared(store, self);
        } else {
          fail(refusal.message());
        }
      }
      case Sealing sealing -> {
        if (refusal != null && isStillPlanned(sealing)) {
          fail(refusal.message());
        } else if (refusal != null || isPartlyRefused(decision)) {
          plan(sealing.store(), sealing.self());
        } else {
          sealNext(sealing);
        }
      }
      case Serving _ -> {
        boolean wasDeclaration = proposedLate instanceof DeclareTopicDefaults;
        proposedLate = null;
        // After a refusal, such as by a full metadata log, the next entry retries.
        if (refusal == null) {
          hasDeclared |= wasDeclaration;
          followLevel();
        }
      }
      case Recovering _, Opening _, Stopped _ -> {}
    }
  }

  private void open(Store store) {
    NodeRecord previous = metadata.node(store.replica().node());
    if (previous != null && isOlderCopy(store, previous)) {
      // It would take the records that it lacks for never acknowledged, and let a seal cut them.
      fail(
          ("the data directory is an older copy: it last ran as incarnation %s of node %s, but the"
                  + " cluster knows incarnation %s. Use the current copy. If it is lost, empty all"
                  + " of the node's directories and let the cluster re-replicate")
              .formatted(store.lastStart(), previous.id(), previous.process()));
      return;
    }
    phase = new Opening(store);
    effects.openDataPlane(
        previous == null ? new ProcessIncarnation(1) : rules.nextIncarnation(previous.process()));
  }

  /// Below the level, an earlier release may have run on this copy without recording its start.
  private boolean isOlderCopy(Store store, NodeRecord registered) {
    ProcessIncarnation lastStart = store.lastStart();
    return lastStart != null
        && metadata.featureLevel().isAtLeast(FeatureLevel.RELEASE_0_4)
        && registered.replica().equals(store.replica())
        && registered.process().value() > lastStart.value();
  }

  private RegisterNode registration(NodeRecord self) {
    return RegisterNode.over(metadata.node(self.id()), self);
  }

  private void register(Store store, NodeRecord self) {
    RegisterNode command = registration(self);
    phase = new Registering(store, command);
    effects.propose(command);
  }

  private StartupRecovery currentPlan(Store store, NodeRecord self) {
    return StartupRecovery.plan(
        metadata,
        self.writer(),
        store.replica(),
        store.recovered(),
        store.held(),
        rules.keepsPendingOutputs());
  }

  private void plan(Store store, NodeRecord self) {
    StartupRecovery plan = currentPlan(store, self);
    plan.troubles().forEach(effects::report);
    if (plan.unheardOf().isEmpty()) {
      sealNext(new Sealing(store, self, plan, 0, 0));
    } else {
      fail(
          "the store holds segments "
              + plan.unheardOf()
              + " but the metadata ends before segment "
              + metadata.nextSegmentId()
              + ": the metadata was wiped or set back; put it back, or start with an empty data"
              + " directory");
    }
  }

  private void sealNext(Sealing sealing) {
    List<SealAndOpenItem> items = sealing.plan().toSeal();
    int from = sealing.to();
    if (from == items.size()) {
      phase = new Serving(sealing.self());
      effects.serve(sealing.self().writer(), sealing.plan());
      followLevel();
    } else {
      int to = Math.min(items.size(), from + MetadataLimits.SEALS_PER_ENTRY);
      phase = new Sealing(sealing.store(), sealing.self(), sealing.plan(), from, to);
      effects.propose(new MetadataCommand.SealAndOpen(items.subList(from, to)));
    }
  }

  /// Whether a new plan would repeat the first seal of a refused command, which is the one that the
  /// refusal describes.
  private boolean isStillPlanned(Sealing refused) {
    SealAndOpenItem first = refused.plan().toSeal().get(refused.from());
    return currentPlan(refused.store(), refused.self()).toSeal().contains(first);
  }

  private static boolean isPartlyRefused(Decision decision) {
    return decision instanceof Decision.Accepted accepted
        && accepted.events().stream()
            .anyMatch(
                event ->
                    event instanceof MetadataEvent.SegmentsSealedAndOpened sealed
                        && !sealed.refused().isEmpty());
  }

  private void fail(String reason) {
    phase = new Stopped();
    effects.fail(reason);
  }

  private void rejoin(String reason) {
    phase = new Stopped();
    effects.rejoin(reason);
  }
}
