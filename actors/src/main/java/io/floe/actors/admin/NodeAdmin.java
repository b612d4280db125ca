package io.floe.actors.admin;

import io.floe.actors.metadata.MetadataProtocol;
import io.floe.api.admin.Admin;
import io.floe.api.admin.ClusterChange;
import io.floe.api.admin.ClusterReply;
import io.floe.api.admin.ClusterView;
import io.floe.api.admin.StoreUsage;
import io.floe.api.admin.TrimResult;
import io.floe.api.admin.Upkeep;
import io.floe.api.log.PartitionLog;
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
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Scheduler;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.jspecify.annotations.Nullable;

/// The admin operations of a node.
public final class NodeAdmin implements Admin {
  private static final Duration SUBMIT_TIMEOUT = Duration.ofSeconds(30);
  private static final Duration CHANGE_TIMEOUT = Duration.ofSeconds(12);

  private final Supplier<MetadataState> metadata;
  private final Predicate<NodeId> isLive;
  private final SegmentStore store;
  private final ActorRef<MetadataProtocol> metadataLog;
  private final Scheduler scheduler;
  private final Supplier<@Nullable LivenessView> livenessView;
  private final Supplier<ClusterStatus> status;
  private final Upkeep upkeep;
  private final RecordDeletions deletions;

  public NodeAdmin(
      Supplier<MetadataState> metadata,
      Predicate<NodeId> isLive,
      Function<PartitionId, @Nullable PartitionLog> partitions,
      SegmentStore store,
      ActorRef<MetadataProtocol> metadataLog,
      Scheduler scheduler,
      Supplier<@Nullable LivenessView> livenessView,
      Supplier<ClusterStatus> status,
      Upkeep upkeep) {
    this.metadata = metadata;
    this.isLive = isLive;
    this.store = store;
    this.metadataLog = metadataLog;
    this.scheduler = scheduler;
    this.livenessView = livenessView;
    this.status = status;
    this.upkeep = upkeep;
    this.deletions = new RecordDeletions(metadata, partitions, this::submit);
  }

  @Override
  public ClusterStatus status() {
    return status.get();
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
        metadata.get().nodes().stream()
            .map(NodeRecord::id)
            .filter(node -> !isLive.test(node))
            .toList();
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
    for (NodeRecord node : metadata.get().nodes()) {
      if (isLive.test(node.id())) {
        nodes.add(node.id());
      }
    }
    return nodes;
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
  public StoreUsage storeUsage() throws IOException {
    FileStore disk = Files.getFileStore(store.directory());
    return new StoreUsage(
        store.directory(), disk.getTotalSpace(), disk.getUsableSpace(), store.sizes());
  }

  private CompletionStage<MetadataProtocol.Outcome> propose(MetadataCommand command) {
    return AskPattern.ask(
        metadataLog,
        replyTo -> new MetadataProtocol.Submit(command, replyTo),
        SUBMIT_TIMEOUT,
        scheduler);
  }
}
