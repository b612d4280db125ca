package io.floe.gateway;

import io.floe.api.admin.Admin;
import io.floe.api.admin.ClusterChange;
import io.floe.api.admin.ClusterReply;
import io.floe.api.admin.ClusterView;
import io.floe.api.admin.StoreUsage;
import io.floe.api.admin.TrimResult;
import io.floe.api.admin.Upkeep;
import io.floe.consensus.metadata.core.CommandResult;
import io.floe.consensus.metadata.core.MetadataCommand;
import io.floe.consensus.placement.ClusterStatus;
import io.floe.consensus.placement.NodeStatus;
import io.floe.model.NodeId;
import io.floe.model.PartitionId;
import io.floe.model.SegmentId;
import io.floe.model.StoreIncarnation;
import io.floe.model.metadata.NodeRecord;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.TopicNames;
import io.floe.model.metadata.TopicRecord;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.Phaser;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The admin operations of a [MemoryLog].
public final class MemoryAdmin implements Admin {
  private final MemoryLog log;
  private final Function<PartitionId, @Nullable MemoryPartition> partitions;
  private final Executor thread;

  MemoryAdmin(
      MemoryLog log, Function<PartitionId, @Nullable MemoryPartition> partitions, Executor thread) {
    this.log = log;
    this.partitions = partitions;
    this.thread = thread;
  }

  private volatile @Nullable Upkeep upkeep;

  private volatile NodeStatus said = NodeStatus.IN_ORDER;

  private volatile Phaser proposals = new Phaser(1);

  /// What operators find here.
  public void upkeep(Upkeep orders) {
    upkeep = orders;
  }

  @Override
  public Upkeep upkeep() {
    Upkeep orders = upkeep;
    return java.util.Objects.requireNonNull(orders);
  }

  @Override
  public CompletionStage<ClusterView> cluster() {
    return CompletableFuture.completedStage(
        new ClusterView(
            log.nodeId(),
            3,
            17,
            List.of(
                new ClusterView.Member(log.nodeId(), new StoreIncarnation(1), true, 17),
                new ClusterView.Member(new NodeId(9), new StoreIncarnation(9), false, -1))));
  }

  /// Node 9 can be changed, others cannot.
  @Override
  public CompletionStage<ClusterReply> changeCluster(ClusterChange change, NodeId node) {
    return CompletableFuture.completedStage(
        new ClusterReply(node.value() == 9, change + " of node " + node));
  }

  /// The next proposals are decided when there are so many: none has seen what another changes.
  public void gather(int count) {
    proposals = new Phaser(count);
  }

  @Override
  public CompletionStage<CommandResult> submit(MetadataCommand command) {
    Phaser others = proposals;
    others.arrive();
    return CompletableFuture.supplyAsync(
        () -> {
          others.awaitAdvance(0);
          return log.apply(command);
        },
        thread);
  }

  @Override
  public CompletionStage<Map<PartitionId, TrimResult>> deleteRecords(Map<PartitionId, Long> below) {
    Map<PartitionId, TrimResult> results = new TreeMap<>();
    below.forEach((id, offset) -> results.put(id, delete(id, offset)));
    return CompletableFuture.completedStage(results);
  }

  private TrimResult delete(PartitionId id, long offset) {
    MemoryPartition partition = partitions.apply(id);
    TopicRecord topic = log.metadata().topic(id.topic());
    if (partition == null || topic == null) {
      return new TrimResult.NotWriter();
    }
    if (!TopicNames.isInternal(topic.name())
        && topic.configs().getOrDefault("cleanup.policy", "delete").equals("compact")) {
      return new TrimResult.NotAllowed("compacted");
    }
    long highWatermark = partition.highWatermark();
    if (offset > highWatermark) {
      return new TrimResult.OutOfRange(highWatermark);
    }
    partition.deleteBelow(offset == HIGH_WATERMARK ? highWatermark : offset);
    return new TrimResult.Trimmed(partition.logStartOffset());
  }

  /// What every node says of itself from now on.
  public void said(NodeStatus status) {
    said = status;
  }

  @Override
  public ClusterStatus status() {
    ClusterStatus status = ClusterStatus.UNKNOWN;
    for (NodeRecord node : log.metadata().nodes()) {
      status = status.with(node.id(), said, 0);
    }
    return status;
  }

  @Override
  public StoreUsage storeUsage() {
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
    return new StoreUsage(Path.of("/data"), 1_000_000, 400_000, sizes);
  }
}
