package io.floe.simulation.cluster.transaction;

import io.floe.consensus.isolation.Outcome;
import io.floe.consensus.isolation.StableOffset;
import io.floe.model.PartitionId;
import io.floe.model.SegmentId;
import io.floe.model.batch.BatchKind;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.transaction.VisibleBatches;
import io.floe.simulation.World;
import io.floe.simulation.cluster.ClusterFault;
import io.floe.simulation.cluster.disk.ReplicaFile;
import io.floe.simulation.cluster.disk.StoredBatch;
import io.floe.simulation.cluster.host.SimulatedHost;
import io.floe.simulation.cluster.host.SimulatedHost.ReadAnswer;
import io.floe.simulation.cluster.replica.ReplicaShell;
import io.floe.simulation.cluster.writer.WriterShell;
import io.floe.simulation.transaction.TransactionCase;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// A `read_committed` consumer of one partition, with the part of the read that its node does. It
/// asks any node, and sometimes reads again what it has passed.
final class CommittedConsumer {
  private static final long PAUSE_NANOS_MAX = 12 * World.MILLISECOND;

  private final World<ClusterFault> world;
  private final ClusterTransactions cluster;
  private final List<SimulatedHost> nodes;
  final PartitionId partition;

  /// What searches have found out about the transactions that are open at a segment's end.
  private final Map<SegmentId, Map<Long, Outcome>> resolved = new HashMap<>();

  private long position;

  CommittedConsumer(
      World<ClusterFault> world,
      ClusterTransactions cluster,
      List<SimulatedHost> nodes,
      PartitionId partition) {
    this.world = world;
    this.cluster = cluster;
    this.nodes = nodes;
    this.partition = partition;
    world.soon(PAUSE_NANOS_MAX, this::tick);
  }

  long position() {
    return position;
  }

  private void tick() {
    world.soon(PAUSE_NANOS_MAX, this::tick);
    SimulatedHost node = nodes.get(world.below(nodes.size()));
    PartitionRecord record = node.metadata().partition(partition);
    if (record == null || !node.isServing() || node.isPaused()) {
      return;
    }
    long start = record.logStartOffset();
    position = Math.max(position, start);
    long offset = world.strikes(3) ? start + world.below((int) (position - start) + 1) : position;
    if (world.strikes(3)) {
      resolved.clear();
    }
    node.run(
        () ->
            node.reads.read(
                partition,
                offset,
                answer -> {
                  if (answer instanceof ReadAnswer.Batches found) {
                    read(node, record, offset, found);
                  }
                }));
  }

  private void read(
      SimulatedHost node, PartitionRecord record, long offset, ReadAnswer.Batches found) {
    WriterShell writer = node.writer(partition);
    boolean isLeader = writer != null && writer.record.id().equals(record.last().id());
    StableOffset stable =
        writer != null && isLeader
            ? writer.transactions().stable
            : followed(node, record.last().id());
    if (stable == null) {
      return;
    }
    long stableOffset = Math.max(stable.advance(0), record.compaction().cleanOffset());
    List<StoredBatch> batches =
        found.batches().stream().filter(batch -> batch.endOffset() <= stableOffset).toList();
    if (batches.size() < found.batches().size()) {
      cluster.history.count(TransactionCase.READ_STOPPED_AT_THE_LSO);
    }
    if (batches.isEmpty()) {
      return;
    }
    long end = batches.getLast().endOffset();
    SegmentId segment = found.segment().id();
    VisibleBatches visible =
        new AbortLookup(cluster, nodes, record, stable.list(), () -> world.strikes(3))
            .visible(segment, offset, end, resolved.computeIfAbsent(segment, _ -> new HashMap<>()));
    if (visible == null) {
      cluster.history.count(TransactionCase.READ_FAILED_FOR_A_MISSING_LIST);
      return;
    }
    cluster.history.count(
        isLeader ? TransactionCase.READ_AT_THE_LEADER : TransactionCase.READ_AT_A_FOLLOWER);

    for (StoredBatch batch : batches) {
      if (batch.info().kind() == BatchKind.TRANSACTIONAL) {
        boolean isAborted = visible.isAborted(batch.info().producerId(), batch.baseOffset());
        cluster.history.read(partition, batch.baseOffset(), !isAborted);
      }
    }
    position = Math.max(position, end);
  }

  /// A follower's last stable offset, from its file as after a restart. Null if it has none.
  private @Nullable StableOffset followed(SimulatedHost node, SegmentId open) {
    ReplicaShell replica = node.replicaShell(open);
    ReplicaFile file = node.store().file(open);
    if (replica == null || file == null || file.table == null || !file.bad.isEmpty()) {
      return null;
    }
    StableOffset stable = cluster.stableOffset(file);
    file.batches.forEach(batch -> stable.replay(batch.info(), batch.baseOffset()));
    var _ = stable.advance(replica.core.readableEnd());
    return stable;
  }
}
