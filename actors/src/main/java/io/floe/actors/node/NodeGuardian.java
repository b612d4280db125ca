package io.floe.actors.node;

import io.floe.actors.log.LogService;
import io.floe.actors.metadata.AppliedEntry;
import io.floe.actors.metadata.MetadataProtocol;
import io.floe.actors.metadata.MetadataProtocol.Notice;
import io.floe.actors.metadata.MetadataProtocol.Outcome;
import io.floe.actors.metadata.MetadataSettings;
import io.floe.actors.metadata.RaftActor;
import io.floe.actors.partition.PartitionDirectory;
import io.floe.actors.replication.DataPlane;
import io.floe.actors.replication.ScrubSettings;
import io.floe.consensus.BrokenInvariant;
import io.floe.consensus.metadata.core.CommandResult;
import io.floe.consensus.metadata.core.MetadataCommand;
import io.floe.consensus.metadata.core.MetadataCommand.SealAndOpenItem;
import io.floe.consensus.metadata.core.MetadataEvent;
import io.floe.consensus.metadata.core.Refusal;
import io.floe.consensus.placement.LivenessView;
import io.floe.consensus.replication.core.StartupRecovery;
import io.floe.consensus.replication.core.WriterSettings;
import io.floe.model.NodeId;
import io.floe.model.ProcessIncarnation;
import io.floe.model.metadata.MetadataLimits;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.NodeRecord;
import io.floe.model.metadata.ReplicaId;
import io.floe.model.metadata.WriterId;
import io.floe.storage.OffsetRange;
import io.floe.storage.RecoveredSegment;
import io.floe.storage.SegmentStore;
import io.floe.transport.TransportException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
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

/// The root of a node: brings it up step by step, then passes every metadata entry on to the
/// partitions before its proposer hears of it.
///
/// ```
///   recover metadata ─▶ found cluster (first start) ─▶ register this life ─▶ seal what the last life left open ─▶ serve
/// ```
///
/// It does not outlive a part that failed for good: a metadata log that could not write, a store
/// that could not sync, a partition's actor that threw, or itself.
final class NodeGuardian extends AbstractMatchingBehavior<NodeGuardian.Command> {
  private static final Duration ENTRY_TIMEOUT = Duration.ofSeconds(60);

  /// What the node's root is told.
  sealed interface Command
      permits Noticed,
          PlaneStarted,
          Answered,
          Fatal,
          Stop,
          ClusterWatcher.Changed,
          ClusterWatcher.Check,
          NodeComponents.Request,
          NodeShutdown.Step {}

  private record Noticed(Notice notice) implements Command {}

  /// The way to other nodes is open, or cannot be opened.
  private record PlaneStarted(@Nullable DataPlane plane, @Nullable Throwable failure)
      implements Command {}

  private record Answered(@Nullable Outcome outcome, @Nullable Throwable failure)
      implements Command {}

  /// Something failed for good.
  record Fatal(Throwable cause) implements Command {}

  /// Stop the actor system.
  enum Stop implements Command {
    STOP
  }

  /// How the data plane is opened.
  @FunctionalInterface
  interface PlaneStarter {
    DataPlane start(String clusterId, ProcessIncarnation process, Consumer<Throwable> onFailed)
        throws TransportException;
  }

  /// What a node is made of before its actors start.
  ///
  /// @param rack failure domain of the node, or null
  /// @param directory of the partitions that it will serve
  /// @param retentionInterval between two looks at what is old enough to go
  /// @param diskStallMax a disk that takes nothing for so long counts as failed
  /// @param plane gets the data plane, for whoever closes the node
  /// @param ready completed when the node serves, or with what kept it from it
  record Parts(
      IdentityFile identity,
      Function<HostPort, MetadataSettings> metadata,
      HostPort kafka,
      @Nullable String rack,
      SegmentStore store,
      PlaneStarter planes,
      Duration goneAfter,
      long repairBytesPerSecond,
      Duration retentionInterval,
      ScrubSettings scrub,
      PlaneInUse plane,
      long pendingBytesMax,
      WriterSettings writerSettings,
      Duration diskStallMax,
      PartitionDirectory directory,
      CompletableFuture<LogService> ready,
      CompletableFuture<Throwable> failed) {}

  /// Before the node id in the role that says which node a member of the Pekko cluster is.
  static final String ROLE = "node-";

  private final Parts parts;
  private final ClusterWatcher cluster;
  private final NodeShutdown shutdown;
  private final ActorRef<MetadataProtocol> metadataLog;
  private final Deque<List<SealAndOpenItem>> sealsLeft = new ArrayDeque<>();

  private @Nullable WriterId self;
  private MetadataCommand.@Nullable RegisterNode registration;
  private @Nullable StartupRecovery startupRecovery;
  private @Nullable NodeComponents components;
  private final AtomicReference<@Nullable LivenessView> livenessView = new AtomicReference<>();
  private final AtomicBoolean isMetadataAnswering = new AtomicBoolean(true);
  private MetadataState metadata = MetadataState.EMPTY;

  private NodeGuardian(ActorContext<Command> context, Parts parts) {
    super(context);
    context.setLoggerName(NodeGuardian.class);
    this.parts = parts;
    this.cluster = new ClusterWatcher(context, parts.identity().nodeId());
    this.metadataLog =
        context.spawn(
            RaftActor.create(
                parts.metadata().apply(cluster.address()),
                parts.identity(),
                context.messageAdapter(Notice.class, Noticed::new),
                isMetadataAnswering::set,
                livenessView::get),
            RaftActor.actorName());
    context.watch(metadataLog);
    this.shutdown = new NodeShutdown(context, metadataLog);
  }

  static Behavior<Command> create(Parts parts) {
    return Behaviors.setup(context -> new NodeGuardian(context, parts));
  }

  @Override
  public Behavior<Command> onMessage(Command command) {
    try {
      return handle(command);
    } catch (RuntimeException | BrokenInvariant e) {
      // The root's own failure would end the actor system without a word to whoever started it.
      return onFatal(e);
    }
  }

  private Behavior<Command> handle(Command command) {
    return switch (command) {
      case Noticed noticed ->
          switch (noticed.notice()) {
            case Notice.Recovered recovered -> onRecovered(recovered);
            case Notice.Applied applied -> onApplied(applied.entries());
            case Notice.Replaced replaced -> onReplaced(replaced);
            case Notice.Failed failed -> onFatal(new NodeStartException(failed.message()));
          };
      case PlaneStarted started -> onPlaneStarted(started);
      case Answered answered -> onAnswered(answered);
      case ClusterWatcher.Changed changed -> onClusterChanged(changed);
      case ClusterWatcher.Check check -> onClusterCheck(check);
      case NodeComponents.Request request -> onRequest(request);
      case Fatal fatal -> onFatal(fatal.cause());
      case NodeShutdown.Step step -> onShutdownStep(step);
      case Stop stop -> Behaviors.stopped();
    };
  }

  @Override
  public Behavior<Command> onSignal(Signal signal) {
    if (signal instanceof PostStop && components != null) {
      components.stop();
    } else if (signal instanceof Terminated terminated) {
      Throwable cause = terminated instanceof ChildFailed failed ? failed.getCause() : null;
      if (terminated.getRef().path().equals(metadataLog.path())) {
        return onFatal(new IllegalStateException("the metadata log failed: " + cause, cause));
      }
      if (cause != null) {
        return onFatal(cause);
      }
      // A deleted partition has ended.
    }
    return this;
  }

  private Behavior<Command> onRecovered(Notice.Recovered recovered) {
    metadata = recovered.state();
    cluster.startFounding(
        parts.metadata().apply(cluster.address()).seeds().stream().map(HostPort::parse).toList(),
        System.nanoTime());
    String clusterId = Objects.requireNonNull(parts.identity().clusterId());
    if (!metadata.isFounded()) {
      propose(new MetadataCommand.FoundCluster(clusterId));
    } else if (metadata.clusterId().equals(clusterId)) {
      register();
    } else {
      return onFatal(
          new NodeStartException(
              "the metadata belongs to cluster "
                  + metadata.clusterId()
                  + " but the data directory to cluster "
                  + clusterId));
    }
    return this;
  }

  private Behavior<Command> onClusterChanged(ClusterWatcher.Changed changed) {
    cluster.onChanged(changed, metadataLog);
    if (components != null) {
      components.reachable(cluster.reachableNodes());
    }
    return this;
  }

  private Behavior<Command> onClusterCheck(ClusterWatcher.Check check) {
    switch (check) {
      case FOUNDING -> cluster.checkFounding(isMetadataAnswering.get(), System.nanoTime());
      case ISLAND ->
          cluster.checkIsland(
              metadata, Objects.requireNonNull(components)::isConnected, System.nanoTime());
    }
    return this;
  }

  private Behavior<Command> onRequest(NodeComponents.Request request) {
    Objects.requireNonNull(components).handle(request);
    return this;
  }

  private void register() {
    NodeRecord before = metadata.node(parts.identity().nodeId());
    ProcessIncarnation process =
        new ProcessIncarnation(before == null ? 1 : before.process().value() + 1);
    WriterId life = new WriterId(parts.identity().nodeId(), process);
    self = life;
    String clusterId = Objects.requireNonNull(parts.identity().clusterId());
    ActorRef<Command> node = getContext().getSelf();
    getContext()
        .pipeToSelf(
            CompletableFuture.supplyAsync(
                () -> {
                  try {
                    DataPlane plane =
                        parts
                            .planes()
                            .start(clusterId, process, cause -> node.tell(new Fatal(cause)));
                    // Not when this actor hears of it: it may have ended by then.
                    parts.plane().opened(plane);
                    return plane;
                  } catch (TransportException e) {
                    throw new CompletionException(e);
                  }
                },
                getContext().getSystem().dispatchers().lookup(DispatcherSelector.blocking())),
            PlaneStarted::new);
  }

  private Behavior<Command> onPlaneStarted(PlaneStarted started) {
    DataPlane plane = started.plane();
    if (plane == null) {
      Throwable cause =
          Objects.requireNonNullElseGet(
              started.failure(), () -> new IllegalStateException("no data plane"));
      while (cause instanceof CompletionException && cause.getCause() != null) {
        cause = cause.getCause();
      }
      return onFatal(new NodeStartException(String.valueOf(cause.getMessage()), cause));
    }
    proposeRegistration(
        new NodeRecord(
            parts.identity().nodeId(),
            parts.store().incarnation(),
            Objects.requireNonNull(self).incarnation(),
            parts.kafka().host(),
            parts.kafka().port(),
            parts.rack(),
            plane.address().host(),
            plane.address().port(),
            false));
    return this;
  }

  /// Registers this life over what is known of the node now.
  ///
  /// @return false when just that was proposed before
  private boolean proposeRegistration(NodeRecord own) {
    MetadataCommand.RegisterNode next =
        MetadataCommand.RegisterNode.over(metadata.node(own.id()), own);
    if (next.equals(registration)) {
      return false;
    }
    registration = next;
    propose(next);
    return true;
  }

  private void propose(MetadataCommand command) {
    getContext()
        .ask(
            Outcome.class,
            metadataLog,
            ENTRY_TIMEOUT,
            (ActorRef<Outcome> replyTo) -> new MetadataProtocol.Submit(command, replyTo),
            (outcome, failure) -> new Answered(outcome, failure));
  }

  private Behavior<Command> onApplied(List<AppliedEntry> entries) {
    metadata = entries.getLast().state();
    if (components != null) {
      components.applied(entries);
    }
    for (AppliedEntry entry : entries) {
      if (entry.replyTo() != null) {
        entry.replyTo().tell(entry.outcome());
      }
    }
    NodeRecord own = metadata.node(parts.identity().nodeId());
    if (components != null
        && own != null
        && !(own.writer().equals(self) && own.replica().equals(replica()))) {
      // Another node has this id, most likely: nobody would know this one.
      return onFatal(
          new NodeRejoinException("another life of this node was registered after this one"));
    }
    return this;
  }

  /// What happened in between is not known: start over from what is.
  private Behavior<Command> onReplaced(Notice.Replaced replaced) {
    if (components == null) {
      metadata = replaced.state();
      return this;
    }
    return onFatal(
        new NodeRejoinException(
            "this node was so far behind that it got a snapshot of the metadata"));
  }

  /// An entry of the start itself is applied: take the next step.
  private Behavior<Command> onAnswered(Answered answered) {
    Outcome outcome = answered.outcome();
    if (outcome == null) {
      return onFatal(
          new NodeStartException("the metadata log did not answer: " + answered.failure()));
    }
    if (outcome.reply() instanceof CommandResult.Refused refused
        // Another founder was quicker.
        && !(self == null && metadata.isFounded())) {
      if (registration != null
          && startupRecovery == null
          && proposeRegistration(registration.node())) {
        return this; // The registration of a former store came in between.
      }
      if (self == null
          || startupRecovery == null
          || refused.refusal().reason() != Refusal.Reason.UNKNOWN_TOPIC) {
        return onFatal(new NodeStartException(refused.refusal().message()));
      }
    }
    if (self == null) {
      register();
    } else if (startupRecovery == null) {
      return planStartupRecovery(self);
    } else if (isTopicGone(outcome)) {
      sealsLeft.clear(); // It was deleted in between: its files are to go.
      return planStartupRecovery(self);
    } else {
      sealNext(self);
    }
    return this;
  }

  private static boolean isTopicGone(Outcome outcome) {
    return outcome.reply() instanceof CommandResult.Refused
        || outcome.events().stream()
            .anyMatch(
                event ->
                    event instanceof MetadataEvent.SegmentsSealedAndOpened sealed
                        && sealed.refused().stream()
                            .anyMatch(
                                item -> item.refusal().reason() == Refusal.Reason.UNKNOWN_TOPIC));
  }

  private Behavior<Command> planStartupRecovery(WriterId writer) {
    StartupRecovery plan =
        StartupRecovery.plan(
            metadata,
            writer,
            replica(),
            parts.store().recovered().stream().map(NodeGuardian::judged).toList(),
            parts.store().segments());
    startupRecovery = plan;
    plan.troubles().forEach(trouble -> getContext().getLog().error(trouble));
    if (!plan.unheardOf().isEmpty()) {
      return onFatal(
          new NodeStartException(
              "the store holds segments "
                  + plan.unheardOf()
                  + " but the metadata ends before segment "
                  + metadata.nextSegmentId()
                  + ": the metadata was wiped or set back; put it back, or start with an empty data"
                  + " directory"));
    }
    List<SealAndOpenItem> items = plan.toSeal();
    for (int from = 0; from < items.size(); from += MetadataLimits.SEALS_PER_ENTRY) {
      sealsLeft.add(
          items.subList(from, Math.min(items.size(), from + MetadataLimits.SEALS_PER_ENTRY)));
    }
    sealNext(writer);
    return this;
  }

  /// The store's verdict in the words of the core.
  private static StartupRecovery.Recovered judged(RecoveredSegment segment) {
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

  private void sealNext(WriterId writer) {
    List<SealAndOpenItem> items = sealsLeft.poll();
    if (items != null) {
      propose(new MetadataCommand.SealAndOpen(items));
    } else {
      serve(writer);
    }
  }

  private void serve(WriterId writer) {
    StartupRecovery plan = Objects.requireNonNull(startupRecovery);
    components =
        new NodeComponents(
            getContext(),
            parts,
            writer,
            plan,
            metadata,
            metadataLog,
            isMetadataAnswering::get,
            livenessView,
            cluster.reachableNodes());
    cluster.startServing(System.nanoTime());
    getContext()
        .getLog()
        .atInfo()
        .addKeyValue("node", parts.identity().nodeId())
        .addKeyValue("process", writer.incarnation())
        .addKeyValue("topics", metadata.topicCount())
        .addKeyValue("partitions", components.partitions().count())
        .addKeyValue("sealed", plan.toSeal().size())
        .log("node serves");
    parts.ready().complete(components.log());
  }

  private ReplicaId replica() {
    return new ReplicaId(parts.identity().nodeId(), parts.store().incarnation());
  }

  private Behavior<Command> onShutdownStep(NodeShutdown.Step step) {
    shutdown.handle(
        step,
        components == null
            ? null
            : new NodeShutdown.Serving(
                components.partitions(), Objects.requireNonNull(self), handOverTargets()));
    return this;
  }

  private LivenessView handOverTargets() {
    // No partition can move without the metadata quorum, so no other node counts then.
    Set<NodeId> reachable = isMetadataAnswering.get() ? cluster.reachableNodes() : Set.of();
    LivenessView view = livenessView.get();
    // A process that Pekko reaches may not be the registered one, such as a wiped node that waits.
    return view == null
        ? LivenessView.of(metadata, reachable)
        : view.with(metadata).among(reachable);
  }

  private Behavior<Command> onFatal(Throwable cause) {
    getContext()
        .getLog()
        .atError()
        .addKeyValue("node", parts.identity().nodeId())
        .addKeyValue("cause", cause.toString())
        .log("the node stops");
    parts.ready().completeExceptionally(cause);
    parts.failed().complete(cause);
    return Behaviors.stopped();
  }
}
