package io.floe.actors.node;

import io.floe.actors.admin.HealthSources;
import io.floe.actors.clock.ClockHealth;
import io.floe.actors.clock.NodeClock;
import io.floe.actors.compaction.CompactionFindings;
import io.floe.actors.compaction.CompactionMetrics;
import io.floe.actors.compaction.CompactionMonitor;
import io.floe.actors.compaction.CompactionParts;
import io.floe.actors.compaction.CompactionServer;
import io.floe.actors.compaction.CompactionSettings;
import io.floe.actors.compaction.Compactor;
import io.floe.actors.compaction.message.CompactionCalls;
import io.floe.actors.dispatch.DataPathExecutor;
import io.floe.actors.keys.IndexDirectory;
import io.floe.actors.keys.KeyIndexes;
import io.floe.actors.log.LogService;
import io.floe.actors.metadata.AppliedEntry;
import io.floe.actors.metadata.MetadataProtocol;
import io.floe.actors.metrics.CrossRackMetrics;
import io.floe.actors.metrics.DiskMetrics;
import io.floe.actors.metrics.HealthMetrics;
import io.floe.actors.metrics.NetworkFindings;
import io.floe.actors.metrics.ReplicationMetrics;
import io.floe.actors.metrics.StoreMetrics;
import io.floe.actors.metrics.TrafficMetrics;
import io.floe.actors.metrics.TransportMetrics;
import io.floe.actors.metrics.VolumeFindings;
import io.floe.actors.partition.Footers;
import io.floe.actors.partition.ImpairmentWatch;
import io.floe.actors.partition.MetadataFreshness;
import io.floe.actors.partition.MetadataProbe;
import io.floe.actors.partition.ObjectSegments;
import io.floe.actors.partition.PartitionShared;
import io.floe.actors.partition.PartitionTransactions;
import io.floe.actors.partition.Partitions;
import io.floe.actors.partition.ReplicaPartitions;
import io.floe.actors.partition.Retention;
import io.floe.actors.partition.RollProposer;
import io.floe.actors.partition.SealedSegments;
import io.floe.actors.partition.StatusExchange;
import io.floe.actors.partition.TransactionHealth;
import io.floe.actors.replication.DataPlane;
import io.floe.actors.replication.ReadableEnds;
import io.floe.actors.replication.Replication;
import io.floe.actors.tiering.NodeTiering;
import io.floe.actors.tiering.RemoteTier;
import io.floe.actors.transaction.NodeTransactions;
import io.floe.actors.transaction.TransactionSettings;
import io.floe.actors.transit.Relays;
import io.floe.actors.transit.Transit;
import io.floe.actors.transit.TransitSettings;
import io.floe.api.Caller;
import io.floe.api.health.Findings;
import io.floe.api.limits.LimitRefusals;
import io.floe.api.metrics.Metric;
import io.floe.api.metrics.Metrics;
import io.floe.consensus.placement.ClusterStatus;
import io.floe.consensus.placement.LivenessView;
import io.floe.consensus.replication.core.StartupRecovery;
import io.floe.model.NodeId;
import io.floe.model.PartitionId;
import io.floe.model.SegmentId;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.NodeRecord;
import io.floe.model.metadata.ReplicaId;
import io.floe.model.metadata.WriterId;
import io.floe.security.settings.SecuritySettings;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.cluster.typed.Cluster;
import org.jspecify.annotations.Nullable;

/// The components of a serving node: partitions, replication, retention and the node API. This
/// class constructs them, connects them, and passes metadata and membership changes on to them.
///
/// Thread-safety: confined to the [NodeGuardian], which is the parent of every actor started here.
final class NodeComponents {
  private static final Duration PRODUCER_STATE_TIMEOUT = Duration.ofSeconds(5);

  /// A request from one component to another. It passes through the guardian's mailbox, because
  /// [Partitions] and [Replication] are confined to the guardian.
  sealed interface Request extends NodeGuardian.Command {}

  private record WriterFenced(PartitionId partition, SegmentId segment) implements Request {}

  private record DamageFound(SegmentId segment) implements Request {}

  private record StopWriter(
      PartitionId partition, SegmentId segment, CompletableFuture<Boolean> stopped)
      implements Request {}

  private record Roll(
      PartitionId partition, SegmentId segment, String reason, @Nullable NodeId writer)
      implements Request {}

  private record MoveReplica(
      PartitionId partition, SegmentId segment, String reason, NodeId from, NodeId to)
      implements Request {}

  private final ActorContext<NodeGuardian.Command> context;
  private final WriterId self;
  private final DataPlane plane;
  private final NodeClock clock;
  private final Footers footers;
  private final Partitions partitions;
  private final Replication replication;
  private final NodeTiering tiering;
  private final Transit transit;
  private final NodeLog log;
  private final CompactionMonitor compaction = new CompactionMonitor();
  private final LimitRefusals refusals = new LimitRefusals();
  private final TrafficMetrics traffic = new TrafficMetrics(refusals);
  private final ReplicationMetrics replicationMetrics = new ReplicationMetrics();
  private final PartitionTransactions partitionTransactions =
      new PartitionTransactions(() -> log().transactions().verifier(), System::nanoTime);

  /// Starts the components.
  ///
  /// @param writer this incarnation of the node, already registered
  /// @param plan the startup recovery, whose seals are already in `metadata`
  /// @param livenessView where replication publishes this node's view of the others
  NodeComponents(
      ActorContext<NodeGuardian.Command> context,
      NodeGuardian.Parts parts,
      WriterId writer,
      StartupRecovery plan,
      MetadataState metadata,
      ActorRef<MetadataProtocol> metadataLog,
      BooleanSupplier isMetadataAnswering,
      AtomicReference<@Nullable LivenessView> livenessView,
      MemberAddresses addresses,
      Set<NodeId> reachable) {
    this.context = context;
    self = writer;
    ActorRef<NodeGuardian.Command> guardian = context.getSelf();
    Consumer<Throwable> onFailed = cause -> guardian.tell(new NodeGuardian.Fatal(cause));
    Executor mayBlock = context.getSystem().dispatchers().lookup(DispatcherSelector.blocking());
    ReplicaId replica = new ReplicaId(writer.node(), parts.store().incarnation());
    plane = Objects.requireNonNull(parts.plane().get());
    clock = new NodeClock(writer.node(), nodeIds(metadata), plane.calls(), isMetadataAnswering);
    ClockHealth clockHealth = new ClockHealth(clock);
    clock.start(parts.jobs(), clockHealth);
    parts.store().dateSealsBy(clock);
    RemoteTier tier =
        parts.tiering() == null ? null : new RemoteTier(parts.tiering(), parts.jobs());
    transit = new Transit(writer.node(), metadata);
    if (parts.tiering() != null) {
      transit.start(
          parts.tiering().openStore(),
          TransitSettings.of(context.getSystem().settings().config()),
          parts.jobs());
    }
    footers =
        new Footers(
            tier == null ? ObjectSegments.NONE : tier.segments(),
            parts.store(),
            replica,
            (NodeId from, SegmentId segment, Consumer<byte @Nullable []> onTable) ->
                plane.fetchTable(from, segment, PRODUCER_STATE_TIMEOUT, onTable),
            mayBlock,
            parts.jobs(),
            onFailed);
    footers.settle(plan);
    parts.store().forgetRecovered();
    PartitionShared shared =
        new PartitionShared(
            parts.store(),
            footers,
            writer,
            replica,
            metadataLog,
            spawnWatched(RollProposer.create(metadataLog), "rolls"),
            parts.pendingBytesMax(),
            parts.writerSettings(),
            onFailed,
            parts.diskStallMax(),
            plane,
            livenessView::get,
            isMetadataAnswering,
            mayBlock,
            (partition, segment) -> guardian.tell(new WriterFenced(partition, segment)),
            segment -> guardian.tell(new DamageFound(segment)),
            traffic,
            replicationMetrics,
            partitionTransactions,
            clock,
            parts.jobs(),
            transit);
    ReadableEnds readable = new ReadableEnds();
    MetadataFreshness freshness = new MetadataFreshness(metadata, System::nanoTime);
    spawnWatched(MetadataProbe.create(freshness, metadataLog), "metadata-probe");
    ReplicaPartitions replicas = new ReplicaPartitions(shared, readable, freshness);
    IndexDirectory keyIndexes = new IndexDirectory(parts.jobs());
    parts.directory().provideKeys(keyIndexes);
    partitions =
        new Partitions(shared, parts.directory(), replicas, freshness, this::spawnRouter, metadata);
    Replication.Writers writers = new LocalWriters(guardian);
    replication =
        new Replication(
            new Replication.Parts(
                parts.store(),
                plane,
                replica,
                writer,
                metadataLog,
                footers,
                readable,
                mayBlock,
                parts.goneAfter(),
                parts.repairBytesPerSecond(),
                parts.scrub(),
                onFailed,
                replicationMetrics,
                traffic,
                transit),
            writers,
            metadata,
            reachable,
            livenessView,
            this::spawnWatched);
    plan.toComplete().forEach(incomplete -> replication.repairWanted(incomplete.segment()));
    Retention.Rolls rolls =
        (partition, segment, reason) -> writers.roll(partition, segment, reason, null);
    tiering =
        new NodeTiering(
            new NodeTiering.Parts(
                shared,
                parts.directory(),
                () -> log().log().metadata(),
                context.getSystem().scheduler(),
                rolls,
                replication::isDiskShort,
                SecurityRequirement.isSecured(context.getSystem().settings().config())),
            tier);
    AtomicReference<ClusterStatus> status = new AtomicReference<>(ClusterStatus.UNKNOWN);
    Cluster cluster = Cluster.get(context.getSystem());
    NodeReports reports =
        new NodeReports(
            context.getSystem().settings().config(),
            addresses,
            parts.plane()::keyDigests,
            isMetadataAnswering);
    log =
        new NodeLog(
            writer.node(),
            metadata,
            parts.directory(),
            replicas,
            new Relays(
                writer.node(),
                transit,
                parts.directory(),
                plane.calls(),
                parts.jobs(),
                traffic::invalidBatch),
            traffic,
            parts.store(),
            metadataLog,
            context.getSystem().scheduler(),
            livenessView::get,
            plane::isSilent,
            status::get,
            plane.calls(),
            healthSources(metadata.clusterId(), addresses, reports),
            clock,
            parts.jobs(),
            new Metrics(parts.metricsRefreshInterval()),
            refusals,
            replication.operations(context.getSystem().scheduler()),
            tiering.admin(),
            id -> NativeRole.of(cluster, id),
            SecuritySettings.of(context.getSystem().settings().config()).cluster(),
            node ->
                NodeTransactions.create(
                    node,
                    TransactionSettings.of(context.getSystem().settings().config()),
                    this::spawnWatched),
            node ->
                new KeyIndexes(
                    node, keyIndexes, parts.keysDirectory(), parts.repairBytesPerSecond()));
    spawnWatched(
        Retention.create(
            shared, parts.directory(), log::metadata, parts.retentionInterval(), rolls),
        "retention");
    startCompaction(
        new CompactionParts(
            writer,
            CompactionSettings.of(context.getSystem().settings().config()),
            parts.store(),
            new SealedSegments(shared, parts.directory()),
            log::metadata,
            livenessView::get,
            metadataLog,
            new CompactionCalls(plane.calls()),
            rolls,
            tiering,
            mayBlock));
    ImpairmentWatch impairment = new ImpairmentWatch(writer.node(), parts.store(), plane);
    log.findings().register(impairment);
    spawnWatched(
        StatusExchange.create(
            shared, parts.directory(), plane.calls(), log::metadata, status::set, impairment),
        "status");
    log.transactions().start();
    tiering.start(log);
    reachable(reachable);
    replicationMetrics.sealedAtStart(plan.toSeal().size());
    registerMetricsAndFindings(parts);
    log.metrics().register(clockHealth);
    log.findings().register(clockHealth);
  }

  private static List<NodeId> nodeIds(MetadataState state) {
    return state.nodes().stream().map(NodeRecord::id).toList();
  }

  private HealthSources healthSources(
      String clusterId, MemberAddresses addresses, NodeReports reports) {
    return new HealthSources(
        self.node(),
        new ClusterPortCalls(context, clusterId, self.node(), plane.calls(), addresses),
        () -> reports.of(log));
  }

  private void startCompaction(CompactionParts parts) {
    ActorRef<Compactor.Command> compactor =
        spawnWatched(Compactor.create(parts, compaction, clock, log.jobs()), "compaction");
    new CompactionServer(parts, compactor, replication.puller()).serve();
  }

  private void registerMetricsAndFindings(NodeGuardian.Parts parts) {
    Metrics metrics = log.metrics();
    Findings findings = log.findings();
    metrics.register(traffic);
    metrics.register(replicationMetrics);
    metrics.register(transit);
    findings.register(transit);
    metrics.register(new TransportMetrics(plane::statistics));
    metrics.register(new CrossRackMetrics(log.nodeId(), plane::statistics, log::metadata));
    findings.register(new NetworkFindings(plane::statistics));
    StoreMetrics store = new StoreMetrics(parts.store(), log::metadata);
    metrics.register(store);
    metrics.refreshWith(parts.jobs(), "store", store::refresh);
    findings.register(new VolumeFindings(parts.store()));
    DiskMetrics disks = new DiskMetrics(parts.store());
    metrics.register(disks);
    metrics.refreshWith(parts.jobs(), "disks", disks::refresh);
    Duration warningAge =
        context.getSystem().settings().config().getDuration("floe.partition.transaction-warning");
    TransactionHealth transactionHealth =
        new TransactionHealth(partitionTransactions, log::metadata, warningAge);
    findings.register(transactionHealth);
    metrics.register(transactionHealth);
    metrics.register(new CompactionMetrics(compaction, log::metadata, self));
    Duration stuckAfter =
        context.getSystem().settings().config().getDuration("floe.compaction.stuck-warning");
    findings.register(new CompactionFindings(compaction::partitions, log::metadata, stuckAfter));
    findings.register(refusals::findings);
    HealthMetrics health = new HealthMetrics(() -> log.admin().health(Caller.NODE));
    metrics.register(health);
    metrics.refreshWith(parts.jobs(), "health", health::refresh);
    parts.jobs().onClose(health::stop);
    String version =
        Objects.requireNonNullElse(
            getClass().getPackage().getImplementationVersion(), "(not packaged)");
    metrics.register(
        sink -> {
          sink.value(Metric.PARTITIONS_LED, parts.directory().size());
          sink.value(Metric.FEATURE_LEVEL, log.metadata().featureLevel().number());
          sink.value(Metric.BUILD_INFO, 1, version, parts.store().ioName());
        });
  }

  LogService log() {
    return log;
  }

  WriterId self() {
    return self;
  }

  Partitions partitions() {
    return partitions;
  }

  /// Whether the data plane has a session with the node.
  boolean isConnected(NodeId node) {
    return plane.isConnected(node);
  }

  void applied(List<AppliedEntry> entries) {
    entries.forEach(partitions::applied);
    replication.applied(entries);
    clock.registered(nodeIds(entries.getLast().state()));
    log.publish(entries.getLast().state());
  }

  /// The set of nodes that Pekko Cluster reaches has changed.
  void reachable(Set<NodeId> nodes) {
    log.live(nodes);
    clock.reachable(nodes);
    replication.reachable(nodes);
  }

  /// A peer's process seems to have ended.
  void crashSignal(NodeId peer) {
    replication.crashSignal(peer);
  }

  void handle(Request request) {
    switch (request) {
      case WriterFenced fenced -> replication.writerFenced(fenced.partition(), fenced.segment());
      case DamageFound found -> replication.damageMet(found.segment());
      case StopWriter stop ->
          partitions.stopWriter(stop.partition(), stop.segment(), stop.stopped());
      case Roll roll ->
          partitions.roll(roll.partition(), roll.segment(), roll.reason(), roll.writer());
      case MoveReplica move ->
          partitions.exchange(
              move.partition(), move.segment(), move.reason(), move.from(), move.to());
    }
  }

  void stop() {
    footers.stop();
    tiering.stop();
    log.metrics().stop();
  }

  private <T> ActorRef<T> spawnWatched(Behavior<T> behavior, String name) {
    ActorRef<T> child = context.spawn(behavior, name);
    context.watch(child);
    return child;
  }

  private <T> ActorRef<T> spawnRouter(Behavior<T> behavior, String name) {
    ActorRef<T> child = context.spawn(behavior, name, DataPathExecutor.DISPATCHER);
    context.watch(child);
    return child;
  }

  private record LocalWriters(ActorRef<NodeGuardian.Command> guardian)
      implements Replication.Writers {
    @Override
    public void stop(PartitionId partition, SegmentId segment, CompletableFuture<Boolean> stopped) {
      guardian.tell(new StopWriter(partition, segment, stopped));
    }

    @Override
    public void roll(
        PartitionId partition, SegmentId segment, String reason, @Nullable NodeId writer) {
      guardian.tell(new Roll(partition, segment, reason, writer));
    }

    @Override
    public void exchange(
        PartitionId partition, SegmentId segment, String reason, NodeId from, NodeId to) {
      guardian.tell(new MoveReplica(partition, segment, reason, from, to));
    }
  }
}
