package io.floe.simulation.cluster;

import io.floe.consensus.isolation.AbortSearch;
import io.floe.consensus.isolation.Outcome;
import io.floe.consensus.isolation.OutcomeList;
import io.floe.consensus.isolation.StableOffset;
import io.floe.consensus.replication.core.ProducerState;
import io.floe.model.PartitionId;
import io.floe.model.SegmentId;
import io.floe.model.batch.BatchKind;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.ReplicaId;
import io.floe.model.metadata.SegmentRecord;
import io.floe.model.metadata.SegmentState;
import io.floe.model.transaction.VisibleBatches;
import io.floe.simulation.World;
import io.floe.simulation.cluster.SimulatedHost.ReadAnswer;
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
            node.read(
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
    long stableOffset = stable.advance(0);
    List<StoredBatch> batches =
        found.batches().stream().filter(batch -> batch.endOffset() <= stableOffset).toList();
    if (batches.size() < found.batches().size()) {
      cluster.history.count(TransactionCase.READ_STOPPED_AT_THE_LSO);
    }
    if (batches.isEmpty()) {
      return;
    }
    long end = batches.getLast().endOffset();
    AbortSearch search = search(record, found.segment().id(), offset, end, stable.list());
    if (search.isFailed()) {
      cluster.history.count(TransactionCase.READ_FAILED_FOR_A_MISSING_LIST);
      return;
    }
    cluster.history.count(
        isLeader ? TransactionCase.READ_AT_THE_LEADER : TransactionCase.READ_AT_A_FOLLOWER);
    VisibleBatches visible = VisibleBatches.of(search.aborts());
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

  private AbortSearch search(
      PartitionRecord record, SegmentId read, long from, long to, OutcomeList openList) {
    Map<Long, Outcome> known = resolved.computeIfAbsent(read, _ -> new HashMap<>());
    List<SegmentRecord> chain = record.chain();
    long end =
        chain.get(record.indexOf(read)).state() instanceof SegmentState.Sealed sealed
            ? sealed.endOffset()
            : to;
    AbortSearch search = new AbortSearch(from, to, end, known, cluster.rules.isolation());
    for (int i = record.indexOf(read); !search.isDone(); i++) {
      OutcomeList list =
          i < chain.size() - 1 ? sealedList(chain.get(i)) : i < chain.size() ? openList : null;
      if (list == null) {
        search.listMissing();
      } else {
        search.accept(list);
      }
      if (i > record.indexOf(read)) {
        cluster.history.count(TransactionCase.READ_NEEDED_A_LATER_LIST);
      }
    }
    return search;
  }

  /// The list in the footer of any sound replica. Null if none answers.
  private @Nullable OutcomeList sealedList(SegmentRecord segment) {
    SegmentState.Sealed sealed = (SegmentState.Sealed) segment.state();
    for (ReplicaId replica : sealed.replicas()) {
      SimulatedHost holder = nodes.get(replica.node().value() - 1);
      ReplicaFile file = holder.store().file(segment.id());
      byte[] table = file == null || !holder.isUp() ? null : file.tableAtEnd();
      if (table != null && !world.strikes(3)) {
        return ProducerState.decodeOutcomes(table, segment.baseOffset(), sealed.endOffset());
      }
    }
    return null;
  }
}
