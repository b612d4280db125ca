package io.floe.actors.node;

import io.floe.actors.log.LogService;
import io.floe.actors.metadata.AppliedEntry;
import io.floe.actors.metadata.MetadataNode;
import io.floe.actors.metadata.MetadataProtocol;
import io.floe.actors.metadata.MetadataProtocol.Notice;
import io.floe.actors.metadata.MetadataProtocol.Outcome;
import io.floe.actors.metadata.MetadataSettings;
import io.floe.actors.partition.Footers;
import io.floe.actors.partition.PartitionDirectory;
import io.floe.actors.partition.PartitionShared;
import io.floe.actors.partition.Partitions;
import io.floe.actors.partition.ReplicaPartitions;
import io.floe.actors.partition.Retention;
import io.floe.actors.partition.StatusExchange;
import io.floe.actors.replication.DataPlane;
import io.floe.actors.replication.ReadableEnds;
import io.floe.actors.replication.Replication;
import io.floe.actors.replication.ScrubSettings;
import io.floe.api.admin.ClusterReply;
import io.floe.consensus.BrokenInvariant;
import io.floe.consensus.metadata.core.CommandResult;
import io.floe.consensus.metadata.core.MetadataCommand;
import io.floe.consensus.metadata.core.MetadataCommand.SealAndOpenItem;
import io.floe.consensus.metadata.core.MetadataEvent;
import io.floe.consensus.metadata.core.Refusal;
import io.floe.consensus.placement.ClusterStatus;
import io.floe.consensus.placement.LivenessView;
import io.floe.consensus.replication.core.StartupRecovery;
import io.floe.consensus.replication.core.WriterSettings;
import io.floe.model.NodeId;
import io.floe.model.PartitionId;
import io.floe.model.ProcessIncarnation;
import io.floe.model.SegmentId;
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
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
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
import org.apache.pekko.cluster.ClusterEvent;
import org.apache.pekko.cluster.Member;
import org.apache.pekko.cluster.typed.Cluster;
import org.apache.pekko.cluster.typed.Join;
import org.apache.pekko.cluster.typed.Subscribe;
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
  private static final Duration HAND_OVER_TIMEOUT = Duration.ofSeconds(2);
  private static final Duration TABLE_TIMEOUT = Duration.ofSeconds(5);

  /// What the node's root is told.
  sealed interface Command {}

  private record Noticed(Notice notice) implements Command {}

  /// The way to other nodes is open, or cannot be opened.
  private record PlaneStarted(@Nullable DataPlane plane, @Nullable Throwable failure)
      implements Command {}

  /// Something that belongs to this actor's thread.
  private record Run(Runnable action) implements Command {}

  private record Answered(@Nullable Outcome outcome, @Nullable Throwable failure)
      implements Command {}

  private record ClusterChanged(ClusterEvent.ClusterDomainEvent event) implements Command {}

  /// Something failed for good.
  record Fatal(Throwable cause) implements Command {}

  /// Give what this node writes to others, for as long as `timeout`, and call back.
  record HandOverPartitions(Duration timeout, Runnable onDone) implements Command {}

  /// Stop taking appends and call back when nothing is in flight.
  record Drain(Runnable onDrained) implements Command {}

  /// Nothing is in flight any more: if this node leads the metadata group, another one may.
  private record HandOver(Runnable onDone) implements Command {}

  private record HandedOver(Runnable onDone) implements Command {}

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

  private static final Duration CLUSTER_LOOK = Duration.ofSeconds(1);
  private static final Duration HAND_OVER_LOOK = Duration.ofMillis(50);

  private final Parts parts;
  private final Cluster cluster;
  private final ClusterMembers members;
  private final ActorRef<MetadataProtocol> metadataLog;
  private final Deque<List<SealAndOpenItem>> sealsLeft = new ArrayDeque<>();

  private @Nullable WriterId self;
  private MetadataCommand.@Nullable RegisterNode registration;
  private @Nullable StartupRecovery startupRecovery;
  private @Nullable Footers footers;
  private @Nullable Partitions partitions;
  private @Nullable NodeLog log;
  private @Nullable Replication replication;
  private final AtomicReference<@Nullable LivenessView> livenessView = new AtomicReference<>();
  private final AtomicReference<ClusterStatus> status =
      new AtomicReference<>(ClusterStatus.UNKNOWN);
  private final AtomicBoolean isMetadataAnswering = new AtomicBoolean(true);
  private MetadataState metadata = MetadataState.EMPTY;

  private NodeGuardian(ActorContext<Command> context, Parts parts) {
    super(context);
    context.setLoggerName(NodeGuardian.class);
    this.parts = parts;
    this.cluster = Cluster.get(context.getSystem());
    this.members = new ClusterMembers(cluster.selfMember().uniqueAddress());
    cluster
        .subscriptions()
        .tell(
            Subscribe.create(
                context.messageAdapter(ClusterEvent.ClusterDomainEvent.class, ClusterChanged::new),
                ClusterEvent.ClusterDomainEvent.class));
    this.metadataLog =
        context.spawn(
            MetadataNode.create(
                parts.metadata().apply(addressOf(cluster.selfMember())),
                parts.identity(),
                context.messageAdapter(Notice.class, Noticed::new),
                isMetadataAnswering::set,
                livenessView::get),
            MetadataNode.actorName());
    context.watch(metadataLog);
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
      case Run run -> {
        run.action().run();
        yield this;
      }
      case Answered answered -> onAnswered(answered);
      case ClusterChanged changed -> onClusterChanged(changed.event());
      case Fatal fatal -> onFatal(fatal.cause());
      case HandOverPartitions handOver -> onHandOverPartitions(handOver);
      case Drain drain -> onDrain(drain);
      case HandOver handOver -> onHandOver(handOver);
      case HandedOver handedOver -> onHandedOver(handedOver);
      case Stop stop -> Behaviors.stopped();
    };
  }

  @Override
  public Behavior<Command> onSignal(Signal signal) {
    if (signal instanceof PostStop && footers != null) {
      footers.stop();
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
    HostPort address = addressOf(cluster.selfMember());
    int place = parts.metadata().apply(address).seeds().indexOf(address);
    mayFoundPekkoCluster(new FoundingTurn(place, System.nanoTime()));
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

  /// Until this node is in one. By itself Pekko begins a cluster only when every other seed has
  /// said that it is in none.
  private void mayFoundPekkoCluster(FoundingTurn turn) {
    if (!members.all().isEmpty()) {
      return;
    }
    if (turn.hasCome(isMetadataAnswering.get(), System.nanoTime())) {
      getContext().getLog().info("no seed knows a Pekko cluster: this node begins one");
      cluster.manager().tell(Join.create(cluster.selfMember().address()));
    } else {
      getContext()
          .scheduleOnce(
              CLUSTER_LOOK, getContext().getSelf(), new Run(() -> mayFoundPekkoCluster(turn)));
    }
  }

  private void mayLeavePekkoCluster(Island island, DataPlane plane) {
    Set<NodeId> heard =
        metadata.nodes().stream()
            .map(NodeRecord::id)
            .filter(plane::isConnected)
            .collect(Collectors.toSet());
    if (island.mustBeLeft(members.reachableNodes(), heard, System.nanoTime())) {
      getContext()
          .getSelf()
          .tell(
              new Fatal(
                  new NodeRejoinException(
                      "the nodes "
                          + heard
                          + " are there and not in the Pekko cluster of this one")));
      return;
    }
    getContext()
        .scheduleOnce(
            CLUSTER_LOOK,
            getContext().getSelf(),
            new Run(() -> mayLeavePekkoCluster(island, plane)));
  }

  /// Pekko's cluster says where nodes are and whom clients can reach; it decides nothing.
  private Behavior<Command> onClusterChanged(ClusterEvent.ClusterDomainEvent event) {
    if (event instanceof ClusterEvent.MemberEvent changed) {
      Member member = changed.member();
      NodeId id = nodeOf(member);
      if (id != null && !(changed instanceof ClusterEvent.MemberRemoved)) {
        metadataLog.tell(new MetadataProtocol.AddressLearned(id, addressOf(member)));
      }
      if (changed instanceof ClusterEvent.MemberUp) {
        logMember(id, member, "member of the Pekko cluster is up");
      } else if (changed instanceof ClusterEvent.MemberRemoved) {
        logMember(id, member, "member of the Pekko cluster is removed");
      }
    }
    members.on(event);
    publishLive();
    return this;
  }

  private void logMember(@Nullable NodeId id, Member member, String what) {
    getContext()
        .getLog()
        .atInfo()
        .addKeyValue("member", id)
        .addKeyValue("address", addressOf(member))
        .log(what);
  }

  private void publishLive() {
    NodeLog served = log;
    if (served == null) {
      return;
    }
    Set<NodeId> live = members.reachableNodes();
    served.live(live);
    if (replication != null) {
      replication.reachable(live);
    }
  }

  static @Nullable NodeId nodeOf(Member member) {
    for (String role : member.getRoles()) {
      if (role.startsWith(ROLE)) {
        return new NodeId(Integer.parseInt(role.substring(ROLE.length())));
      }
    }
    return null;
  }

  private static HostPort addressOf(Member member) {
    return new HostPort(member.address().getHost().get(), member.address().getPort().get());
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
    if (partitions != null && log != null) {
      entries.forEach(partitions::applied);
      if (replication != null) {
        replication.applied(entries);
      }
      log.publish(metadata);
    }
    for (AppliedEntry entry : entries) {
      if (entry.replyTo() != null) {
        entry.replyTo().tell(entry.outcome());
      }
    }
    NodeRecord own = metadata.node(parts.identity().nodeId());
    if (partitions != null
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
    if (partitions == null || log == null) {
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
    ActorRef<Command> node = getContext().getSelf();
    Consumer<Throwable> onFailed = cause -> node.tell(new Fatal(cause));
    Executor mayBlock =
        getContext().getSystem().dispatchers().lookup(DispatcherSelector.blocking());
    DataPlane plane = Objects.requireNonNull(parts.plane().get());
    Footers background =
        new Footers(
            parts.store(),
            replica(),
            (from, segment, onTable) -> plane.fetchTable(from, segment, TABLE_TIMEOUT, onTable),
            mayBlock,
            onFailed);
    footers = background;
    background.settle(plan);
    parts.store().forgetRecovered();
    PartitionShared shared =
        new PartitionShared(
            parts.store(),
            background,
            writer,
            replica(),
            metadataLog,
            parts.pendingBytesMax(),
            parts.writerSettings(),
            onFailed,
            parts.diskStallMax(),
            plane,
            livenessView::get,
            isMetadataAnswering::get,
            mayBlock,
            (partition, segment) ->
                node.tell(
                    new Run(
                        () -> {
                          if (replication != null) {
                            replication.writerFenced(partition, segment);
                          }
                        })),
            segment ->
                node.tell(
                    new Run(
                        () -> {
                          if (replication != null) {
                            replication.damageMet(segment);
                          }
                        })));
    ReadableEnds readable = new ReadableEnds();
    ReplicaPartitions copies = new ReplicaPartitions(shared, readable);
    Partitions here =
        new Partitions(shared, parts.directory(), copies, this::spawnWatched, metadata);
    partitions = here;
    replication =
        new Replication(
            new Replication.Parts(
                parts.store(),
                plane,
                replica(),
                writer,
                metadataLog,
                background,
                readable,
                mayBlock,
                parts.goneAfter(),
                parts.repairBytesPerSecond(),
                parts.scrub(),
                onFailed),
            new WritersHere(here, node),
            metadata,
            members.reachableNodes(),
            livenessView,
            this::spawnWatched);
    WritersHere writers = new WritersHere(here, node);
    plan.toComplete().forEach(copy -> replication.repairWanted(copy.segment()));
    NodeLog served =
        new NodeLog(
            parts.identity().nodeId(),
            metadata,
            parts.directory(),
            copies,
            parts.store(),
            metadataLog,
            getContext().getSystem().scheduler(),
            livenessView::get,
            status::get,
            plane.calls(),
            replication.upkeep(getContext().getSystem().scheduler()),
            id -> NativeRole.of(cluster, id));
    log = served;
    spawnWatched(
        Retention.create(
            shared,
            parts.directory(),
            served::metadata,
            parts.retentionInterval(),
            System::currentTimeMillis,
            (partition, segment, reason) -> writers.roll(partition, segment, reason, null)),
        "retention");
    spawnWatched(
        StatusExchange.create(
            shared, parts.directory(), plane.calls(), served::metadata, status::set),
        "standing");
    publishLive();
    mayLeavePekkoCluster(new Island(parts.identity().nodeId(), System.nanoTime()), plane);
    getContext()
        .getLog()
        .atInfo()
        .addKeyValue("node", parts.identity().nodeId())
        .addKeyValue("process", writer.incarnation())
        .addKeyValue("topics", metadata.topicCount())
        .addKeyValue("partitions", partitions.count())
        .addKeyValue("sealed", plan.toSeal().size())
        .log("node serves");
    parts.ready().complete(served);
  }

  /// The partitions belong to this actor: others ask by message.
  private record WritersHere(Partitions partitions, ActorRef<Command> node)
      implements Replication.Writers {
    @Override
    public void stop(PartitionId partition, SegmentId segment, Runnable whenStopped) {
      node.tell(new Run(() -> partitions.stopWriter(partition, segment, whenStopped)));
    }

    @Override
    public void roll(
        PartitionId partition, SegmentId segment, String reason, @Nullable NodeId writer) {
      node.tell(new Run(() -> partitions.roll(partition, segment, reason, writer)));
    }

    @Override
    public void exchange(
        PartitionId partition, SegmentId segment, String reason, NodeId from, NodeId to) {
      node.tell(new Run(() -> partitions.exchange(partition, segment, reason, from, to)));
    }
  }

  private <T> ActorRef<T> spawnWatched(Behavior<T> behavior, String name) {
    ActorRef<T> child = getContext().spawn(behavior, name);
    getContext().watch(child);
    return child;
  }

  private ReplicaId replica() {
    return new ReplicaId(parts.identity().nodeId(), parts.store().incarnation());
  }

  private Behavior<Command> onHandOverPartitions(HandOverPartitions handOver) {
    if (partitions == null || self == null) {
      handOver.onDone().run();
    } else {
      long deadlineNanos = System.nanoTime() + handOver.timeout().toNanos();
      step(new PartitionHandOver(partitions, self, deadlineNanos, handOver.onDone()));
    }
    return this;
  }

  private void step(PartitionHandOver handOver) {
    // Without the metadata group nothing moves: then no other node is seen.
    Set<NodeId> reachable = isMetadataAnswering.get() ? members.reachableNodes() : Set.of();
    LivenessView seen = livenessView.get();
    // A process that Pekko reaches may not be the registered one: a wiped node that waits, say.
    LivenessView now =
        seen == null ? LivenessView.of(metadata, reachable) : seen.with(metadata).among(reachable);
    if (!handOver.step(now, System.nanoTime())) {
      getContext()
          .scheduleOnce(HAND_OVER_LOOK, getContext().getSelf(), new Run(() -> step(handOver)));
    }
  }

  private Behavior<Command> onDrain(Drain drain) {
    ActorRef<Command> node = getContext().getSelf();
    Runnable next = () -> node.tell(new HandOver(drain.onDrained()));
    if (partitions == null) {
      next.run();
    } else {
      partitions.drain(next);
    }
    return this;
  }

  /// The others need not wait for this node's silence.
  private Behavior<Command> onHandOver(HandOver handOver) {
    getContext()
        .ask(
            ClusterReply.class,
            metadataLog,
            HAND_OVER_TIMEOUT,
            MetadataProtocol.HandOver::new,
            (reply, failure) -> new HandedOver(handOver.onDone()));
    return this;
  }

  private Behavior<Command> onHandedOver(HandedOver handedOver) {
    handedOver.onDone().run();
    return this;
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
