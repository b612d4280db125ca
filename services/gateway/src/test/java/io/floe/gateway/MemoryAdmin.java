package io.floe.gateway;

import io.floe.actors.admin.MetadataQuorum;
import io.floe.actors.admin.NodeAdmin;
import io.floe.actors.admin.NodeView;
import io.floe.actors.metadata.ClusterReply;
import io.floe.actors.metadata.MetadataProtocol.Outcome;
import io.floe.api.admin.ClusterChange;
import io.floe.api.admin.ClusterView;
import io.floe.api.admin.StoreUsage;
import io.floe.consensus.metadata.core.CommandResult;
import io.floe.consensus.metadata.core.Decision;
import io.floe.consensus.metadata.core.MetadataCommand;
import io.floe.consensus.metadata.core.MetadataEvent;
import io.floe.consensus.metadata.core.MetadataMachine;
import io.floe.consensus.metadata.quorum.LevelChanges;
import io.floe.consensus.metadata.quorum.LevelRange;
import io.floe.consensus.metadata.quorum.MembershipChanges;
import io.floe.consensus.metadata.quorum.NodeSupport;
import io.floe.consensus.placement.ClusterStatus;
import io.floe.consensus.placement.NodeStatus;
import io.floe.consensus.raft.core.Membership;
import io.floe.consensus.recovery.MetadataCopy;
import io.floe.model.NodeId;
import io.floe.model.PartitionId;
import io.floe.model.SegmentId;
import io.floe.model.StoreIncarnation;
import io.floe.model.metadata.FeatureLevel;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.NodeRecord;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.TopicRecord;
import io.floe.testsupport.log.MemoryPartition;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.Phaser;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The node's real [Admin] over a [GatewayLog], with a metadata quorum that tests can steer.
public final class MemoryAdmin implements MetadataQuorum {
  public final RecordedReplication replication = new RecordedReplication();

  private final GatewayLog log;
  private final Function<PartitionId, @Nullable MemoryPartition> partitions;
  private final Executor thread;
  private final NodeAdmin admin;
  private volatile NodeStatus said = NodeStatus.IN_ORDER;
  private volatile Phaser proposals = new Phaser(1);

  MemoryAdmin(
      GatewayLog log,
      Function<PartitionId, @Nullable MemoryPartition> partitions,
      Executor thread) {
    this.log = log;
    this.partitions = partitions;
    this.thread = thread;
    NodeView node =
        new NodeView(
            log::metadata,
            log::isLive,
            partitions::apply,
            () -> null,
            this::status,
            this::storeUsage,
            _ -> null);
    admin = new NodeAdmin(node, this, replication, log.jobs());
  }

  NodeAdmin admin() {
    return admin;
  }

  @Override
  public CompletionStage<?> awaitApplied(long version, Set<NodeId> nodes) {
    return CompletableFuture.completedStage(true);
  }

  @Override
  public CompletionStage<Optional<MetadataCopy>> read() {
    MetadataState state = log.metadata();
    return CompletableFuture.completedStage(
        Optional.of(new MetadataCopy(state.version(), 1, Membership.NONE, state)));
  }

  private CommandResult apply(MetadataCommand command) {
    CommandResult result = log.apply(command);
    if (command instanceof MetadataCommand.TrimPartitions trim) {
      for (var item : trim.items()) {
        long start =
            Objects.requireNonNull(log.metadata().partition(item.partition())).logStartOffset();
        Objects.requireNonNull(partitions.apply(item.partition())).deleteBelow(start);
      }
    }
    return result;
  }

  @Override
  public CompletionStage<ClusterView> describe() {
    return CompletableFuture.completedStage(
        new ClusterView(
            log.nodeId(),
            3,
            17,
            List.of(
                new ClusterView.Member(log.nodeId(), new StoreIncarnation(1), true, 17),
                new ClusterView.Member(new NodeId(9), new StoreIncarnation(9), false, -1))));
  }

  @Override
  public CompletionStage<List<NodeSupport>> surveyLevels() {
    return CompletableFuture.completedStage(
        log.metadata().nodes().stream()
            .map(
                node ->
                    new NodeSupport(
                        node.id(), log.isLive(node.id()) ? LevelRange.THIS_RELEASE : null, true))
            .toList());
  }

  @Override
  public CompletionStage<LevelChanges.Result> raiseLevel(int level) {
    return submit(
            MetadataCommand.RaiseFeatureLevel.supportedByAll(
                log.metadata(), FeatureLevel.of(level)))
        .thenApply(_ -> new LevelChanges.Result.Raised());
  }

  /// Node 9 can be changed, a change of node 99 times out, and others are refused.
  @Override
  public CompletionStage<ClusterReply> change(ClusterChange change, NodeId node) {
    return CompletableFuture.completedStage(
        new ClusterReply(
            node.value() == 9,
            node.value() == 99 ? MembershipChanges.TIMED_OUT : change + " of node " + node));
  }

  /// The next proposals are decided when there are so many: none has seen what another changes.
  public void gather(int count) {
    proposals = new Phaser(count);
  }

  @Override
  public CompletionStage<Outcome> propose(MetadataCommand command) {
    Phaser others = proposals;
    others.arrive();
    return CompletableFuture.supplyAsync(
        () -> {
          others.awaitAdvance(0);
          List<MetadataEvent> events =
              MetadataMachine.decide(log.metadata(), command) instanceof Decision.Accepted accepted
                  ? accepted.events()
                  : List.of();
          return new Outcome(apply(command), events);
        },
        thread);
  }

  /// What every node says of itself from now on.
  public void said(NodeStatus status) {
    said = status;
  }

  private ClusterStatus status() {
    ClusterStatus status = ClusterStatus.UNKNOWN;
    for (NodeRecord node : log.metadata().nodes()) {
      status = status.with(node.id(), said, 0);
    }
    return status;
  }

  private List<StoreUsage> storeUsage() {
    Map<SegmentId, Long> sizes = new TreeMap<>();
    for (TopicRecord topic : log.metadata().topics()) {
      for (PartitionRecord partition : topic.partitions()) {
        MemoryPartition memory = partitions.apply(new PartitionId(topic.id(), partition.index()));
        if (memory != null) {
          sizes.put(
              partition.last().id(), memory.stored().stream().mapToLong(b -> b.limit()).sum());
        }
      }
    }
    sizes.values().removeIf(bytes -> bytes == 0);
    return List.of(
        new StoreUsage(Path.of("/old"), true, 500_000, 500_000, Map.of()),
        new StoreUsage(Path.of("/data"), false, 1_000_000, 400_000, sizes),
        new StoreUsage(Path.of("/new"), false, 500_000, 500_000, Map.of()));
  }
}
