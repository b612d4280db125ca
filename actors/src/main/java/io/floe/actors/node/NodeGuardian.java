package io.floe.actors.node;

import io.floe.actors.log.LogService;
import io.floe.actors.metadata.AppliedEntry;
import io.floe.actors.metadata.MetadataProtocol;
import io.floe.actors.metadata.MetadataProtocol.Notice;
import io.floe.actors.metadata.MetadataProtocol.Outcome;
import io.floe.actors.metadata.MetadataSettings;
import io.floe.actors.metadata.RaftActor;
import io.floe.actors.metrics.CrashSignals;
import io.floe.actors.metrics.QuorumMetrics;
import io.floe.actors.partition.PartitionDirectory;
import io.floe.actors.partition.Partitions;
import io.floe.actors.replication.DataPlane;
import io.floe.actors.replication.ScrubSettings;
import io.floe.actors.tiering.TieringSettings;
import io.floe.api.jobs.Jobs;
import io.floe.consensus.BrokenInvariant;
import io.floe.consensus.metadata.core.ClusterUse;
import io.floe.consensus.metadata.core.CommandResult;
import io.floe.consensus.metadata.core.Decision;
import io.floe.consensus.metadata.core.MetadataCommand;
import io.floe.consensus.metadata.quorum.Claim;
import io.floe.consensus.node.HandOver;
import io.floe.consensus.node.NodeRules;
import io.floe.consensus.node.NodeStartup;
import io.floe.consensus.placement.LivenessView;
import io.floe.consensus.replication.core.StartupRecovery;
import io.floe.consensus.replication.core.WriterSettings;
import io.floe.model.NodeId;
import io.floe.model.ProcessIncarnation;
import io.floe.model.metadata.KafkaEndpoint;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.NodeRecord;
import io.floe.model.metadata.ReplicaId;
import io.floe.model.metadata.WriterId;
import io.floe.storage.OffsetRange;
import io.floe.storage.RecoveredSegment;
import io.floe.storage.SegmentStore;
import io.floe.transport.TransportException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.ChildFailed;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.Signal;
import org.apache.pekko.actor.typed.Terminated;
import org.apache.pekko.actor.typed.javadsl.AbstractMatchingBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.jspecify.annotations.Nullable;

/// The root actor of a node. It runs the [NodeStartup], then passes each metadata entry to the
/// [NodeComponents] before it answers the entry's proposer.
///
/// The node stops when any part fails permanently: a metadata log that cannot write, a store that
/// cannot sync, or an actor that throws.
final class NodeGuardian extends AbstractMatchingBehavior<NodeGuardian.Command> {
  private static final Duration ENTRY_TIMEOUT = Duration.ofSeconds(60);

  /// What the node's root is told.
  sealed interface Command
      permits Noticed,
          PlaneStarted,
          Answered,
          Fatal,
          ClusterWatcher.Changed,
          ClusterWatcher.Check,
          ClusterWatcher.JoinStep,
          ClusterWatcher.CrashSignal,
          NodeComponents.Request,
          NodeShutdown.Step {}

  private record Noticed(Notice notice) implements Command {}

  /// The data plane has opened, or has failed to.
  private record PlaneStarted(
      ProcessIncarnation incarnation, @Nullable DataPlane plane, @Nullable Throwable failure)
      implements Command {}

  private record Answered(@Nullable Outcome outcome, @Nullable Throwable failure)
      implements Command {}

  /// A part of the node has failed permanently.
  record Fatal(Throwable cause) implements Command {}

  /// Records an incarnation in the data directory, and opens the data plane for it.
  @FunctionalInterface
  interface PlaneStarter {
    DataPlane start(
        String clusterId, ProcessIncarnation process, int peers, Consumer<Throwable> onFailed)
        throws TransportException, IOException;
  }

  /// What a node is made of before its actors start.
  ///
  /// @param data the advertised address of the data plane; port 0 = the one that it binds
  /// @param rack failure domain of the node, or null
  /// @param topicDefaults from the node's configuration, by broker names
  /// @param lastStart see [LastStart]
  /// @param directory of the partitions that it will serve
  /// @param retentionInterval between two looks at what is old enough to go
  /// @param diskStallMax a disk that takes nothing for so long counts as failed
  /// @param plane gets the data plane, for whoever closes the node
  /// @param ready completed when the node serves, or with what kept it from it
  record Parts(
      IdentityFile identity,
      Function<HostPort, MetadataSettings> metadata,
      HostPort kafka,
      List<KafkaEndpoint> namedListeners,
      HostPort data,
      @Nullable String rack,
      SortedMap<String, String> topicDefaults,
      SegmentStore store,
      Jobs jobs,
      @Nullable ProcessIncarnation lastStart,
      PlaneStarter planes,
      Duration goneAfter,
      long repairBytesPerSecond,
      Duration retentionInterval,
      Duration metricsRefreshInterval,
      ScrubSettings scrub,
      Path keysDirectory,
      DataPlaneHolder plane,
      long pendingBytesMax,
      WriterSettings writerSettings,
      Duration diskStallMax,
      @Nullable TieringSettings tiering,
      PartitionDirectory directory,
      CompletableFuture<LogService> ready,
      CompletableFuture<Throwable> failed) {}

  /// Before the node id in the role that says which node a member of the Pekko cluster is.
  static final String ROLE = "node-";

  private final Parts parts;
  private final ClusterWatcher cluster;
  private final NodeShutdown shutdown;
  private final ActorRef<MetadataProtocol> metadataLog;
  private final NodeStartup startup;

  private @Nullable NodeComponents components;
  private final AtomicReference<@Nullable LivenessView> livenessView = new AtomicReference<>();
  private final AtomicBoolean isMetadataAnswering = new AtomicBoolean(true);
  private final QuorumMetrics quorumMetrics = new QuorumMetrics();
  private final CrashSignals crashSignals = new CrashSignals();
  private final ClaimFindings claims = new ClaimFindings(System::nanoTime);

  /// Whether a client has changed the metadata since the node began to serve.
  private boolean isUsed;

  private boolean hasFailed;

  private NodeGuardian(ActorContext<Command> context, Parts parts) {
    super(context);
    context.setLoggerName(NodeGuardian.class);
    this.parts = parts;
    this.startup = new NodeStartup(NodeRules.SAFE, parts.topicDefaults(), new StartupEffects());
    this.cluster = new ClusterWatcher(context, parts.identity(), parts.jobs());
    this.metadataLog =
        context.spawn(
            RaftActor.create(
                parts.metadata().apply(cluster.address()),
                parts.identity(),
                context.messageAdapter(Notice.class, Noticed::new),
                isMetadataAnswering::set,
                livenessView::get,
                quorumMetrics),
            RaftActor.actorName());
    context.watch(metadataLog);
    this.shutdown = new NodeShutdown(context, metadataLog);
    cluster.checkJoin(metadataLog);
  }

  static Behavior<Command> create(Parts parts) {
    return Behaviors.setup(context -> new NodeGuardian(context, parts));
  }

  @Override
  public Behavior<Command> onMessage(Command command) {
    try {
      handle(command);
    } catch (RuntimeException | BrokenInvariant e) {
      // An uncaught failure would end the actor system without telling its owner the cause.
      onFatal(e);
    }
    return hasFailed ? Behaviors.stopped() : this;
  }

  private void handle(Command command) {
    switch (command) {
      case Noticed noticed -> onNotice(noticed.notice());
      case PlaneStarted started -> onPlaneStarted(started);
      case Answered answered -> onAnswered(answered);
      case ClusterWatcher.Changed changed -> onClusterChanged(changed);
      case ClusterWatcher.Check check -> onClusterCheck(check);
      case ClusterWatcher.JoinStep join -> cluster.onJoinStep(join.step());
      case ClusterWatcher.CrashSignal signal -> onCrashSignal(signal.node());
      case NodeComponents.Request request -> Objects.requireNonNull(components).handle(request);
      case NodeShutdown.Step step -> onShutdownStep(step);
      case Fatal fatal -> onFatal(fatal.cause());
    }
  }

  @Override
  public Behavior<Command> onSignal(Signal signal) {
    if (signal instanceof PostStop) {
      cluster.stop();
      if (components != null) {
        components.stop();
      }
    } else if (signal instanceof Terminated terminated) {
      Throwable cause = terminated instanceof ChildFailed failed ? failed.getCause() : null;
      if (terminated.getRef().path().equals(metadataLog.path())) {
        onFatal(new IllegalStateException("the metadata log failed: " + cause, cause));
      } else if (cause != null) {
        onFatal(cause); // Without a cause it is the router of a partition that has left.
      }
    }
    return hasFailed ? Behaviors.stopped() : this;
  }

  private void onNotice(Notice notice) {
    switch (notice) {
      case Notice.Recovered recovered -> onRecovered(recovered.state());
      case Notice.Applied applied -> onApplied(applied.entries());
      case Notice.ConfirmationDue due ->
          due.peer().tell(due.confirmation(), org.apache.pekko.actor.ActorRef.noSender());
      case Notice.Replaced replaced -> startup.replaced(replaced.state());
      case Notice.Failed failed -> onFatal(new NodeStartException(failed.message()));
      case Notice.Superseded superseded -> onSuperseded(superseded.claim());
      case Notice.Claimed claimed -> claims.claimed(claimed.claim());
    }
  }

  /// Every change passes this actor before it is acknowledged.
  private void onSuperseded(Claim claim) {
    if (!isUsed) {
      parts.identity().markUnused();
      onFatal(
          new NodeRejoinException(
              "this node is a member of cluster %s and has lost its disk; it gives up the new, unused cluster"
                  .formatted(claim.clusterId())));
    } else {
      String own = Objects.requireNonNull(parts.identity().clusterId());
      onFatal(new NodeStartException(ClaimFile.refusal(claim, own)));
    }
  }

  private void onRecovered(MetadataState state) {
    SegmentStore store = parts.store();
    startup.recovered(
        state,
        Objects.requireNonNull(parts.identity().clusterId()),
        new NodeStartup.Store(
            new ReplicaId(parts.identity().nodeId(), store.incarnation()),
            store.recovered().stream().map(NodeGuardian::recovered).toList(),
            store.segments(),
            parts.lastStart()));
  }

  private static StartupRecovery.Recovered recovered(RecoveredSegment segment) {
    return new StartupRecovery.Recovered(
        segment.spec().id(),
        segment.endOffset(),
        segment.digest(),
        offsets(segment.inDoubt()),
        segment.damaged().stream().map(NodeGuardian::offsets).toList());
  }

  private static StartupRecovery.Offsets offsets(OffsetRange range) {
    return new StartupRecovery.Offsets(range.from(), range.to());
  }

  private void onApplied(List<AppliedEntry> entries) {
    if (components != null) {
      components.applied(entries);
      MetadataState before = startup.metadata();
      for (AppliedEntry entry : entries) {
        isUsed = isUsed || ClusterUse.isUse(before, entry.events());
        before = entry.state();
      }
    }
    for (AppliedEntry entry : entries) {
      if (entry.replyTo() != null) {
        entry.replyTo().tell(entry.outcome());
      }
    }
    TopicDefaultsLog.applied(startup.metadata(), entries.getLast().state());
    startup.applied(entries.getLast().state());
  }

  private void onPlaneStarted(PlaneStarted started) {
    DataPlane plane = started.plane();
    if (plane == null) {
      Throwable cause = Objects.requireNonNull(started.failure());
      while (cause instanceof CompletionException && cause.getCause() != null) {
        cause = cause.getCause();
      }
      onFatal(new NodeStartException(String.valueOf(cause.getMessage()), cause));
      return;
    }
    startup.opened(
        new NodeRecord(
            parts.identity().nodeId(),
            parts.store().incarnation(),
            started.incarnation(),
            parts.kafka().host(),
            parts.kafka().port(),
            parts.rack(),
            parts.data().host(),
            parts.data().port() == 0 ? plane.address().port() : parts.data().port(),
            false,
            parts.namedListeners()));
  }

  /// The other registered nodes, or the other seeds while not all of them have registered.
  private int expectedPeers() {
    NodeId self = parts.identity().nodeId();
    long registered =
        startup.metadata().nodes().stream().filter(node -> !node.id().equals(self)).count();
    // A seed on this machine may be listed under both spellings.
    UnaryOperator<String> spelling = address -> address.replaceFirst("^localhost:", "127.0.0.1:");
    String own = spelling.apply(cluster.address().toString());
    long seeds =
        parts.metadata().apply(cluster.address()).seeds().stream()
            .map(spelling)
            .filter(seed -> !seed.equals(own))
            .distinct()
            .count();
    return (int) Math.max(registered, seeds);
  }

  private void onAnswered(Answered answered) {
    Outcome outcome = answered.outcome();
    if (outcome == null) {
      startup.unanswered(String.valueOf(answered.failure()));
    } else if (outcome.reply() instanceof CommandResult.Refused refused) {
      startup.answered(new Decision.Refused(refused.refusal()));
    } else {
      startup.answered(new Decision.Accepted(outcome.events()));
    }
  }

  private void onClusterChanged(ClusterWatcher.Changed changed) {
    cluster.onChanged(changed, metadataLog);
    if (components != null) {
      components.reachable(cluster.reachableNodes());
    }
  }

  private void onClusterCheck(ClusterWatcher.Check check) {
    switch (check) {
      case JOIN -> cluster.checkJoin(metadataLog);
      case ISLAND ->
          cluster.checkIsland(
              startup.metadata(),
              Objects.requireNonNull(components)::isConnected,
              System.nanoTime());
    }
  }

  private void onCrashSignal(NodeId node) {
    metadataLog.tell(new MetadataProtocol.CrashSignal(node));
    if (components != null) {
      components.crashSignal(node);
    }
    crashSignals.count();
    getContext()
        .getLog()
        .atWarn()
        .addKeyValue("peer", node)
        .log("crash signal: a peer closed its connection and refuses a new one");
  }

  private void onShutdownStep(NodeShutdown.Step step) {
    shutdown.handle(step, components == null ? null : serving(components));
  }

  private NodeShutdown.Serving serving(NodeComponents node) {
    return new NodeShutdown.Serving(
        node.partitions(),
        node.self(),
        new HandOver.Check(
            Objects.requireNonNull(livenessView.get()).with(startup.metadata()),
            cluster.reachableNodes(),
            StopNotices.received(parts.plane().get()),
            isMetadataAnswering.get(),
            node.partitions().misdirectedAppends(),
            System.nanoTime()));
  }

  private void onFatal(Throwable cause) {
    hasFailed = true;
    getContext()
        .getLog()
        .atError()
        .addKeyValue("node", parts.identity().nodeId())
        .addKeyValue("cause", cause.toString())
        .log("the node stops");
    parts.ready().completeExceptionally(cause);
    parts.failed().complete(cause);
  }

  private final class StartupEffects implements NodeStartup.Effects {
    @Override
    public void propose(MetadataCommand command) {
      getContext()
          .ask(
              Outcome.class,
              metadataLog,
              ENTRY_TIMEOUT,
              (ActorRef<Outcome> replyTo) -> new MetadataProtocol.Submit(command, replyTo),
              (outcome, failure) -> new Answered(outcome, failure));
    }

    @Override
    public void openDataPlane(ProcessIncarnation incarnation) {
      String clusterId = Objects.requireNonNull(parts.identity().clusterId());
      ActorRef<Command> self = getContext().getSelf();
      int peers = expectedPeers();
      // A store with several directories puts new segments into the first one until it has recorded
      // the others. If a full disk prevents that, the next change of the metadata tries again.
      CompletableFuture<Void> formatRaised =
          parts
              .store()
              .raiseJournalFormat(Partitions.journalFormat(startup.metadata().featureLevel()))
              .toCompletableFuture()
              .exceptionally(_ -> null);
      getContext()
          .pipeToSelf(
              formatRaised.thenApplyAsync(
                  _ -> {
                    try {
                      DataPlane plane =
                          parts
                              .planes()
                              .start(
                                  clusterId,
                                  incarnation,
                                  peers,
                                  cause -> self.tell(new Fatal(cause)));
                      // Recorded here, because this actor may stop before it gets the result.
                      parts.plane().opened(plane);
                      return plane;
                    } catch (TransportException | IOException e) {
                      throw new CompletionException(e);
                    }
                  },
                  getContext().getSystem().dispatchers().lookup(DispatcherSelector.blocking())),
              (plane, failure) -> new PlaneStarted(incarnation, plane, failure));
    }

    @Override
    public void report(String problem) {
      getContext().getLog().error(problem);
    }

    @Override
    public void serve(WriterId self, StartupRecovery plan) {
      NodeComponents started =
          new NodeComponents(
              getContext(),
              parts,
              self,
              plan,
              startup.metadata(),
              metadataLog,
              isMetadataAnswering::get,
              livenessView,
              cluster.addresses(),
              cluster.reachableNodes());
      components = started;
      started.log().findings().register(claims);
      started.log().metrics().register(quorumMetrics);
      started.log().metrics().register(crashSignals);
      cluster.startServing(System.nanoTime());
      getContext()
          .getLog()
          .atInfo()
          .addKeyValue("node", self.node())
          .addKeyValue("process", self.incarnation())
          .addKeyValue("topics", startup.metadata().topicCount())
          .addKeyValue("partitions", started.partitions().count())
          .addKeyValue("sealed", plan.toSeal().size())
          .log("node serves");
      parts.ready().complete(started.log());
    }

    @Override
    public void fail(String reason) {
      onFatal(new NodeStartException(reason));
    }

    @Override
    public void rejoin(String reason) {
      onFatal(new NodeRejoinException(reason));
    }
  }
}
