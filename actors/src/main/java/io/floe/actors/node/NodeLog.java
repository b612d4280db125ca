package io.floe.actors.node;

import io.floe.actors.admin.HealthSources;
import io.floe.actors.admin.NodeAdmin;
import io.floe.actors.admin.ReplicationOperations;
import io.floe.actors.keys.KeyIndexes;
import io.floe.actors.log.LogService;
import io.floe.actors.metadata.MetadataProtocol;
import io.floe.actors.metrics.TrafficMetrics;
import io.floe.actors.partition.PartitionDirectory;
import io.floe.actors.partition.ReplicaPartitions;
import io.floe.actors.schedule.Schedulers;
import io.floe.actors.transaction.NodeTransactions;
import io.floe.actors.transit.Relays;
import io.floe.api.Caller;
import io.floe.api.admin.Admin;
import io.floe.api.admin.TieringAdmin;
import io.floe.api.group.Groups;
import io.floe.api.health.Findings;
import io.floe.api.jobs.Jobs;
import io.floe.api.limits.LimitRefusals;
import io.floe.api.log.AppendTarget;
import io.floe.api.log.KeyIndexStatus;
import io.floe.api.log.Log;
import io.floe.api.log.PartitionLog;
import io.floe.api.log.PartitionReplica;
import io.floe.api.log.RackBytes;
import io.floe.api.log.ScheduleStatus;
import io.floe.api.log.SchemaValidation;
import io.floe.api.metrics.Metrics;
import io.floe.api.mirror.MirrorMetadata;
import io.floe.api.peer.PeerRpc;
import io.floe.api.producer.OwnAppends;
import io.floe.api.security.Security;
import io.floe.api.table.TableMetadataLog;
import io.floe.api.tls.TlsFiles;
import io.floe.consensus.metadata.core.MetadataCommand;
import io.floe.consensus.placement.ClusterStatus;
import io.floe.consensus.placement.LivenessView;
import io.floe.model.ClusterClock;
import io.floe.model.NodeId;
import io.floe.model.PartitionId;
import io.floe.model.TopicId;
import io.floe.model.keys.KeyPage;
import io.floe.model.keys.KeyQuery;
import io.floe.model.metadata.MetadataState;
import io.floe.storage.SegmentStore;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Scheduler;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The node's API for the listeners and streams in its process. The guardian publishes its state.
final class NodeLog implements LogService, Log {
  private static final Logger LOG = LoggerFactory.getLogger(NodeLog.class);

  /// A command whose answer takes longer has an unknown outcome.
  private static final Duration SUBMIT_TIMEOUT = Duration.ofSeconds(30);

  private static final Duration SHOWN_TIMEOUT = Duration.ofSeconds(3);

  private final NodeId nodeId;
  private final PartitionDirectory partitions;
  private final ReplicaPartitions replicas;
  private final Relays relays;
  private final TrafficMetrics traffic;
  private final List<Runnable> metadataWakes = new CopyOnWriteArrayList<>();
  private final ActorRef<MetadataProtocol> metadataLog;
  private final Scheduler scheduler;
  private final Supplier<@Nullable LivenessView> livenessView;
  private final Predicate<NodeId> isSilent;
  private final ProducerIds producerIds;
  private final NodeAdmin admin;
  private final SchemaValidation schemaValidation;
  private final PeerRpc peers;
  private final ClusterClock clock;
  private final Jobs jobs;
  private final Metrics metrics;
  private final Findings findings = new Findings();
  private final LimitRefusals refusals;
  private final Function<NodeId, @Nullable HostPort> nativeAddresses;
  private final @Nullable TlsFiles clusterTls;

  private final NodeTransactions transactions;
  private final KeyIndexes keys;
  private volatile Groups groups = Groups.NONE;
  private volatile MetadataState metadata;
  private volatile Set<NodeId> live = Set.of();

  NodeLog(
      NodeId nodeId,
      MetadataState metadata,
      PartitionDirectory partitions,
      ReplicaPartitions replicas,
      Relays relays,
      TrafficMetrics traffic,
      SegmentStore store,
      ActorRef<MetadataProtocol> metadataLog,
      Scheduler scheduler,
      Supplier<@Nullable LivenessView> livenessView,
      Predicate<NodeId> isSilent,
      Supplier<ClusterStatus> status,
      PeerRpc peers,
      HealthSources healthSources,
      ClusterClock clock,
      Jobs jobs,
      Metrics metrics,
      LimitRefusals refusals,
      ReplicationOperations replication,
      TieringAdmin tiering,
      Function<NodeId, @Nullable HostPort> nativeAddresses,
      @Nullable TlsFiles clusterTls,
      Function<LogService, NodeTransactions> createTransactions,
      Function<LogService, KeyIndexes> createKeys) {
    this.clusterTls = clusterTls;
    this.peers = peers;
    this.clock = clock;
    this.jobs = jobs;
    this.metrics = metrics;
    this.refusals = refusals;
    this.nodeId = nodeId;
    this.metadata = metadata;
    this.partitions = partitions;
    this.replicas = replicas;
    this.relays = relays;
    this.traffic = traffic;
    this.metadataLog = metadataLog;
    this.scheduler = scheduler;
    this.livenessView = livenessView;
    this.isSilent = isSilent;
    this.nativeAddresses = nativeAddresses;
    this.producerIds = new ProducerIds(nodeId, this::propose);
    this.admin =
        new NodeAdmin(
            this::metadata,
            this::isLive,
            partitions::get,
            store,
            metadataLog,
            scheduler,
            livenessView,
            status,
            replication,
            jobs,
            peers,
            healthSources,
            findings,
            refusals,
            tiering);
    this.schemaValidation = SchemaValidation.load(this::metadata, admin.schemas(), jobs);
    this.transactions = createTransactions.apply(this);
    OwnAppends.serve(this);
    Schedulers.start(this, partitions.schedules());
    keys = createKeys.apply(this);
  }

  void publish(MetadataState applied) {
    metadata = applied;
    for (Runnable wake : metadataWakes) {
      try {
        wake.run();
      } catch (RuntimeException e) {
        // A bug in a listener must not stop the node.
        LOG.atError().setCause(e).log("a metadata listener failed");
      }
    }
  }

  void live(Set<NodeId> nodes) {
    live = Set.copyOf(nodes);
  }

  /// Whether Pekko reaches the node.
  boolean isReachable(NodeId node) {
    return live.contains(node);
  }

  @Override
  public boolean isLive(NodeId node) {
    if (node.equals(nodeId)) {
      return true;
    }
    // A process that Pekko reaches may not be the registered one: a wiped node that waits, say.
    LivenessView seen = livenessView.get();
    return seen == null ? live.contains(node) : seen.isLive(node);
  }

  @Override
  public boolean isServing(NodeId node) {
    LivenessView seen = livenessView.get();
    return isLive(node) || (seen != null && seen.isServing(node));
  }

  @Override
  public boolean isSilent(NodeId node) {
    return isSilent.test(node);
  }

  @Override
  public boolean isCutOff() {
    LivenessView seen = livenessView.get();
    return seen != null && seen.routing().isCutOff();
  }

  @Override
  public @Nullable String nativeAddress(NodeId node) {
    HostPort address = nativeAddresses.apply(node);
    return address == null ? null : address.toString();
  }

  @Override
  public Log log() {
    return this;
  }

  @Override
  public NodeId nodeId() {
    return nodeId;
  }

  @Override
  public MetadataState metadata() {
    return metadata;
  }

  @Override
  public CompletionStage<Boolean> awaitMetadata(NodeId node) {
    long version = metadata.version();
    return AskPattern.<MetadataProtocol, Boolean>ask(
            metadataLog,
            replyTo -> new MetadataProtocol.AwaitEverywhere(version, Set.of(node), replyTo),
            SHOWN_TIMEOUT,
            scheduler)
        .exceptionally(failure -> false);
  }

  @Override
  public void onMetadataChange(Runnable wake) {
    metadataWakes.add(wake);
  }

  private CompletionStage<MetadataProtocol.Outcome> propose(MetadataCommand command) {
    return AskPattern.ask(
        metadataLog,
        replyTo -> new MetadataProtocol.Submit(command, replyTo),
        SUBMIT_TIMEOUT,
        scheduler);
  }

  @Override
  public CompletionStage<Long> nextProducerId(Caller caller) {
    producerIds.discardBelow(metadata.mirrors().producerIdMin());
    return producerIds.next();
  }

  @Override
  public @Nullable ScheduleStatus schedule(Caller caller, PartitionId id) {
    return partitions.schedule(id);
  }

  @Override
  public CompletionStage<KeyPage> readKey(Caller caller, PartitionId id, KeyQuery query) {
    return keys.read(id, query);
  }

  @Override
  public @Nullable KeyIndexStatus keyIndex(Caller caller, PartitionId id) {
    return keys.status(id);
  }

  @Override
  public SchemaValidation schemaValidation() {
    return schemaValidation;
  }

  @Override
  public RackBytes rackBytes(TopicId topic) {
    return traffic.of(topic).byRack();
  }

  @Override
  public ClusterClock clock() {
    return clock;
  }

  @Override
  public LimitRefusals refusals() {
    return refusals;
  }

  @Override
  public Admin admin() {
    return admin;
  }

  @Override
  public TableMetadataLog tableMetadata() {
    return admin.tableMetadata();
  }

  @Override
  public MirrorMetadata mirrorMetadata() {
    return admin.mirrorMetadata();
  }

  @Override
  public Jobs jobs() {
    return jobs;
  }

  @Override
  public Metrics metrics() {
    return metrics;
  }

  @Override
  public Findings findings() {
    return findings;
  }

  @Override
  public Security security() {
    return Security.TRUSTED;
  }

  @Override
  public @Nullable TlsFiles clusterTls() {
    return clusterTls;
  }

  @Override
  public PeerRpc peers() {
    return peers;
  }

  @Override
  public Groups groups() {
    return groups;
  }

  @Override
  public NodeTransactions transactions() {
    return transactions;
  }

  @Override
  public void provideGroups(Groups provided) {
    groups = provided;
    admin.provideGroups(provided);
  }

  @Override
  public @Nullable PartitionLog partition(Caller caller, PartitionId id) {
    return partitions.get(id);
  }

  @Override
  public @Nullable PartitionReplica replica(Caller caller, PartitionId id) {
    return replicas.get(id);
  }

  @Override
  public AppendTarget relay(Caller caller, PartitionId id) {
    return relays.of(id);
  }
}
