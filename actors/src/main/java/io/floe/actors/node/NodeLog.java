package io.floe.actors.node;

import io.floe.actors.log.LogService;
import io.floe.actors.metadata.MetadataProtocol;
import io.floe.actors.partition.PartitionDirectory;
import io.floe.actors.partition.ReplicaPartitions;
import io.floe.api.admin.ClusterChange;
import io.floe.api.admin.ClusterReply;
import io.floe.api.admin.ClusterView;
import io.floe.api.admin.StoreUsage;
import io.floe.api.admin.TrimResult;
import io.floe.api.admin.Upkeep;
import io.floe.api.group.Groups;
import io.floe.api.log.PartitionLog;
import io.floe.api.log.PartitionReplica;
import io.floe.api.peer.PeerRpc;
import io.floe.consensus.metadata.core.CommandResult;
import io.floe.consensus.metadata.core.MetadataCommand;
import io.floe.consensus.placement.ClusterStatus;
import io.floe.consensus.placement.LivenessView;
import io.floe.model.NodeId;
import io.floe.model.PartitionId;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.NodeRecord;
import io.floe.storage.SegmentStore;
import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Scheduler;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The node's log for the edges in its process. The guardian publishes, everybody reads.
final class NodeLog implements LogService {
  private static final Logger LOG = LoggerFactory.getLogger(NodeLog.class);

  /// A command whose answer takes longer has an unknown outcome.
  private static final Duration SUBMIT_TIMEOUT = Duration.ofSeconds(30);

  private static final Duration SHOWN_TIMEOUT = Duration.ofSeconds(3);
  private static final Duration CHANGE_TIMEOUT = Duration.ofSeconds(12);

  private final NodeId nodeId;
  private final PartitionDirectory partitions;
  private final ReplicaPartitions copies;
  private final SegmentStore store;
  private final List<Runnable> metadataWakes = new CopyOnWriteArrayList<>();
  private final ActorRef<MetadataProtocol> metadataLog;
  private final Scheduler scheduler;
  private final Supplier<@Nullable LivenessView> livenessView;
  private final Supplier<ClusterStatus> status;
  private final ProducerIds producerIds;
  private final RecordDeletions deletions;
  private final PeerRpc peers;
  private final Upkeep upkeep;
  private final Function<NodeId, @Nullable HostPort> nativeAddresses;

  private volatile Groups groups = Groups.NONE;
  private volatile MetadataState metadata;
  private volatile Set<NodeId> live = Set.of();

  NodeLog(
      NodeId nodeId,
      MetadataState metadata,
      PartitionDirectory partitions,
      ReplicaPartitions copies,
      SegmentStore store,
      ActorRef<MetadataProtocol> metadataLog,
      Scheduler scheduler,
      Supplier<@Nullable LivenessView> livenessView,
      Supplier<ClusterStatus> status,
      PeerRpc peers,
      Upkeep upkeep,
      Function<NodeId, @Nullable HostPort> nativeAddresses) {
    this.peers = peers;
    this.upkeep = upkeep;
    this.nodeId = nodeId;
    this.metadata = metadata;
    this.partitions = partitions;
    this.copies = copies;
    this.store = store;
    this.metadataLog = metadataLog;
    this.scheduler = scheduler;
    this.livenessView = livenessView;
    this.status = status;
    this.nativeAddresses = nativeAddresses;
    this.producerIds = new ProducerIds(nodeId, this::propose);
    this.deletions = new RecordDeletions(this::metadata, partitions::get, this::submit);
  }

  void publish(MetadataState applied) {
    metadata = applied;
    for (Runnable wake : metadataWakes) {
      try {
        wake.run();
      } catch (RuntimeException e) {
        // A mistake of an edge must not end the node.
        LOG.atError().setCause(e).log("a callback of an edge failed");
      }
    }
  }

  void live(Set<NodeId> nodes) {
    live = Set.copyOf(nodes);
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
  public ClusterStatus status() {
    return status.get();
  }

  @Override
  public @Nullable String nativeAddress(NodeId node) {
    HostPort address = nativeAddresses.apply(node);
    return address == null ? null : address.toString();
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
  public CompletionStage<Boolean> shownBy(NodeId node) {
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

  @Override
  public CompletionStage<CommandResult> submit(MetadataCommand command) {
    CompletionStage<CommandResult> reply =
        propose(avoidingTheUnfit(command)).thenApply(MetadataProtocol.Outcome::reply);
    return isSeenByClients(command) ? reply.thenCompose(this::everywhere) : reply;
  }

  /// First segments go to nodes that are up and have room, as far as their number allows.
  private MetadataCommand avoidingTheUnfit(MetadataCommand command) {
    LivenessView seen = livenessView.get();
    List<NodeId> down =
        metadata.nodes().stream().map(NodeRecord::id).filter(node -> !isLive(node)).toList();
    // While some are down the others are needed, whatever they have room for.
    List<NodeId> unfit = down.isEmpty() && seen != null ? List.copyOf(seen.deprioritized()) : down;
    if (unfit.isEmpty()) {
      return command;
    }
    return switch (command) {
      case MetadataCommand.CreateTopic create ->
          new MetadataCommand.CreateTopic(
              create.id(),
              create.name(),
              create.partitions(),
              create.replicationFactor(),
              create.configs(),
              MetadataCommand.Placing.avoiding(unfit));
      case MetadataCommand.CreatePartitions create ->
          new MetadataCommand.CreatePartitions(
              create.id(),
              create.expectedPartitions(),
              create.partitions(),
              MetadataCommand.Placing.avoiding(unfit));
      default -> command;
    };
  }

  private static boolean isSeenByClients(MetadataCommand command) {
    return command instanceof MetadataCommand.CreateTopic
        || command instanceof MetadataCommand.DeleteTopic
        || command instanceof MetadataCommand.CreatePartitions;
  }

  /// A client may ask another node next.
  private CompletionStage<CommandResult> everywhere(CommandResult reply) {
    if (!(reply instanceof CommandResult.Applied applied)) {
      return CompletableFuture.completedStage(reply);
    }
    return AskPattern.<MetadataProtocol, Boolean>ask(
            metadataLog,
            replyTo ->
                new MetadataProtocol.AwaitEverywhere(
                    applied.version(), registeredAndLive(), replyTo),
            SUBMIT_TIMEOUT,
            scheduler)
        .handle((isEverywhere, failure) -> reply);
  }

  private Set<NodeId> registeredAndLive() {
    Set<NodeId> nodes = new HashSet<>();
    for (NodeRecord node : metadata.nodes()) {
      if (isLive(node.id())) {
        nodes.add(node.id());
      }
    }
    return nodes;
  }

  private CompletionStage<MetadataProtocol.Outcome> propose(MetadataCommand command) {
    return AskPattern.ask(
        metadataLog,
        replyTo -> new MetadataProtocol.Submit(command, replyTo),
        SUBMIT_TIMEOUT,
        scheduler);
  }

  @Override
  public CompletionStage<ClusterView> cluster() {
    return AskPattern.ask(metadataLog, MetadataProtocol.GetStatus::new, SUBMIT_TIMEOUT, scheduler);
  }

  @Override
  public CompletionStage<ClusterReply> changeCluster(ClusterChange change, NodeId node) {
    return AskPattern.ask(
        metadataLog,
        replyTo -> new MetadataProtocol.ChangeMembership(change, node, replyTo),
        CHANGE_TIMEOUT,
        scheduler);
  }

  @Override
  public CompletionStage<Map<PartitionId, TrimResult>> deleteRecords(Map<PartitionId, Long> below) {
    return deletions.delete(below);
  }

  @Override
  public Upkeep upkeep() {
    return upkeep;
  }

  @Override
  public CompletionStage<Long> nextProducerId() {
    return producerIds.next();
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
  public void provideGroups(Groups provided) {
    groups = provided;
  }

  @Override
  public @Nullable PartitionLog partition(PartitionId id) {
    return partitions.get(id);
  }

  @Override
  public @Nullable PartitionReplica copy(PartitionId id) {
    return copies.get(id);
  }

  @Override
  public StoreUsage storeUsage() throws IOException {
    FileStore disk = Files.getFileStore(store.directory());
    return new StoreUsage(
        store.directory(), disk.getTotalSpace(), disk.getUsableSpace(), store.sizes());
  }
}
